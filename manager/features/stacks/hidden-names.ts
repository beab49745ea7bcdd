/**
 * Finds the names that a stack's own services take from another stack's. A task resolves the names
 * of its own stack first, so an application with a `db` never reaches the `db` of a network it joins.
 */

import type { Service } from "../../../shared/domain/objects.ts";
import { networksOf } from "../../../shared/domain/specs/spec-parts.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";
import { membersOf, nameOf, stackOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";

/** In the tasks of `asker`, `name` means `own` instead of `hidden`. The three are services. */
interface HiddenName {
  readonly asker: string;
  readonly name: string;
  readonly own: string;
  readonly hidden: string;
  readonly network: string;
}

function aliasesOn({ spec }: Service, networks: readonly string[]): readonly string[] {
  return [...(spec.TaskTemplate?.Networks ?? []), ...(spec.Networks ?? [])]
    .filter(({ Target = "" }) => networks.includes(Target))
    .flatMap(({ Aliases = [] }) => Aliases.map(nameKey));
}

/**
 * Returns the services of the stack that has made the network. Other guests don't count, because the
 * sites on a proxy's network often have the same names, and never call each other.
 */
function hostsOf(tx: ReadTx, networkId: string, guest: string) {
  const network = tx.get("network", networkId as NetworkId);
  const stack = network && stackOf(network);
  if (network === undefined || stack === undefined || stack === guest) return [];
  return tx
    .by("service", "network", networkId)
    .filter((service) => stackOf(service) === stack && !tx.hides("service", nameOf(service)))
    .flatMap((service) =>
      aliasesOn(service, [networkId]).map((name) => ({
        name,
        hidden: nameOf(service),
        network: nameOf(network),
      })),
    );
}

export function hiddenNames(tx: ReadTx, stack: string): readonly HiddenName[] {
  const members = membersOf(tx, "service", stack);
  return members.flatMap((asker) => {
    const networks = networksOf(asker.spec);
    return networks
      .flatMap((networkId) => hostsOf(tx, networkId, stack))
      .flatMap((host) => {
        const own = members.find((member) => aliasesOn(member, networks).includes(host.name));
        return own === undefined ? [] : [{ ...host, asker: nameOf(asker), own: nameOf(own) }];
      });
  });
}

/** Warns only of what this deploy begins to hide, because a stack may want both services. */
export function warnOfHiddenNames(
  { tx, stack, outcome }: StackWrite,
  before: readonly HiddenName[],
): void {
  const keyOf = ({ name, own, hidden }: HiddenName): string => `${name} ${own} ${hidden}`;
  const known = new Set(before.map(keyOf));
  // A service that asks for its own name is the least likely to mean the other one.
  const isOwn = ({ asker, own }: HiddenName): number => Number(asker === own);
  for (const one of hiddenNames(tx, stack).toSorted((a, b) => isOwn(a) - isOwn(b))) {
    if (known.has(keyOf(one))) continue;
    known.add(keyOf(one));
    const { asker, name, own, hidden, network } = one;
    const means = `the name ${name} means ${own}, and hides the ${name} of the network ${network}`;
    outcome.warn("service", asker, [`${means}. To reach that one, connect to ${hidden}`]);
  }
}
