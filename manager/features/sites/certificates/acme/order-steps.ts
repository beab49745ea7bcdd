/**
 * Changes a host's record as its order goes on. The leader stores each step before it sends the
 * step's request, so that the next leader continues the order, and counts what may have been used.
 */

import type {
  AcmeAccount,
  AcmeUse,
  AcmeUseKind,
  HostCertificate,
  OrderStep,
} from "../../../../../shared/domain/objects.ts";
import type { Instant } from "../../../../../shared/util/clock.ts";
import { LIMITS, nextFailure, type Setback } from "./schedule.ts";

const USE_OF_STEP: Readonly<Record<OrderStep, AcmeUseKind | undefined>> = {
  placed: undefined,
  validating: "validation",
  finalizing: "certificate",
};

/** The use of the open order's step is the last one. */
function withoutOpenUse({ order, uses }: HostCertificate): readonly AcmeUse[] {
  return order === undefined || USE_OF_STEP[order.step] === undefined ? uses : uses.slice(0, -1);
}

/**
 * Moves the order to a step, or repeats the step. The new use replaces that of the last step: a
 * validation that leads to `finalizing` has succeeded, and a repeated request counts once.
 */
export function atStep(
  record: HostCertificate,
  step: "validating" | "finalizing",
  { directory }: AcmeAccount,
  now: Instant,
): HostCertificate {
  const kind = USE_OF_STEP[step];
  if (record.order === undefined || kind === undefined) return record;
  const uses = recent([...withoutOpenUse(record), { kind, directory, atMs: now }], now);
  return { ...record, order: { ...record.order, step }, uses };
}

/** Keeps the uses that a limit can still look at, and one more in case the last is taken back. */
function recent(uses: readonly AcmeUse[], now: Instant): readonly AcmeUse[] {
  return uses.filter(({ kind, directory, atMs }, at) => {
    const later = uses
      .slice(at + 1)
      .filter((use) => use.kind === kind && use.directory === directory);
    return now < atMs + LIMITS[kind].windowMs && later.length <= LIMITS[kind].most;
  });
}

/** Only a refusal ends the order. After any other setback, the next try continues it. */
export function withSetback(
  record: HostCertificate,
  setback: Setback,
  account: AcmeAccount,
  now: Instant,
): HostCertificate {
  const failure = nextFailure(record, setback, account, now);
  if (setback.cause !== "refused") return { ...record, failure };
  // The CA counts a failed validation from its end.
  const isValidating =
    record.order?.step === "validating" && record.order.accountUrl === account.url;
  const { order, ...rest } = isValidating ? atStep(record, "validating", account, now) : record;
  return { ...rest, failure };
}

/** The CA has said that this order yields no certificate, so the week's limit does not count it. */
export function withoutCertificate(record: HostCertificate): HostCertificate {
  if (record.order?.step !== "finalizing") return record;
  return { ...record, order: { ...record.order, step: "placed" }, uses: withoutOpenUse(record) };
}
