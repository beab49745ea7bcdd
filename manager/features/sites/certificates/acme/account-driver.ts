/** Registers the account, and asks the CA when to renew. */

import type { IssuedCertificate } from "../../../../../shared/domain/objects.ts";
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";
import type { Instant } from "../../../../../shared/util/clock.ts";
import { DAY_MS, HOUR_MS } from "../../../../../shared/util/time-units.ts";
import { newKeyPem } from "../keys-driver.ts";
import { changeRecord } from "../records.ts";
import { AcmeError } from "./acme-ports.ts";
import { chooseRenewal, nextFailure, pausedBy } from "./schedule.ts";
import type { AcmeSession } from "./session-driver.ts";

/** These bound the CA's Retry-After, as RFC 9773 §4.3.2 suggests. */
const ASK_AGAIN = { leastMs: 60_000, usualMs: 6 * HOUR_MS, mostMs: DAY_MS };

/** Takes one step. The key is stored first, so that the next leader finds the same account. */
export async function register(session: AcmeSession): Promise<void> {
  if (session.account.keyPem === undefined) {
    const keyPem = newKeyPem();
    return session.writeAccount((account) => ({ ...account, keyPem }));
  }
  const { logger } = session.ports;
  try {
    const registered = await session.authority.register();
    await session.writeAccount(({ failure, termsUrl, ...account }) => ({
      ...account,
      ...registered,
    }));
    logger.info({ account: registered.url }, "registered the ACME account");
  } catch (error) {
    if (!(error instanceof AcmeError)) throw error;
    await session.writeAccount((account, now) => ({
      ...account,
      failure: nextFailure(account, error.setback, account, now),
    }));
    logger.warn({ error: error.message }, "cannot register the ACME account yet");
  }
}

/** Resolves with the time of the next question. Without an answer, the stored time stands. */
export async function askRenewal(
  session: AcmeSession,
  host: HostName,
  issued: IssuedCertificate,
): Promise<Instant> {
  const { clock, logger, rng } = session.ports;
  try {
    const suggestion = await session.authority.readRenewal(issued.chainPem);
    if (suggestion === undefined) return clock.now() + ASK_AGAIN.mostMs;
    const renewAtMs = chooseRenewal(issued, suggestion, rng.fraction());
    if (renewAtMs !== issued.renewAtMs) {
      await session.write((tx) =>
        changeRecord(tx, host, (record) => ({ ...record, issued: { ...issued, renewAtMs } })),
      );
    }
    const { retryAfterMs = ASK_AGAIN.usualMs } = suggestion;
    return clock.now() + Math.min(Math.max(retryAfterMs, ASK_AGAIN.leastMs), ASK_AGAIN.mostMs);
  } catch (error) {
    if (!(error instanceof AcmeError)) throw error;
    logger.warn({ host, error: error.message }, "the CA does not say when to renew");
    if (error.setback.cause === "limited") {
      await session.writeAccount((account, now) =>
        pausedBy(account, nextFailure(account, error.setback, account, now)),
      );
    }
    return clock.now() + HOUR_MS;
  }
}
