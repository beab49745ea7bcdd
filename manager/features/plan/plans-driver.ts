/**
 * A manager's open plans. Each has a thread of its own, so that neither its work nor its memory
 * delays the manager, which only encodes its state, a little at a time.
 */

import { Worker } from "node:worker_threads";
import { type ApiCaller, SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { QUORUM_LOST } from "../../../shared/domain/verdict/problem.ts";
import type { Content } from "../../../shared/domain/volumes/looks-topic.ts";
import type { Indispensable, SoleImage } from "../../../shared/features/plan/loss.ts";
import { hostNetworks } from "../../../shared/node/host-networks.ts";
import { IS_BUILT, packageFile } from "../../../shared/node/package-file.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import type { Clock, Timer } from "../../../shared/util/clock.ts";
import { parseJson } from "../../../shared/util/document.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import { type NodeId, newId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import type { PlanAnswers, PlanQuestion, Plans } from "../../api/ports.ts";
import { PROBLEM_SOURCE } from "../../api/problem-source.ts";
import { type LeaderRequests, NO_BYTES } from "../../api/requests.ts";
import type { ApiAnswer } from "../../api/route.ts";
import { REQUEST_TIMEOUT_MS } from "../../api/timeout.ts";
import type { Consensus, RaftMember, StateImage } from "../../raft/consensus.ts";
import type { Store } from "../../store/types.ts";
import type { MemoryOption } from "../../task-limit/limit.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import type { CopiedLists } from "../../volumes/mounts/lists.ts";
import type { Look } from "../../volumes/mounts/looks.ts";
import { membersDespite } from "../problems/nodes/quorum.ts";
import { type AskNode, throughLeader } from "../volumes/plan-looks-driver.ts";
import { indispensableIn, tiesIn } from "./indispensable.ts";
import { PlannedCluster, type PlanOrigin } from "./planned-cluster-driver.ts";
import { type Shortage, shortagesIn } from "./shortage.ts";
import type { Tie } from "./stakes.ts";
import { sightOf } from "./stakes.ts";

export interface PlansOptions extends MemoryOption {
  readonly store: Store;
  readonly image: () => StateImage;
  readonly consensus: Consensus;
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly features: readonly ManagerFeature[];
  /** Has the list of problems, with which the answers about a node's loss must agree. */
  readonly views?: ViewReader;
  /** Asks the leader which volumes the nodes have, and what those hold. */
  readonly control?: Pick<LeaderRequests, "actOnCluster">;
}

export type ToPlan =
  /** Undefined after the image's last chunk. */
  | { readonly kind: "chunk"; readonly chunk: Uint8Array | undefined }
  | { readonly kind: "content"; readonly seq: number; readonly content: Content }
  | { readonly kind: "ask"; readonly seq: number; readonly question: PlanQuestion };

export type FromPlan =
  | { readonly kind: "pull" | "open" }
  | { readonly kind: "failed"; readonly message: string }
  | { readonly kind: "look"; readonly seq: number; readonly look: Look }
  | { readonly kind: "answer"; readonly seq: number; readonly answer: ApiAnswer };

/** Each takes as much memory as the manager's own state. */
export const MAX_OPEN = 4;
/** Limited callers leave one plan to the admins, and each leaves one to the others. */
const MAX_OF_LIMITED = 3;
const MAX_OF_A_LOGIN = 2;
/** Without a question. */
const MAX_IDLE_MS = 5 * 60_000;
/** All clients get a search's tied tasks for the square of its time: 1 s after 50 ms, 80 s after 300. */
const FREE_WORK_MS = 20;
const MAX_PAUSE_MS = 5 * 60_000;

interface OpenPlan {
  ask(question: PlanQuestion): Promise<ApiAnswer>;
  close(): void;
}

interface Entry {
  readonly plan: Promise<OpenPlan>;
  /** The id of the limited login that has opened it. */
  readonly accessId: string | undefined;
  idle: Timer;
  lists?: Promise<CopiedLists>;
}

export class PlanThreads implements Plans {
  readonly #options: PlansOptions;
  readonly #open = new Map<string, Entry>();
  #tied = {
    ties: [] as readonly Tie[],
    shortages: [] as readonly Shortage[],
    index: -1,
    atMs: 0,
    pauseMs: 0,
  };

  constructor(options: PlansOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#open.size;
  }

  async open(signal: AbortSignal, caller: ApiCaller): Promise<string> {
    const { consensus, image, rng, features } = this.#options;
    await consensus.readBarrier(withTimeout(signal, REQUEST_TIMEOUT_MS));
    const accessId = this.#limitedIdOf(caller);
    this.#checkRoom(caller.name, accessId);
    const state = image();
    const origin = this.#originAt(state.index);
    const askNode = throughLeader(this.#options.control);
    const plan = IS_BUILT
      ? openThread(origin, state, askNode)
      : openHere(origin, state, features, askNode);
    const id = newId<string>(rng);
    this.#open.set(id, { plan, accessId, idle: this.#closeLater(id) });
    try {
      await plan;
      // No client knows its ID.
      signal.throwIfAborted();
    } catch (error) {
      await this.close(id, SKEPD);
      throw error;
    }
    return id;
  }

  ask<Question extends PlanQuestion>(
    id: string,
    question: Question,
  ): Promise<PlanAnswers[Question["kind"]]>;
  async ask(id: string, question: PlanQuestion): Promise<ApiAnswer> {
    const entry = this.#entryFor(id, question.caller);
    if (entry === undefined) throw new ClusterError("NOT_FOUND", `plan ${id} not found`);
    entry.idle.cancel();
    try {
      const isWrite = question.kind === "request" && question.method !== "GET";
      if (!isWrite || entry.lists !== undefined) return await (await entry.plan).ask(question);
      entry.lists = this.#volumeLists();
      return await (await entry.plan).ask({ ...question, lists: await entry.lists });
    } finally {
      entry.idle.cancel();
      if (this.#open.has(id)) entry.idle = this.#closeLater(id);
    }
  }

  async close(id: string, caller: ApiCaller): Promise<void> {
    const entry = this.#entryFor(id, caller);
    if (entry === undefined) return;
    this.#open.delete(id);
    entry.idle.cancel();
    await entry.plan.then(
      (plan) => plan.close(),
      () => {},
    );
  }

  indispensable(caller: ApiCaller, soleImages: readonly SoleImage[] = []): Indispensable {
    const { store, clock } = this.#options;
    const [atMs, members] = [clock.now(), this.#members()];
    return store.view((tx) => {
      if (this.#tied.index !== tx.index && Math.abs(atMs - this.#tied.atMs) >= this.#tied.pauseMs) {
        const [ties, shortages] = [tiesIn(tx, atMs), shortagesIn(tx, atMs)];
        const pauseMs = Math.min(Math.max(0, clock.now() - atMs - FREE_WORK_MS) ** 2, MAX_PAUSE_MS);
        this.#tied = { ties, shortages, index: tx.index, atMs, pauseMs };
      }
      const { ties, shortages } = this.#tied;
      return indispensableIn(sightOf(tx, caller, atMs), ties, members, soleImages, shortages);
    });
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#open.keys()].map((id) => this.close(id, SKEPD)));
  }

  async #volumeLists(): Promise<CopiedLists> {
    const asked = { action: "copy-volume-lists", argumentsJson: NO_BYTES };
    const signal = withTimeout(new AbortController().signal, REQUEST_TIMEOUT_MS);
    const result = await this.#options.control?.actOnCluster(asked, signal);
    return result === undefined ? {} : (parseJson(result.answerJson) as CopiedLists);
  }

  /** For a limited caller, the plans of others are missing. */
  #entryFor(id: string, caller: ApiCaller): Entry | undefined {
    const entry = this.#open.get(id);
    const accessId = this.#limitedIdOf(caller);
    return accessId === undefined || entry?.accessId === accessId ? entry : undefined;
  }

  #limitedIdOf(caller: ApiCaller): string | undefined {
    if (caller.kind !== "login") return undefined;
    const role = this.#options.store.view((tx) => tx.get("access", caller.accessId)?.role);
    return role === "admin" ? undefined : caller.accessId;
  }

  #checkRoom(name: string, limitedId: string | undefined): void {
    const held = [...this.#open.values()].flatMap(({ accessId }) => accessId ?? []);
    const check = (who: string, count: number, most: number): void => {
      if (count < most) return;
      const message = `${who} ${most} open plans already: try again when one is done`;
      throw new ClusterError("UNAVAILABLE", message, { reason: { kind: "too-many-plans" } });
    };
    check("this manager has", this.#open.size, MAX_OPEN);
    if (limitedId === undefined) return;
    check(`${name} has`, held.filter((id) => id === limitedId).length, MAX_OF_A_LOGIN);
    check("the teams have", held.length, MAX_OF_LIMITED);
  }

  #members(): readonly RaftMember[] {
    const { consensus, views } = this.#options;
    const problems = views?.read(PROBLEM_SOURCE)?.list().problems ?? [];
    // Endless elections name all managers, and blame none.
    const judged = problems.filter(({ id }) => !id.startsWith(QUORUM_LOST));
    return membersDespite(judged, consensus.status().members);
  }

  #closeLater(id: string): Timer {
    return this.#options.clock.after(MAX_IDLE_MS, () => void this.close(id, SKEPD));
  }

  #originAt(index: number): PlanOrigin {
    const { consensus, nodeId, clock } = this.#options;
    const { raftId } = consensus.status();
    const members = this.#members();
    const now = clock.now();
    const memory = { reported: new Map(this.#options.memory?.reported) };
    return { now, index, raftId, nodeId, members, memory, hostNetworks: hostNetworks() };
  }
}

