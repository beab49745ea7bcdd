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

export function recordsWith({ home = {}, down = "", moves = [], copies = [], backupMs }) {
  const last = { snapshot: "1a2b3c4d", series: "s", takenMs: backupMs, bytes: 1 };
  return {
    nodeOf(id) {
      const ready = node(id);
      return down.includes(id) ? { ...ready, status: { ...ready.status, state: "down" } } : ready;
    },
    homeOf: () => ({ ...HOME, ...home }),
    backupOf: () => (backupMs === undefined ? undefined : { id: "data", last }),
    movesOf: () => moves,
    recordedCopiesOf: () => copies,
  };
}
