/** Turns a Compose project into the specs of a stack, and says what it can't carry over. */

import type { StackSpec } from "../../../shared/domain/api/stack.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { ContainerSpec, Labels, ServiceSpec, TaskSpec } from "../../../shared/domain/spec.ts";
import type { Project } from "../read/model.ts";
import type { Remark } from "../remark.ts";
import { remarksOn } from "../table/field.ts";
import { PROJECT } from "../table/fields.ts";
import { devicesOf } from "./devices.ts";
import { type FileKind, fileSpecOf, ownFiles, referencesOf } from "./files.ts";
import { labelsOf } from "./labels.ts";
import { lifecycleOf, withOpenParallelism } from "./lifecycle.ts";
import { limitsOf } from "./limits.ts";
import { mountsOf } from "./mounts.ts";
import { networkKeysOf, networkSpecOf, networksOf } from "./networks.ts";
import { portsOf } from "./ports.ts";
import { withSteps } from "./pre-start.ts";
import { privilegesOf, profilesOf } from "./privileges.ts";
import { processOf } from "./process.ts";
import {
  type Input,
  imageOf,
  type Part,
  type Say,
  type ServiceScope,
  stackLabels,
} from "./scope.ts";
import { withSocketLimit } from "./socket.ts";

export interface Conversion {
  readonly spec: StackSpec;
  readonly remarks: readonly Remark[];
}

/** `docker stack deploy` keeps the image's name here as the file has it, without a digest. */
export const IMAGE_LABEL = "com.docker.stack.image";

const FILE_KINDS: readonly FileKind[] = ["secrets", "configs"];

/** The files that the conversion needs. */
export function filesOf(project: Project, folder: string): readonly string[] {
  const profiles = Object.values(project.services ?? {}).flatMap((one) => profilesOf(one, folder));
  const objects = FILE_KINDS.flatMap((kind) => ownFiles(project, kind));
  return [...profiles, ...objects.flatMap(([, { file }]) => file ?? [])];
}

/** The variables of the environment that the conversion needs. */
export function variablesOf(project: Project): readonly string[] {
  return FILE_KINDS.flatMap((kind) => ownFiles(project, kind)).flatMap(
    ([, one]) => one.environment ?? [],
  );
}

export function convert(given: Input): Conversion {
  const stepped = withSteps(given.project);
  const input = { ...given, project: stepped.project };
  const { project, cluster } = input;
  const remarks = remarksOn(project, PROJECT).filter((remark) => !isImplied(project, remark));
  const sayBelow =
    (...above: readonly string[]): Say =>
    (verdict, path, message, more) => {
      remarks.push({ verdict, path: [...above, ...path], message, ...more });
    };
  const services = Object.entries(project.services ?? {});
  if (services.length === 0) {
    sayBelow()("lost", [], "the project has no service. Enable a profile with --profile");
  }
  const networks = [...new Set(services.flatMap(([, service]) => networkKeysOf(service)))];
  const files = (kind: FileKind): StackSpec["Secrets"] =>
    ownFiles(project, kind).map(([key, object]) =>
      fileSpecOf(input, key, object, sayBelow(kind, key)),
    );
  const spec = {
    Networks: networks
      .filter((key) => project.networks?.[key]?.external !== true)
      .map((key) => networkSpecOf(project, key, sayBelow("networks", key))),
    Secrets: files("secrets"),
    Configs: files("configs"),
    Services: services.map(([name, service]) => {
      const stored = cluster.running.find(({ Name }) => Name === `${project.name}_${name}`);
      return serviceSpecOf({ ...input, name, service, stored, say: sayBelow("services", name) });
    }),
  };
  return { spec, remarks: [...stepped.remarks, ...remarks] };
}

/** For `links` and shared namespaces, Compose itself adds a dependency with `restart: true`. */
function isImplied(
  { services = {} }: Project,
  { path: [kind, name = "", field, other] }: Remark,
): boolean {
  if (kind !== "services" || field !== "depends_on") return false;
  const { links = [], network_mode, pid, ipc } = services[name] ?? {};
  return (
    links.some((link) => link.split(":")[0] === other) ||
    [network_mode, pid, ipc].includes(`service:${other}`)
  );
}

function serviceSpecOf(scope: ServiceScope): ServiceSpec {
  const { project, name, service } = scope;
  const devices = devicesOf(scope);
  const parts = [
    processOf(scope),
    lifecycleOf(scope),
    limitsOf(scope, devices.gpus),
    devices,
    privilegesOf(scope),
    mountsOf(scope),
    referencesOf(scope),
    networksOf(scope),
    portsOf(scope),
  ];
  const labels = labelsOf(scope);
  const Image = imageOf(project, name, service);
  const container: ContainerSpec = Object.assign({ Image }, ...parts.map((part) => part.container));
  const task: TaskSpec = Object.assign({}, ...parts.map((part) => part.task));
  const spec = withSocketLimit(scope, {
    Name: `${project.name}_${name}`,
    Labels: stackLabels(project, {
      ...fieldLabels(scope, parts),
      ...labels.service,
      [IMAGE_LABEL]: Image,
    }),
    TaskTemplate: {
      ContainerSpec: { ...container, Labels: stackLabels(project, labels.container) },
      ...task,
    },
    ...Object.assign({}, ...parts.map((part) => part.service)),
  });
  return withOpenParallelism(scope, spec);
}

/** The labels that stand for fields. A label that the file sets itself wins over them. */
function fieldLabels({ service, say }: ServiceScope, parts: readonly Part[]): Labels {
  const options = parts
    .flatMap((part) => Object.entries(part.engine ?? {}))
    .filter(([, value]) => value !== undefined && value !== "");
  const engine = Object.fromEntries(options);
  const all: Labels = {
    ...Object.assign({}, ...parts.map((part) => part.labels)),
    ...(options.length > 0 && { [LABELS.engineOptions.name]: JSON.stringify(engine) }),
  };
  const own = { ...service.labels, ...service.deploy?.labels };
  // The file's label would take the place of an address or a limit without a word.
  for (const name of [LABELS.publishBind.name, LABELS.engineOptions.name]) {
    if (all[name] === undefined || (own[name] ?? all[name]) === all[name]) continue;
    say(
      "refused",
      ["deploy", "labels", name],
      `the service's fields set this label to ${all[name]}. Remove it`,
    );
  }
  return all;
}
