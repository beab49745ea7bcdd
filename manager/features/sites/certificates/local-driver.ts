/** On the leader: gives local names their certificates, and renews them. */

import type { LocalCa } from "../../../../shared/domain/objects.ts";
import type { HostName } from "../../../../shared/features/sites/host-name.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { DutyOptions } from "../../../store/duty.ts";
import { issueLocally, newLocalCa } from "./keys-driver.ts";
import { ensureLocalCa, localDueMs, usableCaOf } from "./local-rules.ts";
import { changeRecord, localCaOf, recordOf, withIssued } from "./records.ts";

/** Making this many keys takes the main thread some tens of milliseconds. */
const HOSTS_A_WRITE = 50;

/** Resolves with the time at which the next of these hosts is due. */
export async function issueLocalCertificates(
  options: DutyOptions,
  hosts: readonly HostName[],
  signal: AbortSignal,
): Promise<Instant> {
  const { store, clock } = options;
  const now = clock.now();
  const times = store.view((tx) => {
    const ca = localCaOf(tx);
    return hosts.map((host) => ({ host, dueMs: localDueMs(recordOf(tx, host), ca, now) }));
  });
  const due = times.filter(({ dueMs }) => dueMs <= now).slice(0, HOSTS_A_WRITE);
  if (due.length === 0) return times.reduce((next, { dueMs }) => Math.min(next, dueMs), Infinity);
  const ca = await localCa(options, signal);
  const made = await Promise.all(
    due.map(async ({ host }) => ({ host, certificate: await issueLocally(ca, host, now) })),
  );
  await store.update((tx) => {
    for (const { host, certificate } of made) {
      changeRecord(tx, host, (record) => withIssued(record, certificate, ca.name, now));
    }
  }, signal);
  return now;
}

async function localCa({ store, clock }: DutyOptions, signal: AbortSignal): Promise<LocalCa> {
  const now = clock.now();
  const stored = store.view((tx) => usableCaOf(tx, now));
  if (stored !== undefined) return stored;
  const fresh = await newLocalCa(now);
  return store.update((tx) => ensureLocalCa(tx, fresh, now), signal);
}
