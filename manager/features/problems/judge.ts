/** Runs all checks on the cluster's state, and keeps the ledger. It reads no clock and does no I/O. */

import { runOf } from "../../../shared/domain/labels/run-label.ts";
import { isEdge } from "../../../shared/domain/nodes/edge-nodes.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { isNearlyFull, type NodeDisk } from "../../../shared/features/problems/disks-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { type Finding, serviceSubject } from "../../checks/finding.ts";
import type { RaftMember } from "../../raft/consensus.ts";
import { ownerOfHost } from "../../store/owners.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { recordsOf } from "../../volumes/records.ts";
import { fullAuditFindings, waitingLoginFindings } from "../access/logins/problems.ts";
import { accessPortFindings } from "../access/port/problems.ts";
import { CLUSTER_BACKUPS_VIEW } from "../cluster-backups/backups-loop.ts";
import { drillFindings } from "../cluster-backups/drill/problems.ts";
import { localBackupFindings } from "../cluster-backups/local-problems.ts";
import { plainNetworkNotices } from "../encryption/plain-networks.ts";
import { receiverFindings } from "../notify/problems.ts";
import { restoreNotices, withRestores } from "../restore-on-loss/problems.ts";
import { certificatesOf } from "../sites/certificates/status.ts";
import { EDGE_REPORTS } from "../sites/edge-reports.ts";
import { statusOfEdge } from "../sites/edges.ts";
import { floatingAddressFindings } from "../sites/floating/problems.ts";
import { siteRuleFindings } from "../sites/rules/problems.ts";
import { historyOfStack, type StackHistory } from "../stacks/versions.ts";
import { secondClusterFindings } from "../succession/problems.ts";
import { BACKUPS_VIEW } from "../volume-backups/listings.ts";
import { backupFindings } from "../volume-backups/problems.ts";
import { COPIES_VIEW } from "../volume-copies/copies-loop.ts";
import { disputeFindings } from "../volume-copies/disputed-volumes.ts";
import { vanishedVolumeFindings } from "../volume-copies/vanished-volumes.ts";
import { MOVES } from "../volume-moves/moves-loop.ts";
import { stalledMoveFindings } from "../volume-moves/problems.ts";
import {
  changedStorageFindings,
  changedStorageNotices,
} from "../volumes/checks/changed-storage.ts";
import { leftDataFindings } from "../volumes/checks/left-data.ts";
import { lostAccessFindings, lostAccessNotices } from "../volumes/checks/lost-access.ts";
import { splitVolumeNotices } from "../volumes/checks/split-volumes.ts";
import { withCausesJoined } from "./causes.ts";
import { judgeEvidence } from "./evidence/checks.ts";
import type { CommitWatch } from "./evidence/commit-watch.ts";
import { stalledWriteFindings } from "./evidence/commits.ts";
import { withImpacts } from "./impact.ts";
import { fewNotices, type Ledger, record } from "./ledger.ts";
import {
  clusterCertificateFindings,
  siteCertificateFindings,
  type ValidityOf,
} from "./nodes/certificates.ts";
import { differingStateFindings } from "./nodes/differing-states.ts";
import { engineFaultFindings } from "./nodes/engine-faults.ts";
import { diskFindings } from "./nodes/full-disks.ts";
import { lostNodeFindings, untilNodeIsListed } from "./nodes/lost-nodes.ts";
import { edgeFindings, engineFindings, versionFindings } from "./nodes/node-checks.ts";
import { unreachableFindings, withMargins } from "./nodes/quorum.ts";
import { nodesNeedingReboot, withReboots } from "./nodes/reboots.ts";
import { Patience } from "./patience.ts";
import { type CheckedService, checkService } from "./services/service-check.ts";
import {
  type EvidenceScene,
  isTroubled,
  serviceFindings,
  type TaskOutput,
  type Troubled,
} from "./services/service-findings.ts";
import { TaskTally } from "./services/service-tasks.ts";
import type { Trouble } from "./services/trouble.ts";
import { Witnesses } from "./services/witnesses.ts";
import { closedPortFindings } from "./tasks/closed-ports.ts";
import { frozenTaskFindings } from "./tasks/frozen-tasks.ts";
import { ipv4OnlyNotices } from "./tasks/ipv4-only.ts";
import { oomKillNotices } from "./tasks/oom-kills.ts";
import { withSilentMounts } from "./tasks/silent-mounts.ts";
import type { Standing, Verdicts } from "./verdicts/verdicts.ts";

