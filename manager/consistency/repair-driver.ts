/**
 * Makes this manager's state the state of all: it takes the lead, then writes its own variant of
 * each differing object through the log. Its state stays as it is, so its duties never see half a
 * repair, and other writes can go on.
 */

import { duringAll } from "../../shared/node/abort-with.ts";
import { waitFor } from "../../shared/node/wait-for.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Leadership } from "../raft/consensus.ts";
import { type ComparePorts, compareStates } from "./compare-driver.ts";
import type { RepairRequest, RepairResult, StateReport } from "./messages.ts";
import { planRewrites, rewriteSome, whyNoRepair } from "./repair-plan.ts";

export interface RepairPorts extends ComparePorts {
  readonly clock: Clock;
}

const LEAD_ATTEMPTS = 3;
/** Longer than an election. */
const LEAD_WAIT_MS = 3_000;

/**
 * @param signal cancels the repair until this manager leads
 * @param life ends it later
 */
export async function repairFromHere(
  ports: RepairPorts,
  request: RepairRequest,
  signal: AbortSignal,
  life: AbortSignal,
): Promise<RepairResult> {
  const { store, logger } = ports;
  let replaced = false;
  const { subscription } = store.watch(
    () => {},
    ({ reset }) => {
      replaced ||= reset;
    },
  );
  try {
    const { report, keys } = await compareStates(ports, true, signal);
    checkSafe(ports, report, request);
    if (request.dryRun || keys.length === 0) return { repaired: 0, report };
    const leadership = await takeLead(ports, signal);
    if (replaced) throw refused("the chosen manager fell behind, and got the leader's state");
    logger.warn({ objects: keys.length }, "repair: every manager gets this manager's state");
    await rewrite(ports, keys, leadership);
    const after = await compareStates(ports, false, life).catch((cause: unknown) => {
      const message = `the repair is written, but not confirmed: ${messageOf(cause)}`;
      throw new ClusterError("UNAVAILABLE", message, { cause });
    });
    return { repaired: keys.length, report: after.report };
  } finally {
    subscription.close();
  }
}

function checkSafe(
  { store, consensus }: RepairPorts,
  report: StateReport,
  request: RepairRequest,
): void {
  const { members, raftId } = consensus.status();
  const chosen = members.find((member) => member.raftId === raftId);
  if (chosen === undefined) throw refused("the chosen node is no longer a manager");
  const why = store.view((tx) => whyNoRepair({ tx, chosen, members, report }, request));
  if (why !== undefined) throw refused(why);
}

async function takeLead(ports: RepairPorts, signal: AbortSignal): Promise<Leadership> {
  const { consensus, clock } = ports;
  let why = "it did not win the election";
  for (let attempt = 0; attempt < LEAD_ATTEMPTS && !signal.aborted; attempt++) {
    await askForLead(ports, signal).catch((error: unknown) => {
      why = messageOf(error);
    });
    const leadership = await bounded(clock, LEAD_WAIT_MS, signal, (limit) =>
      waitFor(
        () => consensus.leadership(),
        (onEvent) => consensus.onLeadership(onEvent),
        limit,
      ),
    );
    if (leadership !== undefined) return leadership;
  }
  throw refused(`the chosen manager could not take the lead: ${why}`);
}

async function askForLead({ consensus, examine }: RepairPorts, signal: AbortSignal): Promise<void> {
  const { leader, raftId } = consensus.status();
  if (leader === undefined || leader.raftId === raftId) return;
  await duringAll([signal], (during) => examine(leader, during)({ handOverTo: raftId }));
}

async function rewrite(
  { store }: RepairPorts,
  keys: readonly string[],
  { signal }: Leadership,
): Promise<void> {
  const rewrites = store.view((tx) => planRewrites(tx, keys));
  let at = 0;
  try {
    while (at < rewrites.length) {
      at = await store.update((tx) => rewriteSome(tx, rewrites, at), signal);
    }
  } catch (cause) {
    const why = messageOf(signal.reason ?? cause);
    const message = `the repair stopped after ${at} of ${rewrites.length} objects (${why})`;
    throw new ClusterError("UNAVAILABLE", `${message}: run it again`, { cause });
  }
}

export function refused(why: string): ClusterError {
  return new ClusterError("FAILED_PRECONDITION", `nothing was repaired: ${why}`);
}
