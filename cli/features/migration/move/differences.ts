/** Names what differs between a service's spec in the Swarm and its spec in Skep. */

import { taggedImage } from "../../../../shared/domain/images/image-name.ts";
import { migrateMoveDigest } from "../../../../shared/domain/migration/move-digest.ts";
import { type Mount, SERVICE_SPEC, type ServiceSpec } from "../../../../shared/domain/spec.ts";
import { differences } from "../../../../shared/domain/specs/same-spec.ts";
import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { mountsOf, targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import type { Shape } from "../../../../shared/util/document.ts";
import { shareDataOrRoutes } from "../swarm/groups.ts";
import { isPredefined, stackOf } from "../swarm/snapshot.ts";
import {
  type ClusterName,
  containersWith,
  type Facts,
  type Member,
  mayWrite,
  SERVICE_ID_LABEL,
} from "./facts.ts";
import { originalSpec, replicasOf, specDigest } from "./swarm-spec.ts";

/** A deploy writes these by itself, also for a file that has not changed. */
const DEPLOY_LABELS: readonly string[] = [
  ...["com.docker.stack.image", "skep.image-id", "io.skep.build", "skep.paths"],
  ...["skep.start.timeout", "skep.after", "skep.after.updates", "io.skep.shared-home"],
  "io.skep.parallelism",
];

/**
 * Compares by meaning, and leaves out what a move or a deploy of the same file changes.
 *
 * @param to the cluster that would take over. Skep's own labels ask for nothing that the Swarm has
 * done, so they count only on the way back
 * @param names gives the ids that the two clusters have for a network or a node one name
 */
export function differencesOf(
  swarm: ServiceSpec,
  skep: ServiceSpec,
  to: ClusterName,
  names: Readonly<Record<string, string>> = {},
): readonly string[] {
  const counts = (label: string): boolean =>
    !DEPLOY_LABELS.includes(label) && (to === "swarm" || !label.startsWith("skep."));
  const [theirs, ours] = [comparable(swarm, counts, names), comparable(skep, counts, names)];
  const both = (a: unknown, b: unknown): string => `(${a} in the Swarm, ${b} in Skep)`;
  const fields = fieldsOf(theirs, ours, SERVICE_SPEC).map((field) =>
    field === "Mode" && ours.Mode?.Replicated
      ? `Replicas ${both(replicasOf(theirs), replicasOf(ours))}`
      : field,
  );
  const images = [imageOf(swarm), imageOf(skep)] as const;
  return [...(isSameImage(...images) ? [] : [`Image ${both(...images)}`]), ...new Set(fields)];
}

function fieldsOf(a: object, b: object, shape: Shape): readonly string[] {
  return differences(a, b, shape).flatMap((name) => {
    const isNested = shape.kind === "object" && ["TaskTemplate", "ContainerSpec"].includes(name);
    const inner = isNested ? shape.fields[name] : undefined;
    return inner ? fieldsOf(Reflect.get(a, name), Reflect.get(b, name), inner) : [name];
  });
}

export function withImageOf(spec: ServiceSpec, other: ServiceSpec): ServiceSpec {
  const ContainerSpec = { ...spec.TaskTemplate?.ContainerSpec, Image: imageOf(other) };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

/** Returns the digest in the image's name, if that has one. */
export function pinOf(spec: ServiceSpec): string | undefined {
  return imageOf(spec).split("@")[1];
}

/** Only Skep pins an image that no registry has. `otherImageOf` compares what the nodes have. */
function isSameImage(a: string, b: string): boolean {
  const [[nameA = "", digestA], [nameB = "", digestB]] = [a.split("@"), b.split("@")];
  return digestA && digestB ? digestA === digestB : taggedImage(nameA) === taggedImage(nameB);
}

function comparable(
  given: ServiceSpec,
  counts: (label: string) => boolean,
  names: Readonly<Record<string, string>>,
): ServiceSpec {
  const { Networks: older, TaskTemplate: task = {}, ...spec } = originalSpec(given);
  const { ContainerSpec: container = {}, Placement } = task;
  const nameOf = (id = ""): string => names[id] ?? id;
  const counted = (labels: Readonly<Record<string, string>> = {}): Record<string, string> =>
    Object.fromEntries(Object.entries(labels).filter(([label]) => counts(label)));
  const Secrets = (container.Secrets ?? []).map(({ File, ...secret }) => ({
    ...secret,
    SecretID: "",
    File: { ...File, Name: (File?.Name ?? "").replace(/^\/run\/secrets\//, "") },
  }));
  const Configs = (container.Configs ?? []).map(({ File, ...config }) => ({
    ...config,
    ConfigID: "",
    File: { ...File, Name: targetOf({ Target: File?.Name ?? "" }) },
  }));
  const Mounts = mountsOf({ TaskTemplate: task }).map(
    (mount): Mount => ({
      ...mount,
      Target: targetOf(mount),
      BindOptions: { ...mount.BindOptions, CreateMountpoint: false },
    }),
  );
  const Labels = counted(container.Labels);
  const Constraints = (Placement?.Constraints ?? []).map((text) =>
    text.replace(/^\s*node\.id\s*([=!]=)\s*(\S+)\s*$/i, (_, is, id) => `node.id${is}${nameOf(id)}`),
  );
  const networks = task.Networks?.length ? task.Networks : (older ?? []);
  const TaskTemplate = {
    ...task,
    ContainerSpec: { ...container, Image: "", Labels, Secrets, Configs, Mounts },
    Placement: { ...Placement, Constraints, Platforms: [] },
    Networks: networks.map((one) => ({ ...one, Target: nameOf(one.Target) })),
    // The Swarm writes out that there is no limit.
    RestartPolicy: { MaxAttempts: 0, ...task.RestartPolicy },
    ForceUpdate: 0,
  };
  return { ...spec, Labels: counted(spec.Labels), TaskTemplate };
}

/** Like `differencesOf`. The import has written the ports that the Swarm chose into Skep's spec. */
export function specDifferences(facts: Facts, member: Member, to: ClusterName): readonly string[] {
  const chosen = member.swarm.chosenPorts ?? [];
  const unchosen = ({ EndpointSpec: endpoint, ...spec }: ServiceSpec): ServiceSpec => {
    const Ports = (endpoint?.Ports ?? []).map((port) =>
      chosen.includes(port.PublishedPort ?? 0) ? { ...port, PublishedPort: 0 } : port,
    );
    return { ...spec, EndpointSpec: { ...endpoint, Ports } };
  };
  const nodes = facts.nodes.map(({ id, swarmId = id }) => [id, swarmId]);
  const names = { ...facts.networks, ...Object.fromEntries(nodes) };
  return differencesOf(unchosen(member.swarm.spec), unchosen(member.skep.spec), to, names);
}

/**
 * For `Migration.skepDigest`: the digest of Skep's spec if it means the same as the Swarm's, and
 * that of its secrets and configs, which keep their names when they get other data.
 */
export function digestAtMove(facts: Facts, member: Member): string {
  const { spec } = member.skep;
  const isSame = specDifferences(facts, member, "skep").length === 0;
  return `${isSame ? specDigest(spec) : ""}:${filesDigest(spec)}`;
}

function filesDigest({ TaskTemplate }: ServiceSpec): string {
  const { Secrets = [], Configs = [] } = TaskTemplate?.ContainerSpec ?? {};
  const ids = [...Secrets.map((one) => one.SecretID), ...Configs.map((one) => one.ConfigID)];
  return specDigest({ Name: ids.sort().join() });
}

/** Names what the Swarm would run otherwise than Skep does. */
export function lossesOfBack(facts: Facts, member: Member): readonly string[] {
  const { swarm, skep, migration } = member;
  if (migration.stage === "held" || migration.stage === "prepared") return [];
  const digest = migrateMoveDigest(migration.skepDigest ?? "", filesDigest({}));
  const [ofSpec, ofFiles] = digest.split(":");
  const isAsMoved = specDigest(skep.spec) === ofSpec;
  const isUntouched = isAsMoved && specDigest(swarm.spec) === migration.swarmDigest;
  const fields = isUntouched ? [] : specDifferences(facts, member, "swarm");
  if (fields.length > 0) return fields;
  const hasSameFiles = isAsMoved || filesDigest(skep.spec) === ofFiles;
  return hasSameFiles ? otherImageOf(facts, member) : ["the data of its secrets or configs"];
}

/** Names the services that only Skep has, and that belong to the group by a stack or another tie. */
export function leftInSkep({ members, networks = {}, onlyInSkep = [] }: Facts): readonly string[] {
  const networksOf = ({ TaskTemplate, Networks = [] }: ServiceSpec): readonly string[] =>
    [...(TaskTemplate?.Networks ?? []), ...Networks]
      .map(({ Target = "" }) => networks[Target] ?? Target)
      .filter((Name) => !isPredefined({ Name }));
  const areTied = (a: { Spec: ServiceSpec }, b: { Spec: ServiceSpec }): boolean =>
    (stackOf(a) !== undefined && stackOf(a) === stackOf(b)) ||
    networksOf(a.Spec).some((name) => networksOf(b.Spec).includes(name)) ||
    shareDataOrRoutes(a, b);
  return onlyInSkep
    .filter((Spec) => members.some(({ skep }) => areTied({ Spec }, { Spec: skep.spec })))
    .map(({ Name = "" }) => Name)
    .sort();
}

function otherImageOf(facts: Facts, { swarm, skep }: Member): readonly string[] {
  const image = imageOf(swarm.spec);
  const other = containersWith(facts, SERVICE_ID_LABEL, skep.id)
    .filter(mayWrite)
    .find(({ node: { images = {} }, ImageID }) => {
      const [named, running] = [images[image], images[ImageID]];
      return named !== undefined && running !== undefined && named !== running;
    });
  return other ? [`on ${other.node.hostname}, ${image} is not the image that Skep runs`] : [];
}
