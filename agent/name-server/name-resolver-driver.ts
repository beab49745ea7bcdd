/** Answers DNS queries from the index, or forwards them. */

import { isWithin } from "../../shared/domain/network/segments.ts";
import { entryOpening } from "../../shared/features/previews/open-hosts.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { HostPort } from "../../shared/util/host-port.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { IpAddress } from "../../shared/util/ip.ts";
import type { NetworkUpdate } from "../network/model.ts";
import type { DnsTransport } from "./forward-driver.ts";
import { addressesIn, nameExists, type Query, readQuery, writeReply } from "./message.ts";
import { NameIndex, plainAddress, plainName } from "./name-index.ts";
import type { TaskFacts } from "./name-server-protocol.ts";
import { type Asker, askerOf, resolve, taskAsker } from "./resolve.ts";

export interface NameResolverOptions {
  readonly nodeId: NodeId;
  readonly clock: Clock;
  /**
   * Returns a number that chooses which record comes first in an answer. It is random, because a
   * counter would fall into step with clients' query patterns (A, then AAAA).
   */
  readonly turn: () => number;
  readonly hostResolvers: () => readonly string[];
  readonly forward: (
    question: Buffer,
    resolvers: readonly HostPort[],
    transport: DnsTransport,
  ) => Promise<Buffer | undefined>;
  /** Lets the confined tasks that have this open host connect to the addresses. */
  readonly open: (host: string, addresses: readonly IpAddress[]) => Promise<void>;
  readonly onBlocked: (previewId: string, name: string) => void;
}

export interface Place {
  readonly source: string;
  readonly transport: DnsTransport;
}

/**
 * A new task's queries wait at most this long for its virtual addresses, which usually work about
 * 50 ms after the container's start. The limit is below the 5 s after which resolvers give up.
 */
const PROGRAMMING_BOUND_MS = 4_000;
/**
 * Queries of another agent's task wait only this long, since that agent tells this server nothing.
 */
const UNTOLD_BOUND_MS = 500;
/** Each forwarded query holds a socket. Queries beyond this number fail at once. */
const MAX_FORWARDED = 1_000;
const DNS_PORT = 53;

export class NameResolver {
  readonly #index = new NameIndex();
  readonly #options: NameResolverOptions;
  readonly #tasks = new Map<TaskId, TaskFacts>();
  /** The queries of these tasks are answered without a wait. */
  readonly #ready = new Set<TaskId>();
  readonly #waits = new Map<
    TaskId,
    { readonly end: AbortController; readonly over: Promise<void> }
  >();
  #forwarded = 0;

  constructor(options: NameResolverOptions) {
    this.#options = options;
  }

  apply(update: NetworkUpdate): void {
    this.#index.apply(update);
    for (const taskId of this.#ready) {
      const [member] = this.#index.model.membersOf(taskId);
      if (member === undefined && !this.#tasks.has(taskId)) this.#ready.delete(taskId);
    }
  }

  /** Replaces what was known of the task. */
  know(taskId: TaskId, facts: TaskFacts): void {
    this.#tasks.set(taskId, facts);
    if (facts.programmed === true) this.#letGo(taskId);
  }

  gone(taskId: TaskId): void {
    this.#letGo(taskId);
    this.#ready.delete(taskId);
    this.#tasks.delete(taskId);
  }

  #letGo(taskId: TaskId): void {
    this.#ready.add(taskId);
    this.#waits.get(taskId)?.end.abort();
    this.#waits.delete(taskId);
  }

  /** Returns the newest task with the address, because an ended task's address may be reused. */
  #taskAt(address: string): TaskId | undefined {
    return [...this.#tasks].findLast(([, { addresses }]) => addresses?.includes(address))?.[0];
  }

