/**
 * Tracks a node's free generic resources (GPUs, licences). A kind is either a number (discrete) or
 * a set of names; a task asks for a number, and learns which names it got.
 */
import type { GenericResource } from "../../shared/domain/objects.ts";

interface KindStock {
  count: number;
  /** Sorted, so that equal claims get equal names. */
  readonly names: string[];
}

export type GenericStock = Map<string, KindStock>;

function stockOf(stock: GenericStock, kind: string): KindStock {
  return stock.getOrInsertComputed(kind, () => ({ count: 0, names: [] }));
}

export function release(stock: GenericStock, resources: readonly GenericResource[]): void {
  for (const { kind, value, count } of resources) {
    const held = stockOf(stock, kind);
    if (value === undefined) held.count += count;
    else if (!held.names.includes(value)) {
      held.names.push(value);
      held.names.sort();
    }
  }
}

/** For tasks that already have these. */
export function withdraw(stock: GenericStock, resources: readonly GenericResource[]): void {
  for (const { kind, value, count } of resources) {
    const held = stockOf(stock, kind);
    if (value === undefined) {
      held.count -= count;
      continue;
    }
    const at = held.names.indexOf(value);
    if (at >= 0) held.names.splice(at, 1);
  }
}

/** A count is met beside the names that the task asks for. */
function namesFor(
  stock: GenericStock | undefined,
  { kind }: GenericResource,
  needs: readonly GenericResource[],
): readonly string[] {
  const names = stock?.get(kind)?.names ?? [];
  if (needs.length === 1) return names;
  return names.filter((name) => !needs.some((one) => one.kind === kind && one.value === name));
}

export function hasEnough(
  stock: GenericStock | undefined,
  needs: readonly GenericResource[],
): boolean {
  return needs.every((need) => {
    const held = stock?.get(need.kind);
    if (held === undefined) return false;
    if (need.value !== undefined) return held.names.includes(need.value);
    return (namesFor(stock, need, needs).length || held.count) >= need.count;
  });
}

/** Takes nothing. Call `hasEnough` first. */
export function choose(
  stock: GenericStock | undefined,
  needs: readonly GenericResource[],
): readonly GenericResource[] {
  return needs.flatMap((need): GenericResource[] => {
    if (need.value !== undefined) return [{ kind: need.kind, value: need.value, count: 1 }];
    const names = namesFor(stock, need, needs);
    if (names.length === 0) return [{ kind: need.kind, count: need.count }];
    return names.slice(0, need.count).map((value) => ({ kind: need.kind, value, count: 1 }));
  });
}
