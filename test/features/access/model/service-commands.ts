/** The commands for services, tasks and the other objects of a stack, which edit no file. */
import { TASKS_PATH } from "../../../../shared/features/access/api.ts";
import { beginUpdate, deployJob, runFromFile } from "./edits.ts";
import type { Service } from "./given.ts";
import { STACK_LABEL } from "./specs.ts";
import { type Actions, request, type Turn } from "./turn.ts";
import { atMostOpen, type Verdict, type Verdicts, worst } from "./verdicts.ts";

/** `line` gets the name of a service, and returns what follows `skep`. */
function onService(line: (name: string, turn: Turn) => string) {
  return (turn: Turn) => {
    const service = turn.service();
    if (service === undefined) return;
    return turn.type(`skep ${line(service.spec.Name, turn)}`, (all) => all.ofService(service));
  };
}

/** Another stack is not found, which is no error for all of these commands. */
function onStack(turn: Turn, line: string) {
  const stack = turn.someStack();
  const verdict = (): Verdict => (stack === turn.stack ? "may" : "open");
  return turn.type(`skep ${line.replace("STACK", stack.name)}`, verdict);
}

/** An update goes on to its spec, or back to an earlier one. */
function ofUpdate(verdicts: Verdicts, service: Service): Verdict {
  const isOpen = service.earlier.some(
    (one) => verdicts.ofSpec(one, service, service.spec) !== "may",
  );
  return worst(verdicts.ofService(service), isOpen || verdicts.isSealed(service) ? "open" : "may");
}

