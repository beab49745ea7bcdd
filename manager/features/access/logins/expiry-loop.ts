/** On the leader: removes the logins that nobody has renewed. */
import type { Access } from "../../../../shared/domain/objects.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { type DutyOptions, runDuty } from "../../../store/duty.ts";

/** An admin can renew an expired login for this long. */
const KEPT_MS = 30 * 86_400_000;

const endOf = ({ expiresMs }: Access): Instant => expiresMs + KEPT_MS;

export function removeExpiredLogins(options: DutyOptions, signal: AbortSignal): void {
  const { store, clock } = options;
  runDuty(options, signal, {
    apply: ({ table }) => table === "access",
    plan: (tx) => Math.min(...[...tx.all("access")].map(endOf)),
    execute: async (dueMs) => {
      const now = clock.now();
      if (dueMs > now) return Number.isFinite(dueMs) ? dueMs : null;
      await store.update((tx) => {
        for (const access of [...tx.all("access")]) {
          if (endOf(access) <= now) tx.remove("access", access.id);
        }
      }, signal);
      return null;
    },
    failure: "cannot remove an expired login yet",
  });
}
