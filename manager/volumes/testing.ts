/** The volume `data` has its home on the node b, and a copy on a. */
import { node } from "../../test/lib/objects.ts";

const meta = { versionIndex: 1, createdMs: 0, updatedMs: 0 };

export const HOME = {
  id: "data",
  meta,
  nodeId: "b",
  hostname: "host-b",
  engine: "",
  used: true,
  identity: "task:1",
  series: "s",
};

export function copy(fields) {
  return {
    id: "c1",
    meta,
    volume: "data",
    name: fields.role === "other" ? "data" : "data.old.m-0",
    role: "old",
    nodeId: "a",
    hostname: `host-${fields.nodeId ?? "a"}`,
    identity: "",
    size: { bytes: 1_024, files: 1, lastWriteMs: 400 },
    ...fields,
  };
}

/** `others` are further homes by their names, and `hostnames` replace those of some nodes. */
export function recordsWith(state) {
  const { home = {}, others = {}, moves = [], copies = [], backupMs, listed } = state;
  const { down = "", drained = "", hostnames = {} } = state;
  const last = { snapshot: "1a2b3c4d", series: "s", takenMs: backupMs, bytes: 1 };
  const TaskTemplate = { Placement: { Constraints: state.constraints } };
  const service = { id: "s", spec: { Name: "db", Labels: state.labels, TaskTemplate } };
  const nodeOf = (id) => {
    const { status, spec, description, ...ready } = node(id);
    return {
      ...ready,
      status: down.includes(id) ? { ...status, state: "down" } : status,
      ...(down.includes(id) && { downSinceMs: state.downSinceMs ?? 0 }),
      spec: drained.includes(id) ? { ...spec, Availability: "drain" } : spec,
      description: { ...description, hostname: hostnames[id] ?? description.hostname },
    };
  };
  return {
    nodeOf,
    nodes: () => ["a", "b", "c"].map(nodeOf),
    homeOf: (id) => ({ ...HOME, id, ...(others[id] ?? home) }),
    backupOf: (id) => (backupMs === undefined || id !== "data" ? undefined : { id, last, listed }),
    allBackups: () => [],
    movesOf: () => moves,
    servicesOf: () => [service],
    isReplicated: () => state.isReplicated ?? false,
    waits: () => state.waits ?? true,
    recordedCopiesOf: (name) => copies.filter(({ volume }) => volume === name),
  };
}
