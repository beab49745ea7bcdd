/** Finds members and services of this node's networks by name and by address. */
import { parseIpAddress } from "../../shared/util/ip.ts";
import {
  Index,
  type NetworkMember,
  NetworkModel,
  type NetworkService,
  type NetworkUpdate,
} from "../network/model.ts";

export class NameIndex {
  readonly model: NetworkModel = new NetworkModel();
  readonly #membersAt = new Index<NetworkMember>(({ addresses }) => addresses);
  readonly #membersNamed = new Index<NetworkMember>((member) =>
    [member.taskName, member.hostname, member.containerId, ...member.aliases]
      .filter((name) => name !== "")
      .map((name) => keyOf(member.networkId, name)),
  );
  readonly #servicesAt = new Index<NetworkService>(({ virtualIps }) =>
    virtualIps.map(({ addr }) => addr),
  );
  readonly #servicesNamed = new Index<NetworkService>(({ name, networkIds, aliases }) =>
    networkIds.flatMap((networkId) => {
      const further = aliases.filter((one) => one.networkId === networkId);
      return [name, ...further.flatMap(({ names }) => names)].map((one) => keyOf(networkId, one));
    }),
  );
  readonly #servicesHosted = new Index<NetworkService>(({ hostname, virtualIps }) =>
    hostname === undefined ? [] : virtualIps.map(({ networkId }) => keyOf(networkId, hostname)),
  );

  apply(update: NetworkUpdate): void {
    const { members, services } = this.model.apply(update);
    this.#membersAt.note(members);
    this.#membersNamed.note(members);
    this.#servicesAt.note(services);
    this.#servicesNamed.note(services);
    this.#servicesHosted.note(services);
  }

  /** Returns a list, because two networks may use the same address. */
  membersAt(address: string): readonly NetworkMember[] {
    return sorted(this.#membersAt.get(plainAddress(address)));
  }

  membersNamed(networkId: string, name: string): readonly NetworkMember[] {
    return sorted(this.#membersNamed.get(keyOf(networkId, name)));
  }

  servicesAt(virtualIp: string): readonly NetworkService[] {
    return sorted(this.#servicesAt.get(plainAddress(virtualIp)));
  }

  servicesNamed(networkId: string, name: string): readonly NetworkService[] {
    return sorted(this.#servicesNamed.get(keyOf(networkId, name)));
  }

  servicesWithHostname(networkId: string, name: string): readonly NetworkService[] {
    return sorted(this.#servicesHosted.get(keyOf(networkId, name)));
  }
}

function keyOf(networkId: string, name: string): string {
  return `${networkId} ${plainName(name)}`;
}

/** Sorts rows by id, so that answers do not depend on the order in which the rows arrived. */
export function sorted<T extends { readonly id: string }>(rows: Iterable<T>): readonly T[] {
  return [...rows].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Returns the same text for all spellings of an address. */
export function plainAddress(address: string): string {
  return parseIpAddress(address) ?? address;
}

/** Returns the name in lower case and without a trailing dot. */
export function plainName(name: string): string {
  const lower = name.toLowerCase();
  return lower.endsWith(".") ? lower.slice(0, -1) : lower;
}
