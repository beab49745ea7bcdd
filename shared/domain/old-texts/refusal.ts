/**
 * Finds the reason of a refusal that has none: one of Skep 0.4.0, of Docker's Swarm or of an engine.
 * These patterns are copies of released texts, and do not follow a change of today's.
 */
import { type ErrorReason, parseReason, type ReasonKind } from "../../util/error-reason.ts";

const OBJECT = "(?<object>service|stack|task|node|secret|config|network|volume|token)";
const GUARD = "nothing was changed, because of what would follow:";

/** The first match counts. A group has the name of the reason's value. */
const TEXTS: readonly (readonly [RegExp, ReasonKind])[] = [
  [/^(?:page )?not found$/, "no-route"],
  [/^\/\S+ is not known here$|^action: [\w-]+: expected one of /, "unknown-call"],
  [new RegExp(`(?:^|: )${OBJECT} (?<name>.+) not found$`), "not-found"],
  [new RegExp(`(?:^|: )${OBJECT} not found: (?<name>.+)$`), "not-found"],
  [/(?<object>service|^secret|^config|^token) (?<name>\S+) already exists$/, "exists"],
  [/ is ambiguous \(\d+ matches found/, "ambiguous"],
  [/^(?<object>secret|config) '(?<name>\S+)' is in use by the following/, "in-use"],
  [/^(?<object>volume) (?<name>\S+) is in use by service/, "in-use"],
  [/a container mounts (?<object>volume) (?<name>\S+)\. /, "in-use"],
  [/in use by task (?<task>\w+)$/, "held-by-task"],
  [/^port '\d+' is already in use by service '(?<service>\S+)'/, "port-taken"],
  [/^service \S+ does not have a previous spec$/, "no-previous-spec"],
  [/^(?<service>\S+) is not updated: /, "no-update"],
  [/^service \S+ has no schedule$/, "no-schedule"],
  [/^node (?<node>\S+) is not down and can't be removed$/, "node-not-down"],
  [/^node (?<node>\S+) is a cluster manager and is a member/, "node-is-manager"],
  [/update out of sequence/, "out-of-sequence"],
  [/^a write of \d+ bytes/, "too-large"],
  [/^No such container/, "no-container"],
  [/no container engine on this node|drives no container engine/, "no-engine"],
  [/removal of container \S+ is already in progress/, "removal-under-way"],
  [/^no quorum of managers answered|^the swarm does not have a leader|lost leader/i, "no-leader"],
  [/^this manager does not (?:lead$|lead,|reach a leader)/, "no-leader"],
  [/^this manager (?:is not the leader|no longer leads)/, "no-leader"],
  [/^(?:this|the) manager is (?:starting|stopping|not running)$/, "not-running"],
  [/^skepd is stopping$/, "not-running"],
  [/is not connected to the leader$/, "node-not-connected"],
  [/deadline exceeded/i, "deadline"],
  [/may still take effect/, "may-take-effect"],
  [/outcome unknown$/, "outcome-unknown"],
  [/this raft member was removed from the cluster/, "member-removed"],
  [/^This node is not a swarm manager\. Worker nodes can't be used/, "is-worker"],
  [/^This node is not a swarm manager\. Use "docker swarm init"/, "no-swarm"],
  [/^This node is not a swarm manager\./, "not-manager"],
  [/^This node is not part of a swarm/, "not-in-swarm"],
  [/^This node is already part of a swarm/, "already-in-swarm"],
  [/^Swarm is encrypted and locked\.|^You are attempting to leave the swarm/, "leave-needs-force"],
  [/apart:\n- repeat this command with: --listen-addr (?<address>\S+)$/, "swarm-has-port"],
  [/^Timeout was reached before node joined/, "join-timeout"],
  [/^invalid join token/, "bad-join-token"],
  [/^swarm is not locked$/, "not-locked"],
  [/invalid key provided$/, "wrong-unlock-key"],
];

/** Like `Mounts[0].Source: ` or `Labels["skep.cron"]: `. */
const FIELD = /^((?:[A-Z]\w*|filters|tail)(?:\.\w+|\[[^\]]*\])*): /;

/** Swarm names the object in these, and the field in the words after it. */
const PARTS: readonly (readonly [RegExp, part: string])[] = [
  [/^ContainerSpec: .*(?:repository\/tag|image reference)/, "Image"],
  [/^TaskTemplate: expanding (ContainerSpec\.(?:Hostname|Env))/, "$1"],
  [/^(?:Limits|Reservations): invalid memory/, "MemoryBytes"],
  [/^(?:Limits|Reservations): invalid cpu/, "NanoCPUs"],
  [/^ContainerSpec: (Interval|Timeout|StartPeriod|StartInterval) in/, "Healthcheck.$1"],
];

/** @param message without the prefix `rpc error: …` */
export function reasonInText(message: string): ErrorReason | undefined {
  const [first, ...doubts] = message.split("\n  ");
  if (first === GUARD) return { kind: "guarded", doubts };
  const field = FIELD.exec(message)?.[1];
  for (const [pattern, kind] of TEXTS) {
    const match = pattern.exec(message);
    if (match !== null) return parseReason({ kind, field, ...match.groups });
  }
  if (field === undefined) return undefined;
  const [pattern, part = ""] = PARTS.find(([words]) => words.test(message)) ?? [];
  const named = pattern?.exec(message)?.[1] ?? "";
  return { kind: "bad-field", field, ...(pattern && { part: part.replace("$1", named) }) };
}
