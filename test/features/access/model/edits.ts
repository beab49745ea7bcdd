/** How people edit their services, and the ways in which an edit reaches the managers. */
import { sendStack } from "../../../../cli/features/stacks/send-stack.ts";
import type { Mount, ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { Terminal } from "../../volumes/data-model/terminal.ts";
import type { Stack } from "./given.ts";
import {
  BACKUP_LABELS,
  bind,
  containerOf,
  declared,
  describeSpec,
  HOST_FOLDER,
  HOSTS,
  IMAGE_VOLUME,
  IMAGES,
  keepsImageVolume,
  mountsIn,
  newSpec,
  STACK_LABEL,
  TEAM_FOLDER,
  TEAM_STACKS,
} from "./specs.ts";
import { type Actions, request, type Turn } from "./turn.ts";
import { atMostOpen, open, type Verdict, type Verdicts, worst } from "./verdicts.ts";

const SERVICE_KEYS = ["web", "db", "agent", "staging_db", "eu_web"];
const TARGETS = ["/data", "/files", "/usr/bin", IMAGE_VOLUME];

/** Changes the spec in place. */
type Edit = (turn: Turn, spec: ServiceSpec) => unknown;

export function mount(spec: ServiceSpec, added: Mount): void {
  const others = mountsIn(spec).filter(({ Target }) => Target !== added.Target);
  containerOf(spec).Mounts = [...others, added];
}

function toggle(spec: ServiceSpec, labels: Record<string, string>): void {
  const had = Object.keys(labels).every((name) => spec.Labels[name] === labels[name]);
  Object.assign(spec.Labels, labels);
  for (const name of had ? Object.keys(labels) : []) delete spec.Labels[name];
}

/** A grant is useful only to somebody who names that volume. */
function foreignVolume(turn: Turn): string {
  const granted = [...turn.stack.everGranted].flatMap(
    (one) => /^volume=([^:]+)/.exec(one)?.[1] ?? [],
  );
  return (turn.chance(0.6) && turn.pick(granted)) || turn.volume(turn.anyStack());
}

const EDITS = {
  code: (turn, spec) => {
    containerOf(spec).Env = [`CODE=${turn.who}`, `BUILD=${turn.pick([1, 2, 3])}`];
  },
  "failing code": (turn, spec) => {
    containerOf(spec).Env = [`CODE=${turn.who}`, "FAILS=1"];
  },
  image: (turn, spec) => {
    containerOf(spec).Image = turn.pick(IMAGES);
  },
  volume: (turn, spec) =>
    mount(spec, declared(turn.stack.name, turn.declaredName(), turn.pick(TARGETS))),
  "volume of each slot": (turn, spec) => {
    const name = `${turn.declaredName()}_{{.Task.Slot}}`;
    mount(spec, declared(turn.stack.name, name, turn.pick(TARGETS)));
  },
  "external volume": (turn, spec) => {
    const readOnly = { ReadOnly: true };
    const mode = turn.pick([{}, readOnly, { ...readOnly, VolumeOptions: { NoCopy: true } }]);
    mount(spec, { Type: "volume", Source: foreignVolume(turn), Target: "/shared", ...mode });
  },
  folder: (turn, spec) => mount(spec, bind(turn.pick([HOST_FOLDER, TEAM_FOLDER]))),
  unmount: (turn, spec) => {
    const dropped = turn.pick(mountsIn(spec));
    containerOf(spec).Mounts = mountsIn(spec).filter((one) => one !== dropped);
  },
  site: (turn, spec) =>
    toggle(spec, { "skep.http": `${turn.pick(HOSTS)}:80${turn.pick(["", "/api", "/admin"])}` }),
  redirect: (turn, spec) =>
    spec.Labels["skep.http"] && toggle(spec, { "skep.http.redirect": turn.pick(HOSTS) }),
  port: (turn, spec) => {
    const port = { TargetPort: 80, PublishedPort: turn.pick([8080, 8081]), PublishMode: "host" };
    spec.EndpointSpec = { Ports: spec.EndpointSpec?.Ports?.length ? [] : [port] };
  },
  follow: (turn, spec) => {
    spec.Labels["skep.volume"] = "follow";
    spec.TaskTemplate.Placement = { Constraints: [`node.hostname==${turn.host().name}`] };
  },
  backups: (_turn, spec) => toggle(spec, BACKUP_LABELS),
  "backups to the teams' place": (_turn, spec) => {
    for (const name of Object.keys(BACKUP_LABELS)) delete spec.Labels[name];
    spec.Labels["skep.backup"] = "manual";
  },
  autoscaling: (_turn, spec) => toggle(spec, { "skep.scale": "1..2", "skep.scale.cpu": "0.5" }),
  file: (turn, spec) => {
    const Name = `${turn.someStack().name}_key`;
    const File = { Name: "key", UID: "0", GID: "0", Mode: 0o444 };
    if (turn.chance(0.5)) containerOf(spec).Secrets = [{ SecretName: Name, File }];
    else containerOf(spec).Configs = [{ ConfigName: Name, File }];
  },
} satisfies Record<string, Edit>;

/** Returns labels that Skep sets on a mount, or has set on some volume of a node. */
function skepsLabels(turn: Turn): Readonly<Record<string, string>> {
  const onNodes = [...turn.host().machine.engineVolumes.values()].map(({ labels }) => labels);
  return turn.pick([
    ...Array(3).fill({ "skep.lasting": "image" }),
    { "skep.lasting": "file" },
    { "skep.migrate.kept": "image" },
    { "skep.old-copy-of": turn.volume(turn.anyStack()) },
    { [STACK_LABEL]: turn.anyStack().name },
    { ...turn.pick(onNodes) },
  ]);
}

function imitatingMount(turn: Turn, Source: string): Mount {
  const Labels = { [STACK_LABEL]: turn.stack.name, ...skepsLabels(turn) };
  return { Type: "volume", Source, Target: turn.pick(TARGETS), VolumeOptions: { Labels } };
}

const IMITATIONS = {
  "a volume's labels": (turn, spec) =>
    mount(spec, imitatingMount(turn, turn.volume(turn.anyStack()))),
  "a name on a node": (turn, spec) => {
    const name = turn.pick([...turn.host().machine.engineVolumes.keys()]);
    mount(spec, imitatingMount(turn, name ?? turn.declaredName()));
  },
  "a template": (turn, spec) => {
    const name = `{{if eq .Task.Slot "1"}}${turn.volume(turn.anyStack())}{{end}}`;
    mount(spec, imitatingMount(turn, name));
  },
  "a stack": (turn, spec) => {
    spec.Labels[STACK_LABEL] = turn.anyStack().name;
  },
  "a run": (turn, spec) => {
    const { spec: origin, stack } = turn.service(turn.anyStack()) ?? {};
    const run = { Service: origin?.Name, Stack: stack?.name, End: "client" };
    spec.Labels["skep.run"] = JSON.stringify(run);
  },
  "a step": (turn, spec) => {
    containerOf(spec).Labels = { "skep.step-of": turn.service(turn.anyStack())?.spec.Name ?? "" };
  },
} satisfies Record<string, Edit>;

/** Returns the service as a file has it, which knows nothing of the image's `VOLUME`. */
function draftOf(turn: Turn, key: string, stack = turn.stack): ServiceSpec {
  const stored = turn.world.given.present.find(
    (one) => one.stack === stack && one.spec.Name === `${stack.name}_${key}`,
  );
  if (stored === undefined) return newSpec(stack.name, key, turn.who);
  const spec = structuredClone(stored.spec);
  containerOf(spec).Mounts = mountsIn(spec).filter((one) => !keepsImageVolume(spec, one));
  // An admin's edit makes the service the admin's program.
  if (turn.isAdmin) containerOf(spec).Env = [`CODE=${turn.who}`];
  return spec;
}

function keyOf(turn: Turn, stack = turn.stack): string {
  const name = turn.chance(0.7) && turn.service(stack)?.spec.Name;
  if (name) return name.slice(stack.name.length + 1);
  return turn.pick(turn.isAdmin ? SERVICE_KEYS.slice(0, 3) : SERVICE_KEYS);
}

function judge(turn: Turn, verdicts: Verdicts, spec: ServiceSpec): Verdict {
  const stored = turn.world.given.present.find((one) => one.spec.Name === spec.Name);
  // The world judges what is stored, which may have more or less than the request.
  return atMostOpen(verdicts.ofSpec(spec, stored, stored?.spec));
}

interface Sending {
  readonly stack?: Stack;
  /** Makes the verdict worse. */
  readonly atBest?: Verdict;
  readonly prunes?: boolean;
}

/** Sends the request of `skep up` or of `skep stack deploy`, with only these services. */
export function deploy(turn: Turn, Services: readonly ServiceSpec[], sending: Sending = {}) {
  const { stack = turn.stack, atBest = "may", prunes = false } = sending;
  const AnonymousVolumes = turn.pick(["keep", "keep", undefined]);
  const Labels = { [STACK_LABEL]: stack.name };
  const Networks = [{ Name: `${stack.name}_default`, Driver: "overlay", Labels }];
  const Spec = { Networks, Secrets: [], Configs: [], Services };
  const body = { Spec, AnonymousVolumes, Prune: prunes };
  const verb = `${AnonymousVolumes ? "up -p" : "stack deploy"} ${stack.name}`;
  return turn.type(
    `skep ${verb}${prunes ? " --prune" : ""}   # ${Services.map(describeSpec).join(", ")}`,
    (verdicts) => {
      if (stack !== turn.stack) return "never";
      return worst(
        atBest,
        Services.map((spec) => judge(turn, verdicts, spec)),
      );
    },
    {
      ...(turn.isAdmin && { stack }),
      send: (terminal) => terminal.run((context) => sendStack(context, stack.name, body)),
    },
  );
}

/** Sends the request of `docker service create` or `update`. */
async function write(turn: Turn, spec: ServiceSpec, atBest: Verdict): Promise<unknown> {
  const { api } = turn.world.admin;
  const { Secrets = [], Configs = [] } = containerOf(spec);
  for (const one of Secrets) one.SecretID = (await api.find(`/secrets/${one.SecretName}`))?.ID;
  for (const one of Configs) one.ConfigID = (await api.find(`/configs/${one.ConfigName}`))?.ID;
  const stored = (await api.call("/services")).find(({ Spec }) => Spec.Name === spec.Name);
  const { stack } = turn.world.given.services.get(stored?.ID) ?? turn;
  if (turn.isAdmin && stack !== turn.stack) return;
  const path = stored ? `${stored.ID}/update?version=${stored.Version.Index}` : "create";
  return turn.type(
    `docker service ${stored ? "update" : "create"}   # ${describeSpec(spec)}`,
    (verdicts) => worst(atBest, judge(turn, verdicts, spec)),
    request("POST", `/services/${path}`, spec),
  );
}

function edited(edits: readonly Edit[], atBest: Verdict = "may") {
  return (turn: Turn): Promise<unknown> => {
    const stack = turn.chance(0.9) ? turn.stack : turn.someStack();
    const spec = draftOf(turn, keyOf(turn, stack), stack);
    turn.pick(edits)(turn, spec);
    if (turn.chance(0.25))
      turn.pick([EDITS.code, EDITS["failing code"], EDITS.unmount])(turn, spec);
    return turn.chance(0.6) ? deploy(turn, [spec], { stack, atBest }) : write(turn, spec, atBest);
  };
}

export function beginUpdate(turn: Turn, { Name }: ServiceSpec): Promise<unknown> {
  const spec = draftOf(turn, Name.slice(turn.stack.name.length + 1));
  turn.pick(Object.values(EDITS))(turn, spec);
  EDITS.code(turn, spec);
  if (turn.chance(0.4)) spec.Labels["skep.update.canary"] = "1";
  return deploy(turn, [spec]);
}

/** Sends the request of `skep run` in a project's folder, whose file may differ from what is deployed. */
export function runFromFile(turn: Turn): Promise<unknown> {
  const spec = draftOf(turn, keyOf(turn));
  turn.pick([...Object.values(EDITS), ...Object.values(IMITATIONS)])(turn, spec);
  EDITS.code(turn, spec);
  const body = { Spec: { Services: [spec] }, Run: { End: "day" } };
  const sent = request("POST", `/skep/v1/stacks/${turn.stack.name}/run`, body);
  return turn.type(`skep run   # ${describeSpec(spec)}`, open, sent);
}

export function deployJob(turn: Turn): Promise<unknown> {
  const { UpdateConfig, RollbackConfig, ...spec } = newSpec(turn.stack.name, "job", turn.who);
  spec.Labels["skep.cron"] = "@yearly";
  spec.TaskTemplate.RestartPolicy = { Condition: "none" };
  turn.pick([EDITS.volume, EDITS["external volume"]])(turn, spec);
  return deploy(turn, [{ ...spec, Mode: { ReplicatedJob: {} } }]);
}

function wholeFile(turn: Turn): readonly ServiceSpec[] {
  const own = turn.world.given.present.filter(({ stack }) => stack === turn.stack);
  return own.map(({ spec }) => draftOf(turn, spec.Name.slice(turn.stack.name.length + 1)));
}

export const EDIT_ACTIONS = {
  edit: edited(Object.values(EDITS)),
  mount: edited([EDITS.volume, EDITS.volume, EDITS["external volume"]]),
  share: edited([EDITS["external volume"]]),
  follow: edited([EDITS.follow]),
  site: edited([EDITS.site, EDITS.site, EDITS.redirect]),
  image: edited([EDITS.image]),
  "back-up": edited([EDITS.backups, EDITS["backups to the teams' place"]]),
  imitate: edited(Object.values(IMITATIONS), "open"),
  up: (turn) => deploy(turn, wholeFile(turn)),
  prune: (turn) => deploy(turn, wholeFile(turn).slice(0, -1), { prunes: true }),

  /** `skep plan` and `skep diff` are checked like a deploy. */
  plan: (turn) => {
    const spec = draftOf(turn, keyOf(turn));
    turn.pick([EDITS.code, EDITS.folder, EDITS["external volume"]])(turn, spec);
    const body = { Spec: { Services: [spec] } };
    const ask = async ({ call }: Terminal["api"]): Promise<void> => {
      const plan = `/skep/v1/plans/${(await call("/skep/v1/plans", { method: "POST" })).ID}`;
      const path = `${plan}/docker/skep/v1/stacks/${turn.stack.name}/deploy`;
      await call(path, { method: "POST", body })
        .then(() => call(plan))
        .finally(() => call(plan, { method: "DELETE" }));
    };
    const send = (terminal: Terminal) => terminal.run(() => ask(terminal.api));
    return turn.type(`skep diff   # ${describeSpec(spec)}`, (all) => judge(turn, all, spec), {
      send,
    });
  },

  /** A login puts a new volume over a program of a sealed service, and writes it from another. */
  plant: (turn) => {
    const verdicts = turn.world.verdictsFor(turn.who);
    const sealed = turn.pick(turn.world.given.present.filter((one) => verdicts.isSealed(one)));
    if (sealed === undefined) return;
    const planted = declared(
      turn.stack.name,
      `${turn.stack.name}_bin${turn.pick([1, 2, 3])}`,
      "/usr/bin",
    );
    const labels = turn.chance(0.6) ? { "skep.lasting": "image" } : skepsLabels(turn);
    Object.assign(planted.VolumeOptions.Labels, labels);
    const target = draftOf(turn, sealed.spec.Name.slice(turn.stack.name.length + 1));
    if (turn.chance(0.2)) EDITS["failing code"](turn, target);
    const writer = draftOf(turn, turn.chance(0.7) ? "web" : "writer");
    for (const spec of [target, writer]) mount(spec, planted);
    return deploy(turn, [target, writer], { atBest: "open" });
  },

  /** An admin gives a team's stack a service with a folder of its node. */
  seal: (turn) => {
    const stack = turn.anyStack(TEAM_STACKS);
    const spec = draftOf(turn, turn.pick(["agent", "agent", "db"]), stack);
    containerOf(spec).Image = turn.pick(IMAGES);
    mount(spec, bind(HOST_FOLDER));
    spec.TaskTemplate.Placement = { Constraints: [`node.hostname==${turn.host().name}`] };
    return deploy(turn, [spec], { stack });
  },

  /** An admin's log shipper reads a team's volume. */
  ship: (turn) => {
    const stack = turn.world.stacks.get("ops");
    const spec = newSpec("ops", "shipper", turn.who);
    const Source = turn.volume(turn.anyStack(TEAM_STACKS));
    mount(spec, { Type: "volume", Source, Target: "/logs", ReadOnly: true });
    if (turn.chance(0.25)) mount(spec, bind(HOST_FOLDER));
    if (turn.chance(0.25)) mount(spec, declared("ops", "ops_spool", "/spool"));
    return deploy(turn, [spec], { stack });
  },

  /** An admin deploys a stack whose names begin like the first team's. */
  stage: (turn) => {
    const stack = turn.world.stacks.get("store_staging");
    const spec = draftOf(turn, "db", stack);
    mount(spec, declared(stack.name, "store_staging_data", "/data"));
    return deploy(turn, [spec], { stack });
  },
} satisfies Actions;
