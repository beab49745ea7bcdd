/**
 * Takes one host's order as far as it goes. The CA's state of the order decides each step, so it
 * does not matter where an earlier leader stopped.
 */

import type { AcmeOrder, HostCertificate } from "../../../../../shared/domain/objects.ts";
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";
import { sleep } from "../../../../../shared/node/sleep.ts";
import { backoffMs } from "../../../../../shared/util/backoff.ts";
import { newKeyPem, signingRequest, thumbprintOf } from "../keys-driver.ts";
import { covers, namesOf, readBundle } from "../pem-bundle.ts";
import { accountOf, changeRecord, type RecordChange, recordOf, withIssued } from "../records.ts";
import { AcmeError, type OrderState } from "./acme-ports.ts";
import { atStep, withoutCertificate, withSetback } from "./order-steps.ts";
import { accountDueMs, currentOf, isLimitOfDomain, openOrderOf, pausedBy } from "./schedule.ts";
import { type AcmeSession, putAccount } from "./session-driver.ts";

const POLL = { firstMs: 250, mostMs: 10_000 };
/** After this time the host gives its turn to others, and continues the order later. */
const TURN_MS = 120_000;

/** Stores the certificate or the failure. Rejects only if it can store neither. */
export async function runOrder(session: AcmeSession, host: HostName): Promise<void> {
  try {
    await new OrderRun(session, host).run();
  } catch (error) {
    if (!(error instanceof AcmeError)) throw error;
    await session.write((tx, account, now) => {
      const before = error.setback.cause === "limited" ? [...tx.all("hostCertificate")] : [];
      changeRecord(tx, host, (record) => withSetback(record, error.setback, account, now));
      const { failure } = recordOf(tx, host);
      if (failure?.cause === "limited" && !isLimitOfDomain(host, failure, before, account)) {
        putAccount(tx, pausedBy(account, failure));
      }
      // The CA has lost its data, so the leader registers the key again.
      const { url, ...unregistered } = account;
      if (error.type === "accountDoesNotExist") putAccount(tx, unregistered);
    });
    session.ports.logger.warn({ host, error: error.message }, "cannot get a certificate yet");
  }
}

class OrderRun {
  readonly #session: AcmeSession;
  readonly #host: HostName;
  #hasChecked = false;
  /** What the self-check has seen that may explain a failed validation. */
  #doubt = "";
  /** The requests that this run has sent, each with the CA's refusal of it. */
  readonly #sent = new Map<"validating" | "finalizing", AcmeError | undefined>();

  constructor(session: AcmeSession, host: HostName) {
    this.#session = session;
    this.#host = host;
  }

