/** Derives the spec of a run from that of its service. */

import { LABELS } from "../../../shared/domain/gen/labels.ts";
import { isHostImage } from "../../../shared/domain/images/host-image.ts";
import { API_DEFAULT_LABEL } from "../../../shared/domain/labels/api-access.ts";
import { RUN_LABEL, type Run, runName } from "../../../shared/domain/labels/run-label.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ContainerSpec, Labels, ServiceSpec, TaskSpec } from "../../../shared/domain/spec.ts";
import { PATHS_LABEL } from "../../../shared/domain/volumes/folders.ts";
import type { RunRequest } from "../../../shared/features/run/api.ts";
import { VOLUME_LABEL } from "../../volumes/labels.ts";
import type { RunData } from "./run-data.ts";

/** The service that a run copies. A service that only a file has gets an id for the occasion. */
export type Origin = Pick<Service, "id" | "spec">;

/** These describe the container. Any other label could bring traffic, a schedule or a backup. */
const KEPT_LABELS = [
  API_DEFAULT_LABEL,
  ...[LABELS.api, LABELS.privileged, LABELS.shmSize].map(({ name }) => name),
  ...[LABELS.device, LABELS.gpus, LABELS.engineOptions].map(({ name }) => name),
];

export function runSpecOf(
  origin: Origin,
  request: RunRequest,
  data: RunData,
  runId: string,
): ServiceSpec {
  const { Name = "", Labels = {}, TaskTemplate: task = {} } = origin.spec;
  const Stack = Labels[STACK_LABEL];
  const run: Run = {
    Service: Name,
    ...(Stack && { Stack }),
    End: request.End,
    ...(data.isSoleWriter && { IsSoleWriter: true }),
  };
  const isLogged = request.End !== "client" || isHostImage(task.ContainerSpec?.Image);
  const networks = task.Networks?.length ? task.Networks : (origin.spec.Networks ?? []);
  return {
    Name: runName(Name, runId),
    Labels: {
      ...picked(Labels, KEPT_LABELS),
      ...(data.paths && { [PATHS_LABEL.name]: JSON.stringify(data.paths) }),
      [VOLUME_LABEL.name]: "home",
      [RUN_LABEL.name]: JSON.stringify(run),
    },
    TaskTemplate: {
      ...task,
      ContainerSpec: containerOf(origin, request, data),
      Resources: withoutRoom(task.Resources),
      RestartPolicy: { Condition: "none" },
      Placement: placementOf(task, data),
      Networks: networks.map(({ Aliases, Addresses, ...network }) => network),
      // The client gets the output, which may be a whole database or a console's passwords.
      ...(!isLogged && { LogDriver: { Name: "none" } }),
    },
    // A volume that several replicas use on their nodes must not get a home through the run.
    Mode: { ReplicatedJob: { MaxConcurrent: data.isReplica ? 2 : 1, TotalCompletions: 1 } },
    EndpointSpec: { Mode: "dnsrr" },
  };
}

function picked(labels: Labels, names: readonly string[]): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([name]) => names.includes(name)));
}

function containerOf(origin: Origin, request: RunRequest, data: RunData): ContainerSpec {
  // Other containers would find the run under the host name.
  const { Hostname, FromLabels, ...container } = origin.spec.TaskTemplate?.ContainerSpec ?? {};
  const { PostStart, PreStop, Check, ...options } = FromLabels ?? {};
  const { Command, Args = [], User, Dir } = request;
  const isContainer = !isHostImage(container.Image);
  const TTY = isContainer && request.TTY === true;
  const OpenStdin = isContainer && request.OpenStdin === true;
  const engine = { ...options, ...(OpenStdin && !TTY && { StdinOnce: true }) };
  const inherited = (text: string): string => withNamesOf(origin, text);
  return {
    ...container,
    ...(Command && { Command }),
    ...((Command || Args.length > 0) && { Args }),
    ...(User && { User }),
    ...(Dir && { Dir }),
    // Proxies find their servers by the labels of containers too.
    Labels: { ...picked(container.Labels ?? {}, [STACK_LABEL]), ...request.Labels },
    Env: withVariables((container.Env ?? []).map(inherited), request.Env ?? []),
    Mounts: data.mounts.map((one) =>
      one.Source ? { ...one, Source: inherited(one.Source) } : one,
    ),
    ...capabilitiesOf(container, request),
    Healthcheck: { Test: ["NONE"] },
    TTY,
    OpenStdin,
    ...(Object.keys(engine).length > 0 && { FromLabels: engine }),
  };
}

const SERVICE_FIELD =
  /index\s+\$?\.Service\.Labels\s+"([^"]*)"|\$?\.Service\.(?:Labels\.(\w+)|(Name|ID)\b)/g;

/** Fills in the fields of a template that name the service, or they would name the run. */
function withNamesOf({ id, spec }: Origin, template: string): string {
  return template.replace(/\{\{.*?\}\}/gs, (action) =>
    action.replace(SERVICE_FIELD, (_whole, quoted?: string, plain?: string, field?: string) => {
      if (field !== undefined) return JSON.stringify(field === "ID" ? id : spec.Name);
      return JSON.stringify(spec.Labels?.[quoted ?? plain ?? ""] ?? "");
    }),
  );
}

function withVariables(own: readonly string[], given: readonly string[]): readonly string[] {
  const literal = given.map((one) => one.replaceAll("{{", '{{"{{"}}'));
  return [...new Map([...own, ...literal].map((one) => [one.split("=", 1)[0], one])).values()];
}

function capabilitiesOf(
  own: ContainerSpec,
  { CapabilityAdd: add = [], CapabilityDrop: drop = [] }: RunRequest,
): ContainerSpec {
  const plain = (name: string): string => name.toUpperCase().replace(/^CAP_/, "");
  const without = (names: readonly string[] | undefined, others: readonly string[]): string[] =>
    (names ?? []).filter((name) => !others.map(plain).includes(plain(name)));
  return {
    CapabilityAdd: [...without(own.CapabilityAdd, [...add, ...drop]), ...add],
    CapabilityDrop: [...without(own.CapabilityDrop, [...add, ...drop]), ...drop],
  };
}

/** The run must fit beside the service's task, on the node of their data. It keeps the limits. */
function withoutRoom(resources: TaskSpec["Resources"] = {}): NonNullable<TaskSpec["Resources"]> {
  const { NanoCPUs, MemoryBytes, ...Reservations } = resources.Reservations ?? {};
  return { ...resources, Reservations };
}

function placementOf(task: TaskSpec, { nodeId }: RunData): NonNullable<TaskSpec["Placement"]> {
  const { MaxReplicas, ...placement } = task.Placement ?? {};
  return nodeId === undefined ? placement : { ...placement, Constraints: [`node.id==${nodeId}`] };
}
