/** Builds the parts of a manager that stand on its store: control, dispatcher, telemetry and so on. */

import { SKEPD } from "../../shared/domain/api/api-caller.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { ManagerStart } from "../../shared/domain/nodes/manager-ipc.ts";
import { hostNetworks } from "../../shared/node/host-networks.ts";
import { serveContent } from "../../shared/node/images/content-server.ts";
import { ContentStore, imagesIn } from "../../shared/node/images/content-store.ts";
import { processMemory } from "../../shared/node/process-memory.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { parseJson } from "../../shared/util/document.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { ManagerFeature } from "../api/feature.ts";
import { PROBLEM_SOURCE } from "../api/problem-source.ts";
import { type LeaderRequests, sentBy } from "../api/requests.ts";
import { newTokenSecret, newUnlockKey } from "../ca/bootstrap.ts";
import { prepareRotation } from "../ca/next-root.ts";
import { mustRenew } from "../ca/root-rotation.ts";
import { Consistency } from "../consistency/consistency-loop.ts";
import { managersOverGrpc } from "../consistency/consistency-server.ts";
import { createLeaderControl } from "../control/adapters/leader-control.ts";
import { Control } from "../control/control-server.ts";
import { fullDisksText, storeForClients } from "../control/full-disk-driver.ts";
import type { FreshSecrets } from "../control/swarm-writes.ts";
import { Dispatcher } from "../dispatcher/dispatcher-server.ts";
import { IMAGE_COPIES_VIEW } from "../features/image-copies/copies-loop.ts";
import { readOverGrpc } from "../features/logs/broker/leader-logs-driver.ts";
import { LogBroker } from "../features/logs/broker/log-broker-server.ts";
import { PlanThreads } from "../features/plan/plans-driver.ts";
import { EVIDENCE } from "../features/problems/evidence/board.ts";
import type { WriteProgress } from "../features/problems/evidence/commit-watch.ts";
import { COPY_PROBLEMS } from "../features/problems/feature.ts";
import { LAST_COMPARISON } from "../features/problems/nodes/differing-states.ts";
import { exhaustedPathOf } from "../features/problems/nodes/sickness.ts";
import { ProblemsLoop, type ProblemsPorts } from "../features/problems/problems-loop.ts";
import { type LedgerCopy, PROBLEMS_VIEW } from "../features/problems/source.ts";
import { EDGE_REPORTS } from "../features/sites/edge-reports.ts";
import { SuccessionLoop } from "../features/succession/succession-loop.ts";
import { SECOND_CLUSTER } from "../features/succession/view.ts";
import { transferEnds } from "../features/volume-moves/transfers.ts";
import { CONTAINERS, containersOver } from "../image-volumes/containers-driver.ts";
import type { RunningConsensus } from "../raft/options.ts";
import type { SchedulerLoop } from "../scheduler/scheduler-loop.ts";
import type { RaftStore } from "../store/store.ts";
import type { Store } from "../store/types.ts";
import { MemoryExchange } from "../task-limit/memory-driver.ts";
import type { HandOver } from "../task-streams/hand-over-driver.ts";
import { TaskStreams } from "../task-streams/task-streams-server.ts";
import { ManagerMetrics } from "../telemetry/metrics/metrics-loop.ts";
import { openTelemetry, type Telemetry } from "../telemetry/telemetry-driver.ts";
import { DutyViews } from "../topics/duty-views.ts";
import { FEATURES } from "./features.ts";
import type { ManagerIdentity } from "./identity-driver.ts";

/** What a manager has once Raft runs. */
export interface ManagerBase {
  readonly start: ManagerStart;
  readonly identity: ManagerIdentity;
  readonly store: RaftStore;
  readonly consensus: RunningConsensus;
  readonly handOver: HandOver;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  /** True once the store has all that was committed when this manager started. */
  readonly isLoaded: () => boolean;
  /** Aborts when the manager stops. */
  readonly signal: AbortSignal;
  /** The manager calls these functions when it stops, the last one first. */
  readonly onStop: (close: () => Promise<void> | void) => void;
}

/** Most parts take these options. */
export interface CommonPorts {
  /** This store records its latencies in the metrics. */
  readonly store: Store;
  readonly consensus: RunningConsensus;
  readonly features: readonly ManagerFeature[];
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly memory: MemoryExchange;
  readonly views: DutyViews;
}

export interface ManagerServices {
  readonly common: CommonPorts;
  readonly telemetry: Telemetry;
  readonly metrics: ManagerMetrics;
  readonly control: Control;
  /** Writes in the name of Skep itself. */
  readonly ownControl: LeaderRequests;
  readonly dispatcher: Dispatcher;
  readonly logs: LogBroker;
  readonly taskStreams: TaskStreams;
  readonly consistency: Consistency;
  readonly plans: PlanThreads;
  readonly problems: ProblemsLoop;
  readonly succession: SuccessionLoop;
  /** A manager has a scheduler only while it leads. */
  scheduler: SchedulerLoop | undefined;
}

