/**
 * A copy of the cluster on which a client tries its changes. The managers' own code decides, on a
 * clock that jumps, and every agent is healthy.
 */

import { setMaxListeners } from "node:events";
import { CALLER_HEADER, formatApiCaller } from "../../../shared/domain/api/api-caller.ts";
import { splitTarget } from "../../../shared/domain/api/docker-api.ts";
import type { PlanReport, WhyReport } from "../../../shared/domain/api/plan-report.ts";
import type { Access, Service, UpdateStatus } from "../../../shared/domain/objects.ts";
import { localDataOf } from "../../../shared/domain/volumes/plain-folders.ts";
import type { Cost, LossReport } from "../../../shared/features/plan/loss.ts";
import { systemRng } from "../../../shared/node/clock.ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import { ClusterError, refusalOf } from "../../../shared/util/errors.ts";
import type { LogIndex, NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { labelsOf, type ManagerFeature } from "../../api/feature.ts";
import type { LossQuestion, PlanQuestion, RouterPorts } from "../../api/ports.ts";
import { type ApiAnswer, json } from "../../api/route.ts";
import { Control } from "../../control/control-server.ts";
import type { WritePorts } from "../../control/writes-server.ts";
import { startDeciding } from "../../duties/deciding-duties.ts";
import { createRouter } from "../../gateway/router.ts";
import { canaryWaitMs } from "../../orchestrator/canary.ts";
import type { RaftMember } from "../../raft/consensus.ts";
import { LoopbackConsensus } from "../../raft/host/loopback-consensus.ts";
import { NO_DETAILS } from "../../raft/node/loop-counters.ts";
import { RaftStore } from "../../store/store.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import type { MemoryOption } from "../../task-limit/limit.ts";
import { NO_USAGE } from "../../telemetry/recent-usage.ts";
import { DutyViews } from "../../topics/duty-views.ts";
import { listsFrom, VOLUME_LISTS } from "../../volumes/mounts/lists.ts";
import { STORAGE_LOOKS } from "../../volumes/mounts/looks.ts";
import { needsHome } from "../../volumes/policy.ts";
import { rightsOf } from "../access/rights.ts";
import { TRIALS } from "../encryption/trials-driver.ts";
import { SETTLE_MS } from "../rebalance/rebalance-loop.ts";
import { MovesLoop } from "../volume-moves/moves-loop.ts";
import { PLANNED_NODES } from "../volume-moves/planned-nodes.ts";
import type { AskNode } from "../volumes/plan-looks-driver.ts";
import { ChangeLog } from "./change-log.ts";
import { JumpingClock } from "./jumping-clock.ts";
import { expectLoss, jobCosts } from "./loss.ts";
import { startPlannedAgents } from "./planned-agents.ts";
import { reportOn } from "./report.ts";
import { sightOf, silenced } from "./stakes.ts";
import { isWaiting } from "./waiting.ts";
import { explainName } from "./why.ts";

/** Plain data: it may go to another thread. */
export interface PlanOrigin extends MemoryOption {
  readonly now: Instant;
  readonly index: number;
  readonly raftId: number;
  readonly nodeId: NodeId;
  readonly members: readonly RaftMember[];
  /** This machine's networks (CIDR), which new networks avoid. */
  readonly hostNetworks: readonly string[];
}

/** Longer than any delay but an update's and a restart's. */
const QUIET_MS: number = SETTLE_MS + 60_000;
const MAX_UPDATE_MS = 30 * 24 * 3_600_000;
/** Of real time, for each write. */
const MAX_WORK_MS = 20_000;
/** An inspect call. */
const SERVICE = /^\/services\/[^/]+$/;
const UNDER_WAY: ReadonlySet<UpdateStatus["state"]> = new Set(["updating", "rollback_started"]);

export class PlannedCluster {
  readonly #store: RaftStore;
  readonly #clock: JumpingClock;
  readonly #features: readonly ManagerFeature[];
  readonly #memory: PlanOrigin["memory"];
  readonly #members: PlanOrigin["members"];
  readonly #answer: (question: PlanQuestion & { readonly kind: "request" }) => Promise<ApiAnswer>;
  readonly #life = new AbortController();
  readonly #log = new ChangeLog();
  readonly #views = new DutyViews();
  /** By their ids, because a client may send a request again. */
  readonly #findings = new Map<string, Finding>();
  #begun: Promise<void> | undefined;
  #finished = true;
  /** The clock stands, because a volume's first task waits for the rest of its stack. */
  #isDeploying = false;
  readonly #questions = new SerialQueue();

  static async open(
    origin: PlanOrigin,
    image: AsyncIterable<Uint8Array>,
    features: readonly ManagerFeature[],
    ask?: AskNode,
  ): Promise<PlannedCluster> {
    const clock = new JumpingClock(origin.now);
    const store = new RaftStore({ labels: labelsOf(features), clock });
    await store.restore(origin.index as LogIndex, image);
    const plan = new PlannedCluster(origin, clock, store, features);
    // A plan sends no packets, so it expects the tunnels to work.
    plan.#views.publish(TRIALS, async () => new Map(), plan.#life.signal);
    if (ask !== undefined)
      plan.#views.publish(
        STORAGE_LOOKS,
        { ask, lastContentOf: () => undefined },
        plan.#life.signal,
      );
    return plan;
  }

  private constructor(
    origin: PlanOrigin,
    clock: JumpingClock,
    store: RaftStore,
    features: readonly ManagerFeature[],
  ) {
    const consensus = new LoopbackConsensus(store, origin);
    store.attach(consensus);
    this.#store = store;
    this.#clock = clock;
    this.#features = features;
    this.#memory = origin.memory;
    this.#members = origin.members;
    const onFindings = (findings: readonly Finding[]): void => {
      for (const finding of findings) this.#findings.set(finding.ID, finding);
    };
    const writes = { features, views: this.#views, onFindings };
    const find = createRouter(portsOf(origin, clock, store, consensus, writes));
    this.#answer = async ({ method, url, registryAuth, body, caller }) => {
      const headers = new Map([
        ["x-registry-auth", registryAuth],
        [CALLER_HEADER, formatApiCaller(caller)],
      ]);
      const header = (name: string): string | undefined => headers.get(name);
      return await find(method, url)({ header, body, signal: this.#life.signal });
    };
  }

  ask(question: PlanQuestion): Promise<ApiAnswer> {
    return this.#questions.run(() => this.#ask(question)).catch(refused);
  }

  close(): void {
    this.#life.abort();
  }

  async #ask(question: PlanQuestion): Promise<ApiAnswer> {
    const now = this.#clock.now();
    const visible = (tx: ReadTx): ReadTx => sightOf(tx, question.caller, now)[0];
    if (question.kind === "why") {
      const { name } = question;
      const why = this.#store.view((tx) => explainName(tx, name, now, this.#memory, visible(tx)));
      return json<WhyReport>(why);
    }
    // The copy's jobs end as soon as it begins to run.
    const jobs =
      question.kind === "loss" ? this.#store.view((tx) => jobCosts(visible(tx), question)) : [];
    this.#begun ??= this.#begin();
    await this.#begun;
    if (this.#isDeploying && !isPartOfDeploy(question)) await this.#settle();
    if (question.kind === "loss") return await this.#lose(question, now, jobs);
    if (question.kind === "report") {
      const Objects = this.#store.view((tx) =>
        reportOn(
          tx,
          this.#log,
          now,
          question.showsValues === true,
          rightsOf(tx, question.caller, now),
        ),
      );
      const Findings = [...this.#findings.values()];
      return json<PlanReport>({
        Objects,
        ...(Findings.length > 0 && { Findings }),
        Finished: this.#finished,
      });
    }
    if (question.lists)
      this.#views.publish(VOLUME_LISTS, listsFrom(question.lists), this.#life.signal);
    const answer = await this.#answer(question);
    if (answer.kind === "stream") {
      throw new ClusterError("UNIMPLEMENTED", "a plan runs no containers, so it has no logs");
    }
    // Only values can leave this thread.
    if (answer.kind === "list") return json(JSON.parse([...answer.parts].join("")));
    if (question.method !== "GET") await this.#settle(isPartOfDeploy(question));
    return SERVICE.test(splitTarget(question.url).path) ? asDone(answer) : answer;
  }

  async #lose(question: LossQuestion, now: Instant, jobs: readonly Cost[]): Promise<ApiAnswer> {
    const loss = this.#store.view((tx) => expectLoss(tx, question, this.#members, now));
    if (loss.waitMs !== undefined) {
      await this.#store.update((tx) => tx.update("node", silenced(loss.node, this.#clock.now())));
      await this.#settle(false, QUIET_MS + loss.waitMs);
    }
    if (!this.#finished) throw new ClusterError("UNAVAILABLE", "the plan took too long: try again");
    return json<LossReport>(this.#store.view((tx) => loss.report(tx, jobs)));
  }

  /** What is under way in the cluster ends first, so that it does not look like the plan's. */
  async #begin(): Promise<void> {
    const { signal } = this.#life;
    // Prevents Node's leak warning, as in leader-loop.ts.
    setMaxListeners(0, signal);
    const common = {
      store: this.#store,
      clock: this.#clock,
      rng: systemRng(),
      logger: silentLogger,
      memory: this.#memory,
      features: this.#features,
      usage: NO_USAGE,
    };
    const logins = this.#store.view((tx) => [...tx.all("access")]);
    await updateInParts(this.#store, logins, undefined, keepLogin);
    startDeciding(common, signal);
    new MovesLoop({ ...common, topics: PLANNED_NODES, views: new DutyViews() }).start(signal);
    startPlannedAgents(this.#store, this.#clock, signal);
    await this.#settle();
    this.#store.watch(
      () => undefined,
      ({ changes }) => {
        for (const change of changes) this.#log.note(change);
      },
    );
  }

  /**
   * Lets time pass until nothing changes any more.
   * @param mayGoOn the client may create more services at once
   */
  async #settle(mayGoOn = false, quietMs = QUIET_MS): Promise<void> {
    const startedAt = performance.now();
    const services = this.#store.view((tx) => [...tx.all("service")]);
    const scheduled = services.filter(({ schedule }) => schedule !== undefined && !schedule.paused);
    await updateInParts(this.#store, scheduled, undefined, pauseSchedule);
    const end = this.#clock.now() + MAX_UPDATE_MS;
    let index = -1;
    let quietAt = 0;
    for (;;) {
      // Everything that does not wait for the clock goes on until then.
      await new Promise<void>((resolve) => setImmediate(resolve));
      // Only the first round looks, which reads every service.
      this.#isDeploying = mayGoOn && index === -1 && this.#store.view(hasUndecidedVolumes);
      if (this.#isDeploying) return;
      const current = this.#store.view((tx) => tx.index);
      if (current !== index) quietAt = this.#clock.now() + quietMs;
      index = current;
      const isOver =
        !this.#clock.jump(Math.min(quietAt, end)) &&
        !(this.#store.view((tx) => updatesGoOn(tx, this.#log)) && this.#clock.jump(end));
      if (isOver) break;
      if (performance.now() - startedAt > MAX_WORK_MS) {
        this.#finished = false;
        break;
      }
    }
  }
}

/** The requests between the first and the last new service of a stack. */
function isPartOfDeploy(question: PlanQuestion): boolean {
  if (question.kind !== "request") return false;
  const { path } = splitTarget(question.url);
  if (question.method !== "GET") return path === "/services/create";
  return !/^\/(?:services|tasks)\b/.test(path);
}

function hasUndecidedVolumes(tx: ReadTx): boolean {
  return [...tx.all("service")].some(
    (service) =>
      localDataOf(service.spec, service.id, 1).some((one) => needsHome(service.spec, one)) &&
      tx.by("task", "service", service.id).some((task) => isWaiting(task) && !task.status.err),
  );
}

/** Runs of jobs have nothing to do with the plan, and would never end. */
function pauseSchedule(tx: WriteTx, { id }: Service): void {
  const service = tx.get("service", id);
  if (service?.schedule === undefined) return;
  tx.update("service", { ...service, schedule: { ...service.schedule, paused: true } });
}

/** The plan's clock jumps past any expiry. The manager checks the real one before each question. */
function keepLogin(tx: WriteTx, access: Access): void {
  // A client asks the plan for its login, so the end must be a date that can be printed.
  tx.update("access", { ...access, expiresMs: Date.UTC(9999, 0) });
}

/** Clients wait until a service's update is over, also if it can't go on or its canary waits. */
function asDone(answer: ApiAnswer): ApiAnswer {
  if (answer.kind !== "json" || answer.status !== 200) return answer;
  const UpdateStatus = { State: "completed", Message: "planned" };
  return json({ ...(answer.value as object), UpdateStatus });
}

/** A canary that others have left waiting goes on waiting. */
function updatesGoOn(tx: ReadTx, log: ChangeLog): boolean {
  let goOn = false;
  tx.each("service", ({ id, updateStatus, canary, spec }) => {
    goOn ||= updateStatus !== undefined && UNDER_WAY.has(updateStatus.state);
    const waits = canary?.phase === "waiting" && canaryWaitMs(spec) !== undefined;
    goOn ||= waits && log.of("service").has(id);
  });
  return goOn;
}

function refused(error: unknown): ApiAnswer {
  const { status, ...document } = refusalOf(error);
  return json(document, status);
}

function portsOf(
  origin: PlanOrigin,
  clock: JumpingClock,
  store: RaftStore,
  consensus: LoopbackConsensus,
  writes: Pick<WritePorts, "features" | "views" | "onFindings">,
): RouterPorts {
  const now = (): Instant => clock.now();
  const unable = (what: string) => (): never => {
    throw new ClusterError("UNIMPLEMENTED", `a plan ${what}`);
  };
  const control = new Control({
    ...{ store, consensus, rng: systemRng(), now },
    memory: origin.memory,
    ...writes,
    leader: { call: unable("leads itself") },
    freshSecrets: () => ({ workerSecret: "", managerSecret: "", unlockKey: new Uint8Array() }),
    prepareRotation: unable("cannot rotate the root certificate"),
    hostNetworks: () => origin.hostNetworks,
    usage: unable("has no usage"),
    liveUsage: unable("has no usage"),
    sendTaskStream: () => false,
  });
  return {
    ...{ store, consensus, control, now, logger: silentLogger },
    memory: origin.memory,
    features: writes.features,
    logs: { read: unable("has no logs") },
    events: { events: unable("has no events") },
    details: () => NO_DETAILS,
    image: () => store.image(),
    issuerOf: () => ({
      certIssuerSubject: new Uint8Array(),
      certIssuerPublicKey: new Uint8Array(),
    }),
  };
}