  #gateways(): readonly string[] {
    const gateways = [...this.#index.model.networks()].flatMap(({ subnets, ingress }) =>
      ingress ? [] : subnets.map(({ gateway }) => gateway),
    );
    return [...new Set(gateways)].filter((one) => one !== "");
  }

  /** Returns the answer to a query, or undefined if the server must send none. */
  async answer(bytes: Buffer, place: Place): Promise<Buffer | undefined> {
    const query = readQuery(bytes);
    if (query.kind === "ignored") return undefined;
    if (query.kind === "refused") return query.reply;
    await this.#untilProgrammed(this.#askerAt(place), place);
    // The asker is looked up again, since tasks may have changed during the wait.
    const found = this.#askerAt(place);
    const [member] = found.taskId === "" ? [] : this.#index.model.membersOf(found.taskId);
    const confinement = found.confined ? undefined : member?.confinement;
    const name = plainName(query.name);
    const openHost = confinement && entryOpening(confinement.openHosts, name);
    const asker = confinement && openHost === undefined ? { ...found, confined: true } : found;
    const limit = place.transport === "udp" ? query.udpSize : undefined;
    // A container on internal networks may still ask a name server that is on one of them.
    const confined = asker.confined && this.#resolversOf(asker).length === 0;
    const verdict = resolve(this.#index, { ...asker, confined }, query, this.#options.turn());
    switch (verdict.kind) {
      case "answer":
        return writeReply(query, "NOERROR", verdict.records, limit);
      case "no-data":
        return writeReply(query, "NOERROR", []);
      case "no-name":
        if (confinement && openHost === undefined)
          this.#options.onBlocked(confinement.previewId, name);
        return writeReply(query, "NXDOMAIN", []);
      case "forward": {
        // The task's own choice of a name server could open any address.
        const from: Asker = openHost === undefined ? asker : { ...asker, taskId: "" };
        const answer = await this.#forward(query, bytes, from, place.transport);
        if (openHost !== undefined) await this.#options.open(openHost, addressesIn(answer));
        if (verdict.otherwise === undefined || nameExists(answer)) return answer;
        return writeReply(query, "NOERROR", verdict.otherwise, limit);
      }
    }
  }

  #askerAt({ source }: Place): Asker {
    const { nodeId } = this.#options;
    const asker = askerOf(this.#index, source, nodeId);
    if (asker.taskId === "") return asker;
    const { beside, checkedNames = [] } = this.#tasks.get(asker.taskId) ?? {};
    const whole =
      beside === undefined ? asker : taskAsker(this.#index, asker.taskId, nodeId, beside);
    return { ...whole, checkedNames };
  }

  /**
   * Waits until the asker's virtual addresses work, or the time is up. A container may query before
   * the managers have reported its task, so its address also identifies it.
   */
  async #untilProgrammed(asker: Asker, { source }: Place): Promise<void> {
    const taskId = asker.taskId || this.#taskAt(plainAddress(source));
    if (taskId === undefined || this.#ready.has(taskId)) return;
    const ours = asker.taskId === "" || asker.nodeId === this.#options.nodeId;
    const wait = this.#waits.get(taskId) ?? this.#wait(taskId, ours);
    await wait.over;
  }

  /** Starts the task's only wait, which all its queries share. */
  #wait(taskId: TaskId, ours: boolean): { readonly over: Promise<void> } {
    const end = new AbortController();
    const boundMs = ours ? PROGRAMMING_BOUND_MS : UNTOLD_BOUND_MS;
    const over = sleep(this.#options.clock, boundMs, end.signal).then(() => {
      if (!end.signal.aborted) this.#letGo(taskId);
    });
    const wait = { end, over };
    this.#waits.set(taskId, wait);
    return wait;
  }

  async #forward(
    query: Query,
    bytes: Buffer,
    asker: Asker,
    transport: DnsTransport,
  ): Promise<Buffer> {
    const resolvers = this.#resolversOf(asker);
    if (resolvers.length === 0 || this.#forwarded >= MAX_FORWARDED) {
      return writeReply(query, "SERVFAIL", []);
    }
    this.#forwarded++;
    try {
      const answer = await this.#options.forward(bytes, resolvers, transport);
      return answer ?? writeReply(query, "SERVFAIL", []);
    } finally {
      this.#forwarded--;
    }
  }

  #resolversOf({ taskId, confined, networks }: Asker): readonly HostPort[] {
    const chosen = taskId === "" ? [] : (this.#tasks.get(taskId)?.resolvers ?? []);
    const isInside = (host: string): boolean =>
      networks.some(({ subnets }) => subnets.some((one) => isWithin(one, plainAddress(host))));
    const outside = (): readonly string[] =>
      chosen.length > 0 ? chosen : this.#options.hostResolvers();
    const servers = confined ? chosen.filter(isInside) : outside();
    const own = new Set(this.#gateways());
    // The bridges' addresses are left out, because only containers get answers there.
    return servers
      .filter((host) => !own.has(plainAddress(host)))
      .map((host) => ({ host, port: DNS_PORT }));
  }
}