  async run(): Promise<void> {
    const { account, authority, signal, ports } = this.#session;
    const { clock, store } = ports;
    const record = store.view((tx) => recordOf(tx, this.#host));
    const order = openOrderOf(record, account, clock.now()) ?? (await this.#place(record));
    if (order === undefined) return;
    for (let polls = 1, waitedMs = 0; waitedMs < TURN_MS; polls++) {
      if (this.#isPaused()) return;
      const state = await authority.readOrder(order.url);
      if (state.status === "valid") return this.#receive(order, state);
      const askedMs = (await this.#advance(order, state)) ?? 0;
      const pauseMs = Math.max(backoffMs(POLL, polls), Math.min(askedMs, TURN_MS));
      await sleep(clock, pauseMs, signal);
      signal.throwIfAborted();
      waitedMs += pauseMs;
    }
    throw new AcmeError("unreachable", "the CA has not finished the order yet");
  }

  /** Another host's order may have met a 429 in the meantime. */
  #isPaused(): boolean {
    const { store, clock } = this.#session.ports;
    const account = store.view(accountOf) ?? this.#session.account;
    return accountDueMs(account, clock.now()) > clock.now();
  }

  async #place(record: HostCertificate): Promise<AcmeOrder | undefined> {
    const { account, authority, ports } = this.#session;
    await this.#checkOnce();
    if (this.#isPaused()) return undefined;
    const order: AcmeOrder = {
      url: await authority.placeOrder(this.#host, currentOf(record, account)?.chainPem),
      accountUrl: account.url ?? "",
      keyPem: newKeyPem(),
      step: "placed",
      placedMs: ports.clock.now(),
    };
    await this.#change((stored) => ({ ...stored, order }));
    return order;
  }

  /** Resolves with the pause that the CA asks for. */
  async #advance(order: AcmeOrder, state: OrderState): Promise<number | undefined> {
    const { authority } = this.#session;
    if (state.status === "processing") return state.retryAfterMs;
    if (state.status === "ready") {
      const request = await signingRequest(this.#host, order.keyPem);
      await this.#sendOnce("finalizing", () => authority.finalize(state.finalizeUrl, request));
      return undefined;
    }
    if (state.status === "invalid") await this.#change(withoutCertificate);
    const authorization = await authority.readAuthorization(state.authorizationUrl);
    if (state.status === "invalid" || authorization.status === "failed") {
      const why = authorization.error ?? state.error ?? "it gave no reason";
      throw new AcmeError("refused", `the CA has declined the order: ${why}${this.#doubt}`);
    }
    if (authorization.status === "unanswered") {
      await this.#checkOnce();
      await this.#sendOnce("validating", () => authority.validate(authorization.challengeUrl));
    }
    return authorization.retryAfterMs;
  }

  /**
   * The CA refuses a request if the last leader's has arrived just before it. So a refusal counts
   * only when the order is still at the same step afterwards.
   */
  async #sendOnce(step: "validating" | "finalizing", send: () => Promise<void>): Promise<void> {
    const refusal = this.#sent.get(step);
    if (refusal !== undefined) {
      await this.#change(withoutCertificate);
      throw refusal;
    }
    if (this.#sent.has(step)) return;
    await this.#session.write((tx, account, now) =>
      changeRecord(tx, this.#host, (record) => atStep(record, step, account, now)),
    );
    this.#sent.set(step, undefined);
    await send().catch((error: unknown) => {
      if (!(error instanceof AcmeError) || error.setback.cause !== "refused") throw error;
      this.#sent.set(step, error);
    });
  }

  /** A wrong DNS record then costs nothing of the CA's limits. */
  async #checkOnce(): Promise<void> {
    const { account, ports, signal } = this.#session;
    if (this.#hasChecked || account.skipsSelfCheck || account.keyPem === undefined) return;
    const thumbprint = thumbprintOf(account.keyPem);
    const problem = await ports.outside.selfCheck(this.#host, thumbprint, signal, (doubt) => {
      this.#doubt = `. ${doubt}`;
    });
    if (problem !== undefined) throw new AcmeError("self-check", problem);
    this.#hasChecked = true;
  }

  async #receive(order: AcmeOrder, { certificateUrl }: OrderState): Promise<void> {
    const host = this.#host;
    const chainPem = await this.#session.authority.download(certificateUrl);
    const bundle = readBundle(`${chainPem}\n${order.keyPem}`);
    if ("problem" in bundle) {
      throw new AcmeError("refused", `the CA's answer, with the order's key, ${bundle.problem}`);
    }
    if (!covers(bundle, host)) {
      throw new AcmeError("refused", `the CA has sent a certificate for ${namesOf(bundle)}`);
    }
    await this.#session.write((tx, { directory }, now) =>
      changeRecord(tx, host, (record) => withIssued(record, bundle, directory, now)),
    );
    const expires = new Date(bundle.notAfterMs).toISOString();
    this.#session.ports.logger.info({ host, issuer: bundle.issuer, expires }, "got a certificate");
  }

  #change(change: RecordChange): Promise<void> {
    return this.#session.write((tx) => changeRecord(tx, this.#host, change));
  }
}