export async function openServices(base: ManagerBase): Promise<ManagerServices> {
  const { start, identity, store, consensus, clock, rng, logger, signal, onStop } = base;
  const { nodeId, clusterId, tls } = identity;
  const succession = await SuccessionLoop.open({ ...base, tls });
  onStop(() => succession.close());
  const observed = { store, consensus, clock, logger, features: FEATURES, views: new DutyViews() };
  observed.views.publish(SECOND_CLUSTER, succession, signal);
  const telemetry = await openTelemetry({
    ...observed,
    clusterId,
    redis: start.redis,
    countRequests: () => observed.views.read(EDGE_REPORTS)?.countRequests(),
  });
  onStop(() => telemetry.close());
  const metrics = new ManagerMetrics({
    ...observed,
    telemetry: telemetry.store,
    now: () => clock.now(),
    scheduler: () => services.scheduler?.counters(),
    sessions: () => dispatcher.leading?.sessionCount,
    openPlans: () => plans.count,
    comparison: () => consistency.last,
    taskStreams: () => taskStreams.counts,
  });
  metrics.start(signal);
  const memory = new MemoryExchange({
    nodeId,
    own: () => processMemory(start.usualHeapBytes),
    credentials: () => tls.channelCredentials(),
    consensus,
    clock,
    logger,
  });
  const common: CommonPorts = { ...observed, store: metrics.store, rng, memory };
  const dispatcher = new Dispatcher({
    ...common,
    telemetry: telemetry.recorder,
    advertiseAddr: start.advertiseAddr,
    renewCertificate: (node, { rootCa }) => mustRenew(node, rootCa),
  });
  const control = openControl(base, common, telemetry, dispatcher);
  const serveImages = serveContent(new ContentStore(imagesIn(start.stateDir)));
  const taskStreams = new TaskStreams({
    control,
    rng,
    serveImages,
    handOver: base.handOver,
    transferEnds: (transferId) =>
      common.views.read(IMAGE_COPIES_VIEW)?.transfers.get(transferId) ??
      store.view((tx) => transferEnds(tx, transferId)),
    isFollower: () => dispatcher.leading === undefined,
  });
  common.views.publish(CONTAINERS, containersOver(taskStreams), signal);
  const logs = new LogBroker({
    ...common,
    agents: () => dispatcher.leading,
    openRead: readOverGrpc(tls),
  });
  const withImage = { ...common, image: () => store.image() };
  const consistency = new Consistency({ ...withImage, managers: managersOverGrpc(tls) }, signal);
  common.views.publish(LAST_COMPARISON, () => consistency.last, signal);
  const ownControl = sentBy(control, SKEPD);
  const plans = new PlanThreads({ ...withImage, nodeId, control: ownControl });
  onStop(() => plans.closeAll());
  const services: ManagerServices = {
    common,
    telemetry,
    metrics,
    control,
    ownControl,
    dispatcher,
    logs,
    taskStreams,
    consistency,
    plans,
    problems: openProblems(common, nodeId, { control, ownControl, logs, telemetry }, signal),
    succession,
    scheduler: undefined,
  };
  return services;
}

function openProblems(
  common: CommonPorts,
  nodeId: NodeId,
  services: Pick<ManagerServices, "control" | "ownControl" | "logs" | "telemetry">,
  life: AbortSignal,
): ProblemsLoop {
  const { control, ownControl, logs, telemetry } = services;
  const rehearse = control.writes.rehearse.bind(control.writes);
  const progress = (): WriteProgress => ({
    ...common.consensus.details(),
    isActing: common.views.read(EVIDENCE) !== undefined,
  });
  const askLeader: ProblemsPorts["askLeader"] = async (Known, isCurrent, signal) => {
    const subject = isCurrent ? nodeId : "";
    const request = { action: COPY_PROBLEMS, subject, argumentsJson: jsonBytes({ Known }) };
    return parseJson((await ownControl.actOnCluster(request, signal)).answerJson) as LedgerCopy;
  };
  const loop = new ProblemsLoop(
    { ...common, logs, telemetry: telemetry.store, progress, askLeader, rehearse },
    life,
  );
  common.views.publish(PROBLEMS_VIEW, loop, life);
  common.views.publish(PROBLEM_SOURCE, loop, life);
  return loop;
}

function openControl(
  { start, identity, consensus, clock, onStop }: ManagerBase,
  common: CommonPorts,
  telemetry: Telemetry,
  dispatcher: Dispatcher,
): Control {
  const leader = createLeaderControl(
    () => identity.tls.channelCredentials(),
    () => consensus.status().term,
  );
  onStop(() => leader.close());
  const fullPathOf = (nodeId: NodeId): string | undefined => {
    if (nodeId !== identity.nodeId)
      return exhaustedPathOf(common.views.read(PROBLEMS_VIEW)?.disks.get(nodeId) ?? []);
    return consensus.details().diskFull ? start.stateDir : undefined;
  };
  const disks = { ...common, fullPathOf };
  return new Control({
    ...common,
    store: storeForClients(disks),
    fullDisks: () => fullDisksText(disks),
    leader,
    freshSecrets,
    prepareRotation: (ca, wanted) => prepareRotation(ca, wanted, clock.now()),
    hostNetworks,
    usage: (request, signal) => telemetry.usage(request, signal),
    liveUsage: (request, signal) => telemetry.liveUsage(request, signal),
    sendTaskStream: (to, request) => dispatcher.leading?.sendTaskStream(to, request) ?? false,
    now: () => clock.now(),
  });
}

function freshSecrets(): FreshSecrets {
  return {
    workerSecret: newTokenSecret(),
    managerSecret: newTokenSecret(),
    unlockKey: newUnlockKey(),
  };
}
