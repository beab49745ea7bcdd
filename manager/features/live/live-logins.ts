/** The live thread's copy of the logins, from which it finds what each reader may see. */
import type { ApiCaller } from "../../../shared/domain/api/api-caller.ts";
import type { Access, OwnedStack } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { ReadTx } from "../../store/types.ts";
import { removedServicesOf } from "../access/reads/removed-services.ts";
import { type Rights, rightsOf } from "../access/rights.ts";

export interface Logins {
  readonly access: readonly Access[];
  readonly ownedStack: readonly OwnedStack[];
}

export class LiveLogins {
  #logins: Logins = { access: [], ownedStack: [] };
  #objects = new Map<string, Access | OwnedStack>();
  readonly #tx = {
    get: (table: string, id: string) => this.#objects.get(`${table} ${id}`),
    all: (table: keyof Logins): Iterable<object> => this.#logins[table],
  } as Pick<ReadTx, "get" | "all">;

  put(logins: Logins): void {
    const tables = ["access", "ownedStack"] as const;
    this.#logins = logins;
    this.#objects = new Map(
      tables.flatMap((table) => logins[table].map((one) => [`${table} ${one.id}`, one] as const)),
    );
  }

  /** Returns undefined for an admin. Throws for a caller that may see nothing. */
  limitsOf(caller: ApiCaller, now: Instant): Rights | undefined {
    // skepd has refused a removed login already, so this thread may just be behind.
    if (caller.kind === "login" && this.#tx.get("access", caller.accessId) === undefined) {
      throw new ClusterError("UNAVAILABLE", `this manager does not know the login ${caller.name}`);
    }
    return rightsOf(this.#tx, caller, now);
  }

  /** True if the login was written after this Raft index. */
  hasChangedSince(accessId: string, index: number): boolean {
    return (this.#tx.get("access", accessId)?.meta.versionIndex ?? 0) > index;
  }

  removedServicesOf(rights: Rights): readonly string[] {
    return removedServicesOf(this.#tx, rights);
  }
}