/** What the store does not know. */
export interface Observations {
  readonly now: Instant;
  readonly members: readonly RaftMember[];
  readonly commits: CommitWatch;
  readonly views: ViewReader;
  readonly silentEngines: ReadonlySet<NodeId>;
  readonly outputs: ReadonlyMap<TaskId, TaskOutput>;
  readonly validityOf: ValidityOf;
}

/** After an election, the nodes have connected and reported within this time. */
const SETTLE_MS = 10_000;
/** The checks that read all nodes, sites or backups run this seldom. */
const SURVEY_MS = 5_000;
const MAX_INHERITED = 100;
const STREAKS_A_SERVICE = 5;
/** A few milliseconds of work. */
const REPLICAS_PER_TURN = 1_000;

export class Judge {
  readonly #tally: TaskTally;
  readonly #verdicts: Verdicts;
  readonly #patience = new Patience();
  readonly #surveyPatience = new Patience();
  /** Holds the nodes with a disk that is nearly full. */
  readonly #disks: Map<NodeId, readonly NodeDisk[]>;
  /** What `countAhead` has counted for the next pass. Tasks may have changed since. */
  readonly #counted = new Map<ServiceId, Standing>();
  readonly #witnesses = new Witnesses();
  #lastTroubles: ReadonlyMap<ServiceId, Trouble> = new Map();
  #ledger: Ledger;
  #survey: { readonly atMs: Instant; readonly findings: readonly Finding[] } | undefined;
  #isSettled = false;

  constructor(tx: ReadTx, inherited: Ledger, verdicts: Verdicts) {
    this.#verdicts = verdicts;
    this.#ledger = inherited;
    this.#tally = new TaskTally(tx, inherited.streaks);
    this.#disks = new Map(Object.entries(inherited.disks) as [NodeId, readonly NodeDisk[]][]);
  }

  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** The tasks whose output the next pass wants. */
  get witnesses(): readonly TaskId[] {
    return this.#witnesses.ids;
  }

  apply(tx: ReadTx, change: Change): void {
    this.#tally.apply(tx, change);
    if (change.table === "service") this.#counted.delete((change.after ?? change.before).id);
    if (change.table === "clusterBackup" || change.table === "mountRecord")
      this.#survey = undefined;
    if (change.table === "volumeBackup" || change.table === "volumeCopy") this.#survey = undefined;
    if (change.table === "node" && change.kind === "remove") this.#disks.delete(change.before.id);
  }

  noteDisks(nodeId: NodeId, disks: readonly NodeDisk[]): void {
    if (disks.some(isNearlyFull)) this.#disks.set(nodeId, disks);
    else this.#disks.delete(nodeId);
  }

