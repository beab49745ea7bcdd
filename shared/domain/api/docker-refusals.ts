/** Finds the reason of a refusal of Docker's Swarm or of an engine, which send only words. */
import { type ErrorReason, parseReason, type ReasonKind } from "../../util/error-reason.ts";

const OBJECT = "(?<object>service|task|node|secret|config|network|volume)";

/** The first match counts. A group has the name of the reason's value. */
const TEXTS: readonly (readonly [RegExp, ReasonKind])[] = [
  [/^(?:page )?not found$/, "no-route"],
  [new RegExp(`(?:^|: )${OBJECT} (?<name>.+) not found$`), "not-found"],
  [new RegExp(`(?:^|: )${OBJECT} not found: (?<name>.+)$`), "not-found"],
  [/(?<object>service|^secret|^config) (?<name>\S+) already exists$/, "exists"],
  [/ is ambiguous \(\d+ matches found/, "ambiguous"],
  [/^(?<object>secret|config) '(?<name>\S+)' is in use by the following/, "in-use"],
  [/in use by task (?<task>\w+)$/, "held-by-task"],
  [/^port '\d+' is already in use by service '(?<service>\S+)'/, "port-taken"],
  [/^service \S+ does not have a previous spec$/, "no-previous-spec"],
  [/^node (?<node>\S+) is not down and can't be removed$/, "node-not-down"],
  [/^node (?<node>\S+) is a cluster manager and is a member/, "node-is-manager"],
  [/update out of sequence/, "out-of-sequence"],
  [/^No such container/, "no-container"],
  [/removal of container \S+ is already in progress/, "removal-under-way"],
  [/^the swarm does not have a leader|lost leader/i, "no-leader"],
  [/deadline exceeded/i, "deadline"],
  [/^This node is not a swarm manager\. Worker nodes can't be used/, "is-worker"],
  [/^This node is not a swarm manager\. Use "docker swarm init"/, "no-swarm"],
  [/^This node is not a swarm manager\./, "not-manager"],
  [/^This node is not part of a swarm/, "not-in-swarm"],
  [/^This node is already part of a swarm/, "already-in-swarm"],
  [/^Swarm is encrypted and locked\.|^You are attempting to leave the swarm/, "leave-needs-force"],
  [/^Timeout was reached before node joined/, "join-timeout"],
  [/^invalid join token/, "bad-join-token"],
  [/^swarm is not locked$/, "not-locked"],
  [/invalid key provided$/, "wrong-unlock-key"],
];

/** A refusal or a warning may begin with its field, like `Mounts[0].Source: ` or `Labels["skep.cron"]: `. */
const FIELD = /^((?:[A-Z]\w*|filters|tail)(?:\.\w+|\[[^\]]*\])*): /;

/** @param message without the prefix `rpc error: …` */
export function reasonInText(message: string): ErrorReason | undefined {
  const field = FIELD.exec(message)?.[1];
  for (const [pattern, kind] of TEXTS) {
    const match = pattern.exec(message);
    if (match !== null) return parseReason({ kind, field, ...match.groups });
  }
  return field === undefined ? undefined : { kind: "bad-field", field };
}
