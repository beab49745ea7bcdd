/** A project in /app on the manager m1, beside the manager m2 and the worker w1. */

import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { nodeFrom } from "../../../shared/domain/specs/api-node.ts";
import type { PathReport } from "../../../shared/domain/volumes/path-report.ts";
import type { Facts, PastTask, ProjectFile } from "./facts.ts";
import { planPaths } from "./plan-paths.ts";

const seen = (Kind, HasContent, IsShared = false): PathReport => ({
  Kind,
  HasContent,
  IsShared,
  Stamp: "",
});
const MISSING: PathReport = seen("missing", false);
export const FILLED: PathReport = seen("folder", true);
export const ON_NFS: PathReport = seen("folder", true, true);
export const FILE: PathReport = seen("file", true);
export const SOCKET: PathReport = seen("other", true);

export function nodes(drained = ""): Facts["nodes"] {
  return ["m1", "m2", "w1"].map((ID) => {
    const Role = ID === "w1" ? "worker" : "manager";
    const Spec = { Role, Availability: ID === drained ? "drain" : "active" } as const;
    const Description = { Hostname: `host-${ID}` };
    return nodeFrom({ ID, Version: { Index: 1 }, Spec, Status: { State: "ready" }, Description });
  });
}

/** As Compose's short syntax gives it. */
export function bind(text: string): Mount {
  return { ...plain(text), BindOptions: { CreateMountpoint: true } };
}

/** As `docker stack deploy` stores it. */
export function plain(text: string): Mount {
  const [Source, Target, option] = text.split(":");
  return { Type: "bind", Source, Target, ...(option === "ro" && { ReadOnly: true }) };
}

export function service(Mounts: readonly Mount[], spec: ServiceSpec = {}): ServiceSpec {
  const TaskTemplate = { ...spec.TaskTemplate, ContainerSpec: { Image: "app", Mounts } };
  return { Name: "shop_app", ...spec, TaskTemplate };
}

export function file(text: string, mode = 0o644): ProjectFile {
  return { data: new TextEncoder().encode(text), mode, uid: 1000, gid: 100 };
}

export function task(
  nodeId: string,
  source: string,
  outcome: PastTask["outcome"] = "well",
): PastTask {
  return { service: "shop_app", nodeId, sources: [source], outcome, isCurrent: true };
}

export type Given = Partial<Omit<Facts, "paths" | "files">> & {
  readonly paths?: Readonly<Record<string, PathReport>>;
  readonly files?: Readonly<Record<string, ProjectFile>>;
};

/** Describes the first service. Paths that the test does not name are missing. */
export function plan(Services: readonly ServiceSpec[], given: Given = {}) {
  const mounts = Services.flatMap((one) => one.TaskTemplate?.ContainerSpec?.Mounts ?? []);
  const kindOf = (source: string): PathReport =>
    given.paths?.[source] ?? (given.files?.[source] ? FILE : MISSING);
  const { spec, remarks } = planPaths({
    stack: "shop",
    folder: "/app",
    spec: { Networks: [], Secrets: [], Configs: [], Services },
    running: [],
    nodes: nodes(),
    ownNodeId: "m1",
    seesProject: true,
    folders: new Map(),
    bareFolders: new Set(),
    homes: [],
    tasks: [],
    ...given,
    paths: new Map(mounts.map(({ Source = "" }) => [Source, kindOf(Source)])),
    files: new Map(Object.entries(given.files ?? {})),
  });
  const [first = {}] = spec.Services;
  return {
    spec,
    remarks,
    container: first.TaskTemplate?.ContainerSpec,
    notes: JSON.parse(first.Labels?.["skep.paths"] ?? "{}"),
    said: remarks.map(({ verdict, message }) => `${verdict}: ${message}`).join("\n"),
  };
}