  /**
   * Counts the tasks of some changed services for the next pass. In a burst, the pass would
   * otherwise stop the manager until it has counted them all.
   *
   * @returns true if more services are left
   */
  countAhead(tx: ReadTx): boolean {
    let replicas = 0;
    for (const id of this.#tally.suspects) {
      const service = tx.get("service", id);
      if (service === undefined || this.#counted.has(id) || this.#verdicts.isCounted(id)) continue;
      if (replicas >= REPLICAS_PER_TURN) return true;
      const standing = this.#verdicts.standingOf(tx, service);
      this.#counted.set(id, standing);
      replicas += standing.replicas.wanted;
    }
    return false;
  }

  pass(tx: ReadTx, seen: Observations): Ledger {
    const { now, members } = seen;
    const scene = this.#sceneOf(tx, seen, this.#patience);
    this.#isSettled ||= this.#patience.heldMs("judging") >= SETTLE_MS;
    this.#tally.followNodes(tx);
    const verdicts = this.#checkServices(scene).map((one) => this.#witnesses.keptIn(scene, one));
    const troubled = verdicts.filter(isTroubled);
    this.#lastTroubles = new Map(troubled.map(({ service, trouble }) => [service.id, trouble]));
    const observed = judgeEvidence(scene);
    const findings = [
      ...withSilentMounts(scene, serviceFindings(scene, verdicts)),
      ...changedStorageFindings(scene),
      ...lostAccessFindings(scene),
      ...frozenTaskFindings(scene),
      ...closedPortFindings(scene, this.#verdicts),
      ...lostNodeFindings(scene, this.#tally.down.keys(), verdicts, members),
      ...unreachableFindings(scene, members),
      ...stalledWriteFindings(scene, seen.commits),
      ...secondClusterFindings(scene),
      ...differingStateFindings(scene),
      ...engineFindings(scene, seen.silentEngines),
      ...engineFaultFindings(scene, seen.silentEngines),
      ...diskFindings(scene, this.#disks),
      ...this.#surveyed(tx, seen),
      ...observed.findings,
    ];
    const told = withCausesJoined(
      withReboots(scene, withRestores(scene, findings), verdicts, this.#ledger.open),
    );
    const worded = this.#withImpacts(scene, withMargins(told, members), verdicts);
    const { open, ended } = record(this.#ledger, worded, now, this.#isSettled);
    const shown = new Set(open.map(({ problem }) => problem.services[0]?.id));
    this.#witnesses.choose(scene, [
      ...troubled.filter(({ service }) => shown.has(service.id)),
      ...troubled.filter(({ service }) => scene.keyOf(service.id) === undefined),
    ]);
    const disks = Object.fromEntries([...this.#disks].slice(0, MAX_INHERITED));
    // A new leader keeps the last one's notices until the nodes have reported.
    const { needReboot = [], notices = [] } = this.#isSettled
      ? {
          needReboot: nodesNeedingReboot(scene),
          notices: fewNotices([
            ...plainNetworkNotices(scene),
            ...observed.notices,
            ...restoreNotices(scene),
            ...oomKillNotices(scene),
            ...changedStorageNotices(scene),
            ...splitVolumeNotices(scene),
            ...lostAccessNotices(scene),
            ...ipv4OnlyNotices(scene),
          ]),
        }
      : this.#ledger;
    const streaks = this.#streaksOf(troubled);
    this.#ledger = { open, ended, disks, streaks, needReboot, notices };
    return this.#ledger;
  }

  #withImpacts(
    scene: EvidenceScene,
    findings: readonly Finding[],
    checked: readonly CheckedService[],
  ): readonly Finding[] {
    const out = new Map(checked.filter(({ isOut }) => isOut).map((one) => [one.service.id, one]));
    const standingOf = (service: Service): Standing => this.#verdicts.standingOf(scene.tx, service);
    const [earlier, downNodes] = [this.#ledger.open, this.#tally.down];
    return withImpacts({ ...scene, out, earlier, downNodes, standingOf }, findings);
  }

  #sceneOf(tx: ReadTx, { now, outputs, views }: Observations, patience: Patience): EvidenceScene {
    patience.beginPass(now);
    const judgedMs = patience.heldMs("judging");
    const open = new Set<string>();
    const keys = new Map<string, string>();
    for (const { key, aliases, problem } of this.#ledger.open) {
      const subjects = [...problem.services, ...problem.nodes].map(({ id }) => id);
      for (const subject of [...aliases, ...subjects]) open.add(`${problem.kind} ${subject}`);
      for (const alias of aliases) keys.set(alias, key);
    }
    const histories = new Map<string, StackHistory>();
    return {
      tx,
      volumes: recordsOf(tx),
      historyOf: (stack) => cached(histories, stack, () => historyOfStack(tx, stack)),
      views,
      now,
      outputs,
      keyOf: (serviceId) => keys.get(serviceId),
      hasLasted(kind, subject, graceMs, detail = "") {
        const heldMs = patience.heldMs(`${kind} ${subject} ${detail}`);
        const isOpen = (one: string): boolean => open.has(`${one} ${subject}`);
        // A node that goes down after its manager, engine or disk has failed stays a problem.
        const goesOn = kind === "lost-node" && ["quorum", "engine", "failing-disk"].some(isOpen);
        return heldMs >= graceMs || isOpen(kind) || goesOn;
      },
      hasStalled(serviceId, limitMs, mark) {
        const heldMs = patience.heldMs(`stalled ${serviceId} ${mark}`);
        const isInherited =
          open.has(`missing-replicas ${serviceId}`) && judgedMs - heldMs < SETTLE_MS;
        return heldMs >= limitMs || isInherited;
      },
    };
  }

  #checkServices(scene: EvidenceScene): readonly CheckedService[] {
    const { tx, now } = scene;
    const tally = this.#tally;
    const verdicts: CheckedService[] = [];
    for (const id of tally.suspects) {
      const service = tx.get("service", id);
      // The client of a one-off run hears of its failure.
      if (service === undefined || runOf(service.spec) !== undefined) {
        tally.forget(id);
        continue;
      }
      // The stored time may lie in the future of a clock that was set back.
      tally.heal(tx, id, ({ id: taskId, meta }) =>
        Math.max(now - meta.updatedMs, this.#patience.heldMs(taskId)),
      );
      const { name } = serviceSubject(service);
      const about = { service, name, tasks: tally.of(id), tally };
      const outdated = this.#verdicts.isCounted(id) ? undefined : this.#counted.get(id);
      const standing = outdated ?? this.#verdicts.standingOf(tx, service);
      const verdict = checkService({ ...scene, ...about, ...standing, verdicts: this.#verdicts });
      const last = this.#lastTroubles.get(id);
      if (verdict !== undefined) verdicts.push(untilNodeIsListed(scene, verdict, last));
      else if (outdated === undefined) tally.suspects.delete(id);
    }
    this.#counted.clear();
    return verdicts;
  }

  #surveyed(tx: ReadTx, seen: Observations): readonly Finding[] {
    const { now, views, validityOf } = seen;
    const last = this.#survey;
    if (last !== undefined && Math.abs(now - last.atMs) < SURVEY_MS) return last.findings;
    const scene = this.#sceneOf(tx, seen, this.#surveyPatience);
    const nodes = [...tx.all("node")];
    const [edges, reports] = [nodes.filter(isEdge), views.read(EDGE_REPORTS)];
    // A broken edge serves no certificate, and is a problem of its own.
    const broken = edges.filter((node) => statusOfEdge(node, reports).Problem !== "");
    const sites = certificatesOf(tx, now, views, new Set(broken.map(({ id }) => id)));
    const findings = [
      ...edgeFindings(scene, edges, reports),
      ...floatingAddressFindings(scene),
      ...siteRuleFindings(scene),
      ...siteCertificateFindings(scene, sites, (host) => ownerOfHost(tx, host)),
      ...clusterCertificateFindings(scene, nodes, validityOf),
      ...disputeFindings(scene),
      ...vanishedVolumeFindings(scene),
      ...leftDataFindings(scene),
      ...backupFindings(
        scene,
        views.read(COPIES_VIEW),
        views.read(BACKUPS_VIEW),
        views.read(CLUSTER_BACKUPS_VIEW),
      ),
      ...localBackupFindings(scene),
      ...drillFindings(scene),
      ...stalledMoveFindings(scene, views.read(MOVES)),
      ...receiverFindings(scene),
      ...waitingLoginFindings(scene),
      ...accessPortFindings(scene),
      ...fullAuditFindings(scene),
      ...versionFindings(scene, nodes),
    ];
    this.#survey = { atMs: now, findings };
    return findings;
  }

  #streaksOf(troubled: readonly Troubled[]): Ledger["streaks"] {
    const streaks: Record<ServiceId, Ledger["streaks"][string]> = {};
    for (const { service } of troubled.slice(0, MAX_INHERITED)) {
      const all = [...this.#tally.of(service.id).streaks.values()].filter((one) => !one.isQuiet);
      if (all.length > 0) streaks[service.id] = all.slice(0, STREAKS_A_SERVICE);
    }
    return streaks;
  }
}
