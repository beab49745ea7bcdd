/** Deploys the services of a file as each client would, with default settings and no terminal. */
import { resolve } from "node:path";
import type { CliContext } from "../../../../../cli/context/context.ts";
import { deployProject } from "../../../../../cli/features/stacks/compose/deploy-driver.ts";
import type { ApiService } from "../../../../../shared/domain/api/api-types.ts";
import { STACK_LABEL } from "../../../../../shared/domain/labels/service-labels.ts";
import type { Mount, ServiceSpec } from "../../../../../shared/domain/spec.ts";
import { isLasting } from "../../../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../../../../shared/domain/volumes/kept-mounts.ts";
import type { Operator } from "../operator.ts";
import type { Outcome } from "../terminal.ts";
import {
  type ComposeMount,
  type ComposeService,
  describeService,
  isNamed,
  resolveFile,
  STACK,
} from "./compose-file.ts";

export const CLIENTS = {
  up: "skep up",
  stack: "skep stack deploy",
  docker: "docker stack deploy",
  service: "skep service",
  page: "the page",
} as const;
export type Client = keyof typeof CLIENTS;

export interface Deploy {
  readonly client: Client;
  readonly services: readonly ComposeService[];
  readonly folder: string;
  readonly prune: boolean;
  /** The docker CLI has no way to say it. */
  readonly yes?: boolean;
  readonly renewAnonVolumes?: boolean;
}

const IN_STACK = { [STACK_LABEL]: STACK };
const USER_LABELS = ["skep.volume", "skep.image-volumes"];

/** The other clients remove services first, and then send the others one by one. */
export const sendsWholeStack = (client: Client): boolean => client === "up" || client === "stack";

export async function deploy(operator: Operator, request: Deploy): Promise<Outcome> {
  const { client, services, prune, yes, renewAnonVolumes } = request;
  const send = sendsWholeStack(client) ? sendWhole : sendEach;
  const outcome = await send(operator, request);
  const words = [CLIENTS[client], prune && "--prune", renewAnonVolumes && "-V", yes && "--yes"];
  const file = services.map(describeService).join(", ");
  operator.record(`${words.filter(Boolean).join(" ")}   # ${file}`, outcome);
  return outcome;
}

function sendWhole({ terminal }: Operator, request: Deploy): Promise<Outcome> {
  const { client, services, folder, ...flags } = request;
  const options = { ...flags, isPlan: false, isLikeDocker: client === "stack" };
  return terminal.run((context) => deployProject(context, resolveFile(services, folder), options));
}

async function sendEach(operator: Operator, request: Deploy): Promise<Outcome> {
  const { terminal, cluster } = operator;
  const specs = request.services.map((service) => specOf(service, request.folder));
  // These clients make no folder, so their users make it on every machine.
  for (const { Type, Source } of specs.flatMap(mountsOf)) {
    if (Type === "bind") for (const { machine } of cluster.hosts) machine.makeByHand(Source);
  }
  const all = await terminal.api.call<ApiService[]>("/services");
  const orphans = all.filter(
    ({ Spec }) =>
      Spec.Labels?.[STACK_LABEL] === STACK && !specs.some(({ Name }) => Name === Spec.Name),
  );
  let outcome = await terminal.run(async ({ api }) => {
    for (const { ID } of request.prune ? orphans : [])
      await api().call(`/services/${ID}`, { method: "DELETE" });
  });
  for (const spec of specs) {
    if (outcome.exitCode !== 0) break;
    const stored = await terminal.api.find<ApiService>(`/services/${spec.Name}`);
    outcome = await (request.client === "service"
      ? terminal.skep(serviceWords(spec, stored).toSpliced(2, 0, ...(request.yes ? ["--yes"] : [])))
      : terminal.run((context) => post(context, request, spec, stored)));
  }
  return outcome;
}

/** Returns what the docker CLI makes of a service of a stack file. */
export function specOf(definition: ComposeService, folder: string): ServiceSpec {
  const { service, image, mounts, replicas, labels } = definition;
  const toMount = (mount: ComposeMount): Mount => ({
    ...(isNamed(mount)
      ? { Type: "volume", Source: `${STACK}_${mount.source}`, VolumeOptions: { Labels: IN_STACK } }
      : { Type: "bind", Source: resolve(folder, mount.source) }),
    Target: mount.target,
    ...(mount.isReadOnly && { ReadOnly: true }),
  });
  return {
    Name: `${STACK}_${service}`,
    Labels: { ...labels, ...IN_STACK, "com.docker.stack.image": image },
    TaskTemplate: {
      ContainerSpec: { Image: image, Labels: IN_STACK, Mounts: mounts.map(toMount) },
    },
    Mode: { Replicated: { Replicas: replicas } },
  };
}

function post(
  { api }: CliContext,
  { client, yes }: Deploy,
  spec: ServiceSpec,
  stored: ApiService | undefined,
): Promise<unknown> {
  const guard = client === "docker" ? undefined : yes ? "accept" : "refuse";
  if (stored === undefined)
    return api().call("/services/create", { method: "POST", query: { guard }, body: spec });
  const body = client === "docker" ? spec : edited(stored.Spec, spec);
  const query = { guard, version: stored.Version.Index };
  return api().call(`/services/${stored.ID}/update`, { method: "POST", query, body });
}

/** The page writes back the spec that it has read, with what Skep has added to it. */
function edited(stored: ServiceSpec, wanted: ServiceSpec): ServiceSpec {
  const { Image, Mounts } = wanted.TaskTemplate.ContainerSpec;
  const added = mountsOf(stored).filter(
    (mount) => isLasting(mount) && !Mounts.some(({ Target }) => Target === mount.Target),
  );
  const labels = Object.entries(stored.Labels).filter(([name]) => !USER_LABELS.includes(name));
  const { TaskTemplate } = stored;
  const ContainerSpec = { ...TaskTemplate.ContainerSpec, Image, Mounts: [...Mounts, ...added] };
  return {
    ...stored,
    Labels: { ...Object.fromEntries(labels), ...wanted.Labels },
    Mode: wanted.Mode,
    TaskTemplate: { ...TaskTemplate, ContainerSpec },
  };
}

function serviceWords(spec: ServiceSpec, stored: ApiService | undefined): readonly string[] {
  const { Name, Labels, Mode, TaskTemplate } = spec;
  const { Image, Mounts } = TaskTemplate.ContainerSpec;
  const common = ["--detach", "--no-resolve-image", `--replicas=${Mode.Replicated.Replicas}`];
  const add = stored === undefined ? "" : "-add";
  const values = [
    ...Object.entries(Labels).map((pair) => `--label${add}=${pair.join("=")}`),
    ...Mounts.map(
      ({ Type, Source, Target, ReadOnly = false }) =>
        `--mount${add}=type=${Type},source=${Source},target=${Target},readonly=${ReadOnly}`,
    ),
  ];
  if (stored === undefined)
    return ["service", "create", ...common, ...values, `--name=${Name}`, Image];
  const removals = [
    ...USER_LABELS.filter((name) => !(name in Labels)).map((name) => `--label-rm=${name}`),
    ...mountsOf(stored.Spec)
      .filter((one) => !isLasting(one) && !Mounts.some(({ Target }) => Target === one.Target))
      .map(({ Target }) => `--mount-rm=${Target}`),
  ];
  return ["service", "update", ...common, ...removals, ...values, `--image=${Image}`, Name];
}

/** Returns the commands that a refusal says to run first. */
export function waysAhead({ text }: Outcome): readonly string[] {
  return [...new Set(text.match(/(?<=`)skep volume leave [^`]+/g))];
}
