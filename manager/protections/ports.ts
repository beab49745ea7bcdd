/** Keeps a port on its addresses, or guards it against losing them. */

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
import type { Harm } from "../../shared/node/judge.ts";
import { type ChangeRule, type ClientChange, eachService, WRITTEN_SPECS } from "../judge/change.ts";
import { claimedPorts, type Earlier, earlierOf } from "./earlier.ts";

export const MAX_NAMED_PORTS = 3;

export type PortHarm = Omit<Harm, "name">;
type Sender = Pick<ClientChange, "client" | "intent">;

export const PORT_ADDRESS: ChangeRule = {
  id: "port-address",
  verdict: "asks",
  protects: "a port that answers only on some addresses",
  finds: "publish it on all addresses",
  instead: "write the port with its address, or with `0.0.0.0`",
  clients: "`docker stack deploy` drops the addresses of its file, so there the port keeps them",
  check: eachService([...WRITTEN_SPECS, "import"], ({ asked, stored }, change) => {
    const before = stored?.spec ?? {};
    // Nothing tells a port whose two numbers have changed from a new one.
    const unsure = dropsAddresses(asked, change) ? replacedPorts(asked, before) : [];
    return openings(asked, lostPorts(earlierOf(change), asked, before, unsure));
  }),
};

/** A Swarm's specs lack the ports' addresses, as those of `docker stack deploy` do. */
export function dropsAddresses(spec: ServiceSpec, { client, intent }: Sender): boolean {
  return (client === "docker" || intent === "import") && isInStack(spec);
}

function lostPorts(
  earlier: Earlier,
  spec: ServiceSpec,
  before: ServiceSpec,
  more: LimitedPorts | never[] = [],
): LimitedPorts {
  if (turnsOff(spec, BIND_LABEL)) return new Map();
  const had = [...more, ...claimedPorts(earlier, spec, before), ...inheritedPorts(spec, before)];
  return unstatedPorts(spec, before, new Map(had));
}

/** Gives ports the addresses that their client can't send. */
export function keepAddresses(
  earlier: Earlier,
  given: ServiceSpec,
  before: ServiceSpec,
  sender: Sender,
): { readonly spec: ServiceSpec; readonly notes: readonly PortHarm[] } {
  if (!dropsAddresses(given, sender) || turnsOff(given, BIND_LABEL))
    return { spec: given, notes: [] };
  const lost = lostPorts(earlier, given, before);
  const notes = named(lost).map(([mapping, addresses]) => ({
    text: `${given.Name} keeps its port ${mapping} on ${addresses.join(" and ")}`,
    ahead: openingText(mapping),
  }));
  return { spec: withLimitedPorts(given, before, lost), notes };
}

const named = (ports: LimitedPorts): readonly (readonly [string, readonly string[]])[] =>
  [...ports].slice(0, MAX_NAMED_PORTS);

function openingText(mapping: string): string {
  const one = `${BIND_LABEL.name}=${entryOf("0.0.0.0", mapping)}`;
  return `To open it on purpose, set the label ${one}, or ${BIND_LABEL.name}=${OFF} for all ports`;
}

function openings(spec: ServiceSpec, ports: LimitedPorts): readonly PortHarm[] {
  const harms = named(ports).map(([mapping, addresses]) => {
    const kept = addresses.map((address) => entryOf(address, mapping)).join(",");
    const text = `the port ${mapping} of ${spec.Name} would no longer answer only on ${addresses.join(" and ")}`;
    const ahead = {
      skep: `To keep that, publish it as ${kept}. To open it on purpose, publish it as ${entryOf("0.0.0.0", mapping)}`,
      docker: `To keep that, give the service the label ${BIND_LABEL.name}=${kept}. ${openingText(mapping)}`,
    };
    return { text, ahead };
  });
  return [...harms, ...furtherPorts(spec, [...ports])];
}

/** Names the ports of a long range in one finding. */
export function furtherPorts({ Name }: ServiceSpec, ports: OpenPorts): readonly PortHarm[] {
  const entries = formatBindings(new Map(ports.slice(MAX_NAMED_PORTS)));
  if (entries === "") return [];
  const text = `further ports of ${Name} would open too, because they lack these addresses: ${entries}`;
  return [{ text, ahead: "Give each its address in the same way" }];
}
