/** Runs all checks on the cluster's state, and keeps the ledger. It reads no clock and does no I/O. */

import { runOf } from "../../../shared/domain/labels/run-label.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { isNearlyFull, type NodeDisk } from "../../../shared/features/problems/disks-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { type Check, type Finding, type Scene, serviceSubject } from "../../checks/finding.ts";
import type { RaftMember } from "../../raft/consensus.ts";
import { isPreviewOwner } from "../../store/previews.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { recordsOf } from "../../volumes/records.ts";
import { BACKUP_SHARES } from "../backup-places/shares-loop.ts";
import { historyOfStack, type StackHistory } from "../stacks/versions.ts";
import { withCausesJoined } from "./causes.ts";
import type { CommitWatch } from "./evidence/commit-watch.ts";
import { stalledWriteFindings } from "./evidence/commits.ts";
import { withImpacts } from "./impact.ts";
import { fewNotices, type Ledger, record } from "./ledger.ts";
import { diskFindings } from "./nodes/full-disks.ts";
import { lostNodeFindings, untilNodeIsListed } from "./nodes/lost-nodes.ts";
import { unreachableFindings, withMargins } from "./nodes/quorum.ts";
import { nodesNeedingReboot, withReboots } from "./nodes/reboots.ts";
import { Patience } from "./patience.ts";
import { type CheckedService, checkService } from "./services/service-check.ts";
import { isTroubled, serviceFindings, type Troubled } from "./services/service-findings.ts";
import { TaskTally } from "./services/service-tasks.ts";
import type { EvidenceScene, TaskOutput, Trouble } from "./services/trouble.ts";
import { Witnesses } from "./services/witnesses.ts";
import { closedPortFindings } from "./tasks/closed-ports.ts";
import { withSilentMounts } from "./tasks/silent-mounts.ts";
import type { Standing, Verdicts } from "./verdicts/verdicts.ts";

/** What the store does not know. */
export interface Observations {
  readonly now: Instant;
  readonly members: readonly RaftMember[];
  readonly commits: CommitWatch;
  readonly views: ViewReader;
  readonly outputs: ReadonlyMap<TaskId, TaskOutput>;
}

/** The last run of the checks that are `seldom`. */
interface Survey {
  readonly scene: Scene;
  readonly results: Map<Check, ReturnType<Check>>;
}

/** After an election, the nodes have connected and reported within this time. */
const SETTLE_MS = 10_000;
const SURVEY_MS = 5_000;
const MAX_INHERITED = 100;
const STREAKS_A_SERVICE = 5;
/** A few milliseconds of work. */
const REPLICAS_PER_TURN = 1_000;

export class Judge {
  readonly #tally: TaskTally;
  readonly #verdicts: Verdicts;
  readonly #checks: readonly Check[];
  readonly #patience = new Patience();
  readonly #surveyPatience = new Patience();
  /** Holds the nodes with a disk that is nearly full. */
  readonly #disks: Map<NodeId, readonly NodeDisk[]>;
  /** What `countAhead` has counted for the next pass. Tasks may have changed since. */
  readonly #counted = new Map<ServiceId, Standing>();
  readonly #witnesses = new Witnesses();
  #lastTroubles: ReadonlyMap<ServiceId, Trouble> = new Map();
  #ledger: Ledger;
  #survey: Survey | undefined;
  /** The nodes that this pass has found to be down. */
  #lost: ReadonlySet<string> = new Set();
  #isSettled = false;

  constructor(tx: ReadTx, inherited: Ledger, verdicts: Verdicts, checks: readonly Check[]) {
    this.#checks = checks;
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
    const checked = this.#checkServices(scene).map((one) => this.#witnesses.keptIn(scene, one));
    const troubled = checked.filter(isTroubled);
    this.#lastTroubles = new Map(troubled.map(({ service, trouble }) => [service.id, trouble]));
    const found = this.#find(scene, seen, checked);
    const findings = found.filter((one) => "severity" in one);
    const told = withCausesJoined(withReboots(scene, findings, checked, this.#ledger.open));
    const worded = this.#withImpacts(scene, withMargins(told, members), checked);
    const marked = worded.map((one) =>
      isPreviewOwner(tx, one.owner) ? { ...one, isOfPreview: true as const } : one,
    );
    const { open, ended } = record(this.#ledger, marked, now, this.#isSettled);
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
          notices: fewNotices(found.filter((one) => "text" in one)),
        }
      : this.#ledger;
    const streaks = this.#streaksOf(troubled);
    const shares = seen.views.read(BACKUP_SHARES)?.(this.#ledger.shares ?? []) ?? [];
    this.#ledger = { open, ended, disks, streaks, needReboot, notices, shares };
    return this.#ledger;
  }

  /** The checks that need the judge's own records come first, and then those of the features. */
  #find(
    scene: EvidenceScene,
    seen: Observations,
    checked: readonly CheckedService[],
  ): ReturnType<Check> {
    const { members, commits } = seen;
    const lost = lostNodeFindings(scene, this.#tally.down.keys(), checked, members);
    this.#lost = new Set(lost.flatMap(({ nodes }) => nodes.map(({ id }) => id)));
    return [
      ...withSilentMounts(scene, serviceFindings(scene, checked)),
      ...closedPortFindings(scene, this.#verdicts),
      ...lost,
      ...unreachableFindings(scene, members),
      ...stalledWriteFindings(scene, commits),
      ...diskFindings(scene, this.#disks),
      ...this.#checks.flatMap((check) => check(scene)),
    ];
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

  #sceneOf(tx: ReadTx, seen: Observations, patience: Patience): EvidenceScene {
    const { now, outputs, views } = seen;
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
      isLost: (nodeId) => this.#lost.has(nodeId),
      survey: (check) => this.#surveyed(tx, seen, check),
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

  /** All checks of a survey run in one pass, so no later pass uses its scene. */
  #surveyed(tx: ReadTx, seen: Observations, check: Check): ReturnType<Check> {
    if (this.#survey === undefined || Math.abs(seen.now - this.#survey.scene.now) >= SURVEY_MS)
      this.#survey = { scene: this.#sceneOf(tx, seen, this.#surveyPatience), results: new Map() };
    const { scene, results } = this.#survey;
    return cached(results, check, () => check(scene));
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
