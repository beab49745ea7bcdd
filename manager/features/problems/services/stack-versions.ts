/** Finds the version of a stack that brought a service's spec, and the last one that worked. */

import type { SpecRevision, StackVersion } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { withReplicasOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { rollbackOf } from "../../../orchestrator/next-spec.ts";
import { nameOf, stackOf } from "../../stacks/members.ts";
import { versionBefore } from "../../stacks/rollback-target.ts";
import { isDeployed, runsAsIn, type StackHistory, specIn } from "../../stacks/versions.ts";
import type { EvidenceScene } from "./trouble.ts";

export type StackScene = Pick<EvidenceScene, "tx" | "historyOf">;

/** A deploy writes its version and its services' revisions at one time. */
const SAME_WRITE_MS = 1_000;

export interface StackOrigin {
  readonly stack: string;
  /** The deploy since which the stack has had that spec. */
  readonly first: StackVersion;
  /** The deploy that wrote this very revision. A restart or a scaling has none. */
  readonly writer: StackVersion | undefined;
  /** The last version without that spec that has come up. */
  readonly lastGood: StackVersion | undefined;
  /** True if all services are back at that version. */
  readonly isBack: boolean;
}

/** Returns undefined for a service without a stack, and for a change made outside its stack. */
export function stackOriginOf(scene: StackScene, revision: SpecRevision): StackOrigin | undefined {
  const stack = stackOf(revision);
  if (stack === undefined) return undefined;
  const history = scene.historyOf(stack);
  const has = (version: StackVersion | undefined): boolean => hasSpec(version, revision.spec);
  const deploys = deploysOf(history, revision);
  const isRestored = rollbackOf(revision) === "automatic";
  const end = isRestored ? deploys.findLastIndex(has) : deploys.length - 1;
  const alike = deploys.slice(
    deploys.slice(0, end + 1).findLastIndex((one) => !has(one)) + 1,
    end + 1,
  );
  const [first] = alike;
  if (first === undefined) return undefined;
  const { createdMs } = revision.meta;
  let lastGood = versionBefore(history);
  // Later deploys may have changed only other services.
  while (lastGood !== undefined && (has(lastGood) || lastGood.version > first.version))
    lastGood = earlierThan(history, lastGood);
  const running = history.versions.at(-1)?.services ?? [];
  return {
    stack,
    first,
    writer: alike.find(({ sinceMs }) => Math.abs(sinceMs - createdMs) < SAME_WRITE_MS),
    lastGood,
    isBack:
      running.length === lastGood?.services.length &&
      running.every(({ spec }) => hasSpec(lastGood, spec)),
  };
}

/**
 * `docker stack deploy` stores no version, so its deploy is one of those that the history derives.
 * Other commands name their cause, or send back a spec in which the API has filled in `Runtime`.
 */
function deploysOf(history: StackHistory, { spec, cause }: SpecRevision): readonly StackVersion[] {
  const { versions, stored } = history;
  const deploys = versions.slice(0, stored).filter(isDeployed);
  const isFromFile = spec.TaskTemplate?.Runtime === undefined && (cause ?? "restart") === "restart";
  if (!isFromFile || hasSpec(deploys.at(-1), spec)) return deploys;
  return [...deploys, ...versions.slice(stored)];
}

function hasSpec(version: StackVersion | undefined, spec: ServiceSpec): boolean {
  const then = specIn(version, nameOf({ spec }));
  return then !== undefined && runsAsIn(version, withReplicasOf(then, spec));
}

function earlierThan({ versions }: StackHistory, later: StackVersion): StackVersion | undefined {
  return versions.findLast(({ version }) => version <= (later.goesBackTo ?? later.version - 1));
}
