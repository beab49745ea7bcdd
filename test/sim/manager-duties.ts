/** A manager's parts besides Raft, as in manager/process/services-driver.ts. */

import { startActing } from "../../manager/api/feature.ts";
import { startRoleLoop } from "../../manager/ca/role-loop.ts";
import { Control, type LeaderControl } from "../../manager/control/control-server.ts";
import { Dispatcher } from "../../manager/dispatcher/dispatcher-server.ts";
import { startDeciding } from "../../manager/duties/deciding-duties.ts";
import { EVIDENCE } from "../../manager/features/problems/evidence/board.ts";
import { ProblemsLoop, type ProblemsPorts } from "../../manager/features/problems/problems-loop.ts";
import { PROBLEMS_VIEW } from "../../manager/features/problems/source.ts";
import { asSkepByDefault } from "../../manager/gateway/testing/default-caller.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { followLeadership } from "../../manager/process/leader-loop.ts";
import type { RaftMember } from "../../manager/raft/consensus.ts";
import type { HostConsensus } from "../../manager/raft/host/host-consensus.ts";
import type { RaftStore } from "../../manager/store/store.ts";
import { theCluster } from "../../manager/store/the-cluster.ts";
import { RecentUsage } from "../../manager/telemetry/recent-usage.ts";
import { DutyViews } from "../../manager/topics/duty-views.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { type Logger, silentLogger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";

export interface DutyOptions {
  readonly store: RaftStore;
  readonly consensus: HostConsensus;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly askLeader: ProblemsPorts["askLeader"];
  /** The list of problems only logs what its checks throw. */
  readonly onProblemsError: Logger["error"];
}

export interface Duties {
  readonly dispatcher: Dispatcher;
  readonly control: Control;
  readonly problems: ProblemsLoop;
}

const NO_BYTES = new Uint8Array(0);

export function takeUpDuties(options: DutyOptions): Duties {
  const common = { ...options, logger: silentLogger, features: FEATURES, views: new DutyViews() };
  const { store, consensus, clock } = options;
  const usage = new RecentUsage((id) => store.view((tx) => tx.get("task", id))?.serviceId);
  const telemetry = { recordUsage: usage.record.bind(usage), recordHealth: () => {} };
  const dispatcher = new Dispatcher({ ...common, telemetry });
  const control = asSkepByDefault(
    new Control({
      ...common,
      leader: elsewhere,
      hostNetworks: () => [],
      freshSecrets: () => ({ workerSecret: "w", managerSecret: "m", unlockKey: NO_BYTES }),
      prepareRotation: () => Promise.reject(new Error("no root is replaced here")),
      usage: async () => NO_BYTES,
      liveUsage: async () => NO_BYTES,
      sendTaskStream: () => false,
      now: () => clock.now(),
    }),
  );
  const problems = startProblems(options, common.views, control);
  followLeadership({
    consensus,
    clock,
    logger: silentLogger,
    before: async () => {},
    duties: [
      (signal) => void startDeciding({ ...common, usage }, signal),
      (signal) => startActing({ ...common, usage }, dispatcher.start(signal), signal),
      (signal) => startRoles(options, signal),
    ],
  });
  return { dispatcher, control, problems };
}

/** The loop ends with its process's life. No task has any output here. */
function startProblems(options: DutyOptions, views: DutyViews, { writes }: Control): ProblemsLoop {
  const { signal } = new AbortController();
  const logger = { ...silentLogger, error: options.onProblemsError };
  const outputs = { logs: { async *read() {} }, telemetry: { health: async () => [] } };
  const progress = () => ({
    ...options.consensus.details(),
    isActing: views.read(EVIDENCE) !== undefined,
  });
  const ports = { ...options, ...outputs, progress, views, logger, features: FEATURES };
  const loop = new ProblemsLoop({ ...ports, rehearse: writes.rehearse.bind(writes) }, signal);
  views.publish(PROBLEMS_VIEW, loop, signal);
  return loop;
}

/** Before there is a cluster, all managers would seem removed. */
function startRoles({ store, consensus, clock }: DutyOptions, signal: AbortSignal): void {
  const { subscription } = store.watch(
    () => undefined,
    () => maybeStart(),
  );
  const maybeStart = (): void => {
    if (store.view(theCluster) === undefined) return;
    subscription.close();
    startRoleLoop({ store, consensus, clock, logger: silentLogger }, signal);
  };
  signal.addEventListener("abort", () => subscription.close(), { once: true });
  maybeStart();
}

/** Clients here find the leader themselves. */
const refuse = (leader: RaftMember): Promise<never> =>
  Promise.reject(new ClusterError("UNAVAILABLE", `ask ${leader.addr}`));

const elsewhere: LeaderControl = { call: refuse };