async function openHere(
  origin: PlanOrigin,
  image: StateImage,
  features: readonly ManagerFeature[],
  askNode: AskNode,
): Promise<OpenPlan> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* image.chunks();
  }
  return await PlannedCluster.open(origin, chunks(), features, askNode);
}

function openThread(origin: PlanOrigin, image: StateImage, askNode: AskNode): Promise<OpenPlan> {
  const program = packageFile("dist/manager/process/plan-thread-main.js");
  const worker = new Worker(program, { workerData: origin, name: "plan" });
  const post = (message: ToPlan): void => worker.postMessage(message);
  const chunks = image.chunks()[Symbol.iterator]();
  const asked = new Map<
    number,
    { resolve: (answer: ApiAnswer) => void; reject: (error: Error) => void }
  >();
  let seq = 0;
  let gone: Error | undefined;
  const plan: OpenPlan = {
    ask: (question) =>
      new Promise((resolve, reject) => {
        if (gone !== undefined) return reject(gone);
        asked.set(++seq, { resolve, reject });
        post({ kind: "ask", seq, question });
      }),
    close: () => void worker.terminate(),
  };
  return new Promise((resolve, reject) => {
    const end = (message: string): void => {
      gone ??= new ClusterError("UNAVAILABLE", `the plan ended: ${message}`);
      reject(gone);
      for (const one of asked.values()) one.reject(gone);
      asked.clear();
    };
    worker.on("message", (message: FromPlan) => {
      switch (message.kind) {
        case "pull":
          post({ kind: "chunk", chunk: chunks.next().value });
          break;
        case "open":
          resolve(plan);
          break;
        case "failed":
          end(message.message);
          void worker.terminate();
          break;
        case "look":
          void askNode(message.look).then((content) =>
            post({ kind: "content", seq: message.seq, content }),
          );
          break;
        case "answer":
          asked.get(message.seq)?.resolve(message.answer);
          asked.delete(message.seq);
      }
    });
    worker.on("error", (error) => end(messageOf(error)));
    worker.on("exit", () => end("it was closed"));
  });
}
