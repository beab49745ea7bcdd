/** Knows the services whose volumes follow them. Without any, each question costs one comparison. */
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { tally } from "../../shared/util/tally.ts";
import { hasFollowingVolumes, homedVolumesOf } from "./policy.ts";

export class Followers {
  /** The names of each one's volumes in its first slot. */
  readonly #volumes = new Map<ServiceId, readonly string[]>();
  readonly #counts = new Map<string, number>();

  /** @param service undefined after its removal */
  put(id: ServiceId, service: Service | undefined): void {
    for (const name of this.#volumes.get(id) ?? []) tally(this.#counts, name, -1);
    this.#volumes.delete(id);
    if (service === undefined || !hasFollowingVolumes(service)) return;
    const names = homedVolumesOf(service).map(({ name }) => name);
    for (const name of names) tally(this.#counts, name, 1);
    this.#volumes.set(id, names);
  }

  get size(): number {
    return this.#volumes.size;
  }

  has(id: ServiceId): boolean {
    return this.#volumes.has(id);
  }

  ids(): Iterable<ServiceId> {
    return this.#volumes.keys();
  }

  /** True for a follower, and for a service that shares a volume with one. */
  takeAlong(service: Service): boolean {
    return this.size > 0 && homedVolumesOf(service).some(({ name }) => this.#counts.has(name));
  }
}
