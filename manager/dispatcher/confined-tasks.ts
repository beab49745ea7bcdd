/** Tells the nodes which tasks belong to a confined preview, and which hosts are open to them. */

import type { OwnedStack, Service, Task } from "../../shared/domain/objects.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { isConfined } from "../store/previews.ts";
import type { Change, ReadTx } from "../store/types.ts";
import type { MemberRow } from "./network-wire.ts";

type Confined = Pick<MemberRow, "confinement">;

export class ConfinedTasks {
  /** By the owner, for every preview. */
  readonly #previews = new Map<string, Confined>();
  /** The owners of their services. A removed service stays, because its tasks take time to stop. */
  readonly #owners = new Map<string, string>();

  load(tx: ReadTx): void {
    tx.each("ownedStack", (stack) => this.#putStack(stack));
    tx.each("service", (service) => this.#putService(service));
  }

  /** Returns true if the rows of running tasks may have changed. */
  note({ table, before, after }: Change): boolean {
    if (table === "service" && after) this.#putService(after);
    if (table !== "ownedStack") return false;
    const { owner } = after ?? before;
    const known = this.#previews.get(owner);
    if (after) this.#putStack(after);
    else if (this.#previews.delete(owner))
      for (const [id, its] of this.#owners) if (its === owner) this.#owners.delete(id);
    return after !== undefined && known !== undefined && !isSame(known, this.#previews.get(owner));
  }

  of({ serviceId }: Task): Confined | undefined {
    return this.#previews.get(this.#owners.get(serviceId) ?? "");
  }

  #putStack({ owner, preview }: OwnedStack): void {
    if (preview === undefined) return;
    const confinement = { previewId: owner, openHosts: [...(preview.openHosts ?? [])] };
    this.#previews.set(owner, isConfined(preview) ? { confinement } : {});
  }

  #putService({ id, owner = "" }: Service): void {
    if (this.#previews.has(owner)) this.#owners.set(id, owner);
  }
}
