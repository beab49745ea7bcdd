/** Applies `--cap-add` and `--cap-drop` by docker's rules. */
import type { ContainerSpec } from "../../shared/domain/spec.ts";

type Capabilities = Pick<ContainerSpec, "CapabilityAdd" | "CapabilityDrop">;

/** `RESET` empties the list that it is given for. */
const RESET = "RESET";

/** Spells `net_admin` as `CAP_NET_ADMIN`. */
export function capabilityName(text: string): string {
  const name = text.trim().toUpperCase();
  return name === "ALL" || name === RESET || name.startsWith("CAP_") ? name : `CAP_${name}`;
}

/** Adding a dropped capability only undoes the drop, and the reverse. An add wins over a drop. */
export function changedCapabilities(
  present: Capabilities,
  add: readonly string[],
  drop: readonly string[],
): Capabilities {
  const toAdd = new Set(add.map(capabilityName));
  const toDrop = new Set(drop.map(capabilityName));
  const added = new Set(toAdd.delete(RESET) ? [] : present.CapabilityAdd?.map(capabilityName));
  const dropped = new Set(toDrop.delete(RESET) ? [] : present.CapabilityDrop?.map(capabilityName));
  for (const name of toDrop) if (!toAdd.has(name) && !added.delete(name)) dropped.add(name);
  for (const name of toAdd) if (!dropped.delete(name)) added.add(name);
  return { CapabilityAdd: listOf(added), CapabilityDrop: listOf(dropped) };
}

function listOf(names: ReadonlySet<string>): readonly string[] {
  return names.has("ALL") ? ["ALL"] : [...names].sort();
}