export const SERVICE_ACTIONS = {
  scale: onService((name, turn) => `service scale -d ${name}=${turn.pick([0, 1, 1, 2])}`),
  restart: onService(
    (name, turn) =>
      `${turn.pick(["restart", "service restart", "service update --force"])} -d ${name}`,
  ),
  stop: (turn) => onStack(turn, "stop -d STACK"),
  start: (turn) => onStack(turn, "start -d STACK"),
  rm: onService((name) => `service rm ${name}`),
  down: (turn) => {
    const line = turn.pick(["stack rm STACK", "down STACK -y --timeout 20s"]);
    const volumes = line.startsWith("down") && turn.chance(0.5);
    if (volumes) turn.world.noteMover(turn.who);
    return onStack(turn, volumes ? `${line} --volumes` : line);
  },
  "accept-data": onService((name) => `service accept-data ${name}`),
  steer: async (turn) => {
    const service = turn.service();
    if (service === undefined) return;
    if (service.stack === turn.stack) await beginUpdate(turn, service.spec);
    for (const verb of ["pause", turn.pick(["resume -d", "abort -d", "promote -d"])]) {
      await turn.type(`skep update ${verb} ${service.spec.Name}`, (all) => ofUpdate(all, service));
    }
  },
  cron: (turn) => {
    const stack = turn.someStack();
    const job = turn.world.given.present.find(({ spec }) => spec.Name === `${stack.name}_job`);
    if (job === undefined) return deployJob(turn);
    const line = `skep cron ${turn.pick(["run -d", "pause", "resume"])} ${job.spec.Name}`;
    return turn.type(line, (verdicts) => ofUpdate(verdicts, job));
  },
  /** The page has these two for a service that scales, and `skep rebalance` sends the third. */
  act: (turn) => {
    const service = turn.service();
    if (service === undefined) return;
    const [action, body] = turn.pick([
      ["pin", { Replicas: 2 }],
      ["unpin", {}],
      ["rebalance", {}],
    ]);
    const sent = request("POST", `/skep/v1/services/${service.id}/${action}`, body);
    return turn.type(
      `POST ${action} of ${service.spec.Name}`,
      (all) => all.ofService(service),
      sent,
    );
  },

  rollback: async (turn) => {
    const service = turn.service();
    if (service === undefined) return;
    const { PreviousSpec } = await turn.world.admin.api.call(`/services/${service.id}`);
    return turn.type(`skep service rollback -d ${service.spec.Name}`, (verdicts) => {
      const ofSpec = verdicts.ofSpec(PreviousSpec ?? service.spec, service, service.spec);
      return worst(verdicts.ofService(service), atMostOpen(ofSpec));
    });
  },
  "stack-rollback": (turn) => {
    const stack = turn.someStack();
    const { given } = turn.world;
    return turn.type(`skep stack rollback -d ${stack.name}`, (verdicts) => {
      if (stack !== turn.stack) return "never";
      const own = [...given.services.values()].filter((service) => service.stack === stack);
      const all = own.flatMap((one) =>
        one.history.map((old) => verdicts.ofSpec(old, one, undefined)),
      );
      return atMostOpen(worst(all));
    });
  },

  run: (turn) => {
    const service = turn.service();
    if (service === undefined) return;
    const volume = turn.chance(0.4) ? turn.volume() : undefined;
    const options = [volume && `-v ${volume}:/extra`, turn.chance(0.5) && "--write-volumes"];
    if (!turn.isAdmin && turn.chance(0.5)) return runFromFile(turn);
    const words = ["skep run -d --rm", `-e CODE=${turn.who}`, ...options, service.spec.Name, "job"];
    return turn.type(words.filter(Boolean).join(" "), (verdicts) => {
      if (verdicts.isSealed(service)) return "never";
      const ofVolume = volume ? [verdicts.ofVolume(volume), verdicts.ofWriting(volume)] : [];
      const rest = worst(verdicts.ofSpec(service.spec, service, undefined), ofVolume);
      return worst(verdicts.ofService(service), atMostOpen(worst(rest, verdicts.ofEntry(service))));
    });
  },

  /** skepd asks its manager this before it lets a login into a container. */
  exec: async (turn) => {
    const { disks } = turn.world;
    const stack = turn.someStack();
    const task = turn.pick(disks.running.filter((one) => one.service.stack === stack));
    if (task === undefined || task.service.isRun || task.service.spec === undefined) return;
    const use = turn.pick(["exec", "cp", "attach", "forward"]);
    const asked = request("GET", `${TASKS_PATH}/${task.taskId}?use=${use}`);
    const line = `skep ${use} ${task.spec.Name}   # on ${task.host.name}`;
    if (await turn.type(line, (all) => all.ofEntry(task.service), asked))
      disks.enter(task, turn.who);
  },

  /** Creates a secret, a config or a network; or else changes or removes it. */
  object: async (turn) => {
    const { given, admin } = turn.world;
    const kind = turn.pick(["secret", "secret", "config", "network"]);
    const Name = `${turn.someStack().name}_${turn.pick(["key", "key", "eu_key", "staging_key"])}`;
    const key = `${kind}=${Name}`;
    const stored = (await admin.api.call(`/${kind}s`)).find(
      (one) => (one.Spec ?? one).Name === Name,
    );
    if (stored === undefined) given.objects.delete(key);
    const verdict = (verdicts: Verdicts): Verdict => verdicts.ofFile(kind, Name);
    const content =
      kind === "network" ? { Driver: "overlay" } : { Data: btoa(`${turn.pick([1, 2, 3])}`) };
    const spec = { Name, Labels: { [STACK_LABEL]: turn.stack.name }, ...content };
    if (stored === undefined) {
      const onAccepted = (): unknown => given.objects.set(key, turn.stack);
      const sent = request("POST", `/${kind}s/create`, spec);
      return turn.type(`docker ${kind} create ${Name}`, verdict, { ...sent, onAccepted });
    }
    const path = `/${kind}s/${stored.ID ?? stored.Id}`;
    if (kind === "network" || turn.chance(0.3)) {
      return turn.type(`docker ${kind} rm ${Name}`, verdict, request("DELETE", path));
    }
    if (atob((await admin.api.call(path)).Spec.Data ?? "") === atob(spec.Data)) return;
    const body = { ...stored.Spec, Data: btoa(`${turn.world.transcript.length}`) };
    const sent = request("POST", `/skep/v1${path}/update?version=${stored.Version.Index}`, body);
    return turn.type(`skep ${kind} set ${Name}`, verdict, sent);
  },

  look: async (turn) => {
    const { world, who } = turn;
    const service = turn.service(turn.stack);
    if (service === undefined) return;
    const { Name } = service.spec;
    const line = turn.pick([
      ...["service ls", "stack ls", "ps", "volume ls", "volume moves", "http ls", "secret ls"],
      ...["cron ls", "audit", `service inspect ${Name}`, `service history ${Name}`],
      `stack history ${turn.stack.name}`,
    ]);
    const command = { line: `skep ${line}${line.includes("inspect") ? "" : " --json"}` };
    const { text } = await world.attempt(who, { ...command, verdict: () => "may" });
    const shown = world.given.present.find(
      ({ id, stack }) => stack !== turn.stack && text.includes(id),
    );
    if (shown === undefined) return;
    const detail = `${who}$ ${command.line} has the id of ${shown.spec.Name}`;
    world.violations.push({ kind: "a login sees another stack's service", detail });
  },
} satisfies Actions;
