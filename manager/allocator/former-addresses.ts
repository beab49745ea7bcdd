/**
 * Remembers the virtual addresses of removed services. A service that comes back under its name, as
 * after `skep down` and `skep up`, gets them again: nginx resolves a name only when it starts.
 *
 * Nothing stores them. Each manager notes them as it applies the log, so they outlast an election.
 */

import type { Service } from "../../shared/domain/objects.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { nameKey } from "../store/schema.ts";
import type { Store, Subscription } from "../store/types.ts";

type VirtualIps = NonNullable<Service["endpoint"]>["virtualIps"];

const MAX_SERVICES = 10_000;

export class FormerAddresses {
  /** By the service's name. The one that was removed last is last. */
  readonly #byName = new Map<string, VirtualIps>();

  follow(store: Pick<Store, "watch">): Subscription {
    const { subscription } = store.watch(
      () => undefined,
      ({ changes }) => {
        for (const change of changes) {
          if (change.table === "service" && change.kind === "remove") this.note(change.before);
        }
      },
    );
    return subscription;
  }

  note({ spec, endpoint }: Service): void {
    if (endpoint === undefined || endpoint.virtualIps.length === 0) return;
    this.#byName.delete(nameKey(spec.Name));
    this.#byName.set(nameKey(spec.Name), endpoint.virtualIps);
    const [oldest = ""] = this.#byName.keys();
    if (this.#byName.size > MAX_SERVICES) this.#byName.delete(oldest);
  }

  get all(): VirtualIps {
    return [...this.#byName.values()].flat();
  }

  /** Returns an address (CIDR) of each family, or none. */
  of({ spec }: Service, id: NetworkId): readonly string[] {
    const virtualIps = this.#byName.get(nameKey(spec.Name)) ?? [];
    return virtualIps.filter(({ networkId }) => networkId === id).map(({ addr }) => addr);
  }
}
