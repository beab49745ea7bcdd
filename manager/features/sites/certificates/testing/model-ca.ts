/** A CA on the tests' clock. It enforces no limit, and records what a limit would count. */

import { readSigningRequest } from "../../../../../shared/node/x509.ts";
import type { Clock } from "../../../../../shared/util/clock.ts";
import { AcmeError, type Authority, type OrderState, type Suggestion } from "../acme/acme-ports.ts";
import { DAY_MS, signed } from "./bundles.ts";

interface ModelOrder {
  readonly host: string;
  readonly replaces: string | undefined;
  status: OrderState["status"];
  chain?: string;
}

export type Call = keyof Authority;

export class ModelCa {
  readonly #clock: Clock;
  readonly orders: ModelOrder[] = [];
  readonly requests: { readonly call: Call; readonly atMs: number }[] = [];
  readonly failedValidationsMs: number[] = [];
  readonly issuedMs: number[] = [];
  readonly accountKeys = new Set<string>();
  lifeMs = 90 * DAY_MS;
  /** The hosts whose DNS leads somewhere else. */
  readonly astray = new Set<string>();
  /** The hosts that pass the self-check, but whose dead address the CA chooses. */
  readonly halfDead = new Set<string>();
  suggest: () => Suggestion | undefined = () => undefined;
  /** Runs before the CA acts on a request, and may throw its answer. */
  before: (call: Call, first: unknown) => void = () => {};
  /** Runs after the CA has acted, and before the leader gets the answer. */
  after: (call: Call) => void = () => {};

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  connect(keyPem: string, signal: AbortSignal): Authority {
    const calls = Object.entries(this.#calls(keyPem)).map(([name, act]) => [
      name,
      async (...given: unknown[]) => {
        const call = name as Call;
        signal.throwIfAborted();
        this.requests.push({ call, atMs: this.#clock.now() });
        this.before(call, given[0]);
        const answer = await act(...given);
        this.after(call);
        signal.throwIfAborted();
        return answer;
      },
    ]);
    return Object.fromEntries(calls);
  }

  #calls(keyPem: string): Authority {
    const orderAt = (url: string): ModelOrder => this.orders[Number(url)];
    return {
      register: async () => {
        this.accountKeys.add(keyPem);
        return { url: `account-${[...this.accountKeys].indexOf(keyPem)}`, termsUrl: "terms" };
      },
      placeOrder: async (host, replaces) =>
        String(this.orders.push({ host, replaces, status: "pending" }) - 1),
      readOrder: async (url) => ({
        status: orderAt(url).status,
        authorizationUrl: url,
        finalizeUrl: url,
        certificateUrl: url,
      }),
      readAuthorization: async (url) =>
        orderAt(url).status === "invalid"
          ? { status: "failed", challengeUrl: url, error: "connection refused" }
          : { status: "unanswered", challengeUrl: url },
      validate: async (url) => {
        const order = orderAt(url);
        const fails = this.astray.has(order.host) || this.halfDead.has(order.host);
        order.status = fails ? "invalid" : "ready";
        if (order.status === "invalid") this.failedValidationsMs.push(this.#clock.now());
      },
      finalize: async (url, request) => {
        const order = orderAt(url);
        if (order.status !== "ready") throw new AcmeError("refused", "the order is not ready");
        order.status = "processing";
        const now = this.#clock.now();
        this.issuedMs.push(now);
        order.chain = await signed([order.host], readSigningRequest(request), now, this.lifeMs);
        order.status = "valid";
      },
      download: async (url) => orderAt(url).chain ?? "",
      readRenewal: async () => this.suggest(),
    };
  }
}

/** Returns the largest number of these times in any window of that length. */
export function mostWithin(times: readonly number[], windowMs: number): number {
  const from = (start: number): number =>
    times.filter((t) => t >= start && t < start + windowMs).length;
  return Math.max(0, ...times.map(from));
}
