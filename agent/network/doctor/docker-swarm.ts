/** Tells what this node shares with a Docker Swarm that its engine is in. */

import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import {
  type BesideSwarm,
  type DataPath,
  findOverlaps,
  flagsOf,
  listOf,
} from "../../../shared/domain/network/beside-swarm.ts";
import { ok, warning } from "./finding.ts";

export interface SwarmFacts {
  readonly node: BesideSwarm;
  /** A worker knows no pool, so the subnets of its networks stand for it. */
  readonly dataPath: DataPath;
}

export function swarmFinding(facts: SwarmFacts | string): Finding {
  const subject = "Docker Swarm";
  if (typeof facts === "string")
    return warning(subject, `cannot ask the engine whether it is in one: ${facts}`);
  const overlaps = findOverlaps(facts.node, facts.dataPath);
  if (overlaps.length === 0) {
    return ok(
      subject,
      "this node's engine is in one, which has none of this node's ports and subnets",
    );
  }
  const [skepd, own] = [flagsOf(overlaps, "skepd"), flagsOf(overlaps, "node")];
  const remedies = [
    flagsOf(overlaps, "cluster") !== "" &&
      "create that Swarm with another --data-path-port and --default-addr-pool",
    skepd !== "" && `restart skepd with ${skepd}`,
    own !== "" && `run \`skep reconnect ${own}\``,
  ].filter((remedy) => remedy !== false);
  return warning(
    subject,
    `this node's engine is in one, and both use ${listOf(overlaps)}. Take the engine out of it ` +
      `(\`docker swarm leave\` at the engine's own socket), or ${remedies.join(", and ")}`,
  );
}
