/**
 * Remembers the folder and the files that a stack was deployed from, so that a client can tell a
 * forgotten stack name or a renamed folder. The deploy's `StackCommand` has them.
 */

import type { Namesake, ProjectSource, StackResult } from "../../../shared/domain/api/stack.ts";
import type { StackCommand } from "../../../shared/domain/objects.ts";
import { writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";
import { hasMembers, nameOf, stackOf } from "./members.ts";
import { deployerOf } from "./origin.ts";
import type { Deploy } from "./parse-deploy.ts";

const MAX_NAMESAKES = 100;

/** Returns what a `Check` tells of earlier deploys. A stack counts while it has members or data. */
export function earlierDeploys(
  tx: ReadTx,
  stack: string,
  { documents }: Deploy,
): Pick<StackResult, "Repository" | "LastSource" | "Namesakes"> {
  const services = documents.service.map(({ Name = "" }) => Name);
  const Repository = deployerOf(tx, stack);
  const isInUse = tx.by("mountRecord", "stack", stack).length > 0 || hasMembers(tx, stack);
  return isInUse
    ? { Repository, LastSource: lastSourceOf(tx, stack, services) }
    : { Repository, Namesakes: namesakesOf(tx, stack, services) };
}

/**
 * Several projects may share a stack, so only a deploy of one of these services counts.
 * @param services their names
 */
function lastSourceOf(
  tx: ReadTx,
  stack: string,
  services: readonly string[],
): ProjectSource | undefined {
  const keys = new Set(services.map((name) => `service ${nameKey(name)}`));
  const counts = ({ source, objects }: StackCommand): boolean =>
    source !== undefined && objects.some((key) => keys.has(key));
  const [last] = tx
    .by("stackCommand", "stack", stack)
    .filter(counts)
    .sort((a, b) => b.beganIndex - a.beganIndex || b.beganCount - a.beganCount);
  return last?.source;
}

/** For a new stack: lists the other stacks in which one of these services has data. */
function namesakesOf(tx: ReadTx, stack: string, services: readonly string[]): readonly Namesake[] {
  // A team learns nothing of other stacks.
  if (tx.get("ownedStack", stack) !== undefined) return [];
  const names = new Set(services);
  const writers = [
    ...tx.all("mountRecord"),
    ...[...tx.all("service")]
      .filter((service) => writtenBy(service).length > 0)
      .map((one) => ({ stack: stackOf(one) ?? "", service: nameOf(one), files: one.files })),
  ].filter((one) => one.stack !== "" && names.has(stack + one.service.slice(one.stack.length)));
  const byStack = new Map(writers.map((one) => [one.stack, one]));
  return [...byStack.values()].slice(0, MAX_NAMESAKES).map((one) => ({
    Stack: one.stack,
    Service: one.service,
    Repository: deployerOf(tx, one.stack),
    Source: lastSourceOf(tx, one.stack, [one.service]),
    Files: ("files" in one && one.files) || [],
  }));
}
