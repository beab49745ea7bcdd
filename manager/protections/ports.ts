/** Keeps a port on its addresses, or guards it against losing them. */

import { doubtFor, type Guard } from "../../shared/domain/api/guard.ts";
import { isInStack, OFF } from "../../shared/domain/labels/service-labels.ts";
import {
  inheritedPorts,
  type LimitedPorts,
  type OpenPorts,
  replacedPorts,
  unstatedPorts,
  withLimitedPorts,
} from "../../shared/domain/network/limited-ports.ts";
import { BIND_LABEL, entryOf, formatBindings } from "../../shared/domain/network/port-bindings.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { turnsOff } from "../../shared/domain/specs/protections.ts";
import { claimedPorts, type Earlier } from "./earlier.ts";
import type { Protected } from "./protect.ts";

export const MAX_NAMED_PORTS = 3;

export function protectPorts(
  earlier: Earlier,
  given: ServiceSpec,
  before: ServiceSpec,
  guard: Guard | undefined,
): Protected {
  const unchanged = { spec: given, doubts: [], notes: [] };
  if (turnsOff(given, BIND_LABEL)) return unchanged;
  // `docker stack deploy` drops the addresses that its file has.
  const dropsAddresses = guard === undefined && isInStack(given);
  const inherited = new Map([
    ...claimedPorts(earlier, given, before),
    ...inheritedPorts(given, before),
  ]);
  const lost = unstatedPorts(given, before, inherited);
  if (!dropsAddresses) return { ...unchanged, doubts: openedDoubts(given, lost, guard) };
  const spec = withLimitedPorts(given, before, lost);
  // Nothing tells a port whose two numbers have changed from a new one.
  const unsure = unstatedPorts(
    spec,
    before,
    new Map([...replacedPorts(given, before), ...inherited]),
  );
  const notes = named(lost).map(
    ([mapping, addresses]) =>
      `${spec.Name} keeps its port ${mapping} on ${addresses.join(" and ")}. ${openingText(mapping)}`,
  );
  return { spec, doubts: openedDoubts(spec, unsure, guard), notes };
}

const named = (ports: LimitedPorts): readonly (readonly [string, readonly string[]])[] =>
  [...ports].slice(0, MAX_NAMED_PORTS);

function openingText(mapping: string): string {
  const one = `${BIND_LABEL.name}=${entryOf("0.0.0.0", mapping)}`;
  return `To open it on purpose, set the label ${one}, or ${BIND_LABEL.name}=${OFF} for all ports`;
}

function openedDoubts(
  spec: ServiceSpec,
  ports: LimitedPorts,
  guard: Guard | undefined,
): readonly string[] {
  const doubts = named(ports).map(([mapping, addresses]) => {
    const kept = addresses.map((address) => entryOf(address, mapping)).join(",");
    const harm = `the port ${mapping} of ${spec.Name} would no longer answer only on ${addresses.join(" and ")}`;
    return doubtFor(guard, harm, {
      skep: `To keep that, publish it as ${kept}. To open it on purpose, publish it as ${entryOf("0.0.0.0", mapping)}`,
      docker: `To keep that, give the service the label ${BIND_LABEL.name}=${kept}. ${openingText(mapping)}`,
    });
  });
  return [...doubts, ...furtherPortDoubts(spec, [...ports])];
}

/** Names the ports that get no doubt of their own, because one yes opens them too. */
export function furtherPortDoubts({ Name }: ServiceSpec, ports: OpenPorts): readonly string[] {
  const entries = formatBindings(new Map(ports.slice(MAX_NAMED_PORTS)));
  if (entries === "") return [];
  return [`further ports of ${Name} would open too, because they lack these addresses: ${entries}`];
}
