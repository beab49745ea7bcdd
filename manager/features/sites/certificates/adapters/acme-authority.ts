/** Speaks to an ACME CA through acme-client's low-level calls. */
import { Agent } from "node:https";
import type { AcmeAccount } from "../../../../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../../../../shared/domain/version.ts";
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";
import { sleep } from "../../../../../shared/node/sleep.ts";
import { bounded } from "../../../../../shared/node/with-timeout.ts";
import { renewalIdOf } from "../../../../../shared/node/x509.ts";
import type { Clock, Instant } from "../../../../../shared/util/clock.ts";
import { show } from "../../../../../shared/util/document.ts";
import { ClusterError, messageOf } from "../../../../../shared/util/errors.ts";
import { plainLine } from "../../../../../shared/util/plain-text.ts";
import {
  AcmeError,
  type Authority,
  type AuthorizationState,
  type OrderState,
  type Suggestion,
} from "../acme/acme-ports.ts";
import {
  type Directory,
  errorOfReply,
  isHttpsUrl,
  parseAuthorization,
  parseDirectory,
  parseOrder,
  parseRenewal,
  parseRetryAfter,
} from "../acme/replies.ts";
import { newSigner, type Reply, type Signer } from "./acme-library.ts";

const REQUEST_MS = 30_000;
const MAX_REPLY_BYTES = 256 << 10;
const BAD_NONCE_RETRIES = 10;
/** A CA forgets its nonces, so an old one would only cost a refused request. */
const NONCE_LIFE_MS = 60_000;
/** Let's Encrypt reads from replicas, which may not have a new order, or a part of it, for a moment. */
const NOT_FOUND_PAUSES_MS = [500, 1_000, 2_000, 4_000, 8_000];
const UNTRUSTED = /self.signed|unable to (?:verify|get)/i;

type KeyedAccount = AcmeAccount & { readonly keyPem: string };

export class AcmeAuthority implements Authority {
  readonly #account: KeyedAccount;
  readonly #clock: Clock;
  readonly #signal: AbortSignal;
  readonly #signer: Signer;
  /** The unused nonces of the CA's answers, oldest first. Each saves a request. */
  #nonces: { readonly nonce: string; readonly atMs: Instant }[] = [];

  constructor(account: KeyedAccount, clock: Clock, signal: AbortSignal) {
    const { directory, keyPem, binding, caPem } = account;
    [this.#account, this.#clock, this.#signal] = [account, clock, signal];
    this.#signer = newSigner({
      directoryUrl: directory,
      accountKey: keyPem,
      ...(binding && { externalAccountBinding: { kid: binding.keyId, hmacKey: binding.hmacKey } }),
    });
    this.#signer.maxBadNonceRetries = BAD_NONCE_RETRIES;
    const askForNonce = this.#signer.getNonce.bind(this.#signer);
    this.#signer.getNonce = async () => this.#takeNonce() ?? askForNonce();
    const send = this.#signer.request.bind(this.#signer);
    const transport = {
      httpsAgent: new Agent(caPem === undefined ? {} : { ca: caPem }),
      proxy: false,
      maxRedirects: 0,
      maxContentLength: MAX_REPLY_BYTES,
    };
    this.#signer.request = (url, method, options) =>
      this.#exchange(url, method, (bound) => {
        const headers = { "User-Agent": `skep/${SKEP_VERSION} node-acme-client` };
        return send(url, method, { ...options, ...transport, headers, signal: bound });
      });
  }

  register(): Promise<{ readonly url: string; readonly termsUrl?: string }> {
    return this.#parsing(async () => {
      const { newAccount, termsUrl, needsBinding } = await this.#directory();
      if (needsBinding && this.#account.binding === undefined) {
        const remedy = "give `skep http acme` its --eab-kid and --eab-key-file";
        throw new AcmeError("refused", `the CA needs an external account binding: ${remedy}`);
      }
      const contact = [`mailto:${this.#account.email}`];
      const payload = { contact, termsOfServiceAgreed: true };
      const options = { includeExternalAccountBinding: true };
      const reply = this.#accepted(await this.#signer.signedRequest(newAccount, payload, options));
      const url = locationOf(reply);
      // The CA ignores the payload if it knows the key.
      if (reply.status === 200) {
        this.#accepted(await this.#signer.signedRequest(url, { contact }, { kid: url }));
      }
      return { url, ...(termsUrl !== undefined && { termsUrl }) };
    });
  }

  placeOrder(host: HostName, replacesPem?: string): Promise<string> {
    return this.#parsing(async () => {
      const { newOrder, renewalInfo } = await this.#directory();
      const identifiers = [{ type: "dns", value: host }];
      const replaces = renewalInfo && replacesPem && renewalIdOf(replacesPem);
      if (!replaces) return locationOf(await this.#post(newOrder, { identifiers }));
      try {
        return locationOf(await this.#post(newOrder, { identifiers, replaces }));
      } catch (error) {
        // An earlier order may have named that certificate, or another account may own it.
        const isAnswer = error instanceof AcmeError && error.type !== "";
        if (!isAnswer || error.setback.cause === "limited") throw error;
        return locationOf(await this.#post(newOrder, { identifiers }));
      }
    });
  }

  readOrder(url: string): Promise<OrderState> {
    return this.#read(() => this.#post(url, null), parseOrder);
  }

  readAuthorization(url: string): Promise<AuthorizationState> {
    return this.#read(() => this.#post(url, null), parseAuthorization);
  }

  async validate(challengeUrl: string): Promise<void> {
    await this.#parsing(() => this.#post(challengeUrl, {}));
  }

  async finalize(url: string, requestPem: string): Promise<void> {
    const der = Buffer.from(requestPem.replaceAll(/-----[A-Z ]+-----/g, ""), "base64");
    await this.#parsing(() => this.#post(url, { csr: der.toString("base64url") }));
  }

  async download(url: string): Promise<string> {
    const { data } = await this.#parsing(() => this.#post(url, null));
    return typeof data === "string" ? data : "";
  }

  async readRenewal(chainPem: string): Promise<Suggestion | undefined> {
    const { renewalInfo } = await this.#parsing(() => this.#directory());
    const id = renewalIdOf(chainPem);
    if (renewalInfo === undefined || id === undefined) return undefined;
    const url = `${renewalInfo.replace(/\/$/, "")}/${id}`;
    return this.#read(() => this.#signer.request(url, "get"), parseRenewal);
  }

  async #directory(): Promise<Directory> {
    return parseDirectory(await this.#signer.getDirectory());
  }

  async #post(url: string, payload: object | null): Promise<Reply> {
    const options = { kid: this.#account.url };
    let reply = await this.#signer.signedRequest(url, payload, options);
    for (const pauseMs of NOT_FOUND_PAUSES_MS) {
      if (reply.status !== 404) break;
      await sleep(this.#clock, pauseMs, this.#signal);
      reply = await this.#signer.signedRequest(url, payload, options);
    }
    const nonce = this.#accepted(reply).headers["replay-nonce"];
    if (typeof nonce === "string") this.#nonces.push({ nonce, atMs: this.#clock.now() });
    return reply;
  }

  #takeNonce(): string | undefined {
    this.#nonces = this.#nonces.filter(({ atMs }) => this.#clock.now() < atMs + NONCE_LIFE_MS);
    return this.#nonces.pop()?.nonce;
  }

  #read<Value extends object>(
    ask: () => Promise<Reply>,
    parse: (document: unknown) => Value,
  ): Promise<Value & { readonly retryAfterMs: number | undefined }> {
    return this.#parsing(async () => {
      const reply = await ask();
      return { ...parse(reply.data), retryAfterMs: this.#retryAfterOf(reply) };
    });
  }

  /**
   * Bounds one request, also those for the directory and for nonces, whose status the library does
   * not pass on. The library must see a 400, because it repeats a request whose nonce was bad.
   * `#post` must see a 404.
   */
  async #exchange(
    url: string,
    method: string,
    send: (signal: AbortSignal) => Promise<Reply>,
  ): Promise<Reply> {
    if (!isHttpsUrl(url)) {
      throw new AcmeError("refused", `the CA names the URL ${show(url)}: expected one of HTTPS`);
    }
    const reply = await bounded(this.#clock, REQUEST_MS, this.#signal, (signal) =>
      send(signal).catch((error: unknown) => {
        this.#signal.throwIfAborted();
        throw unreachable(url, signal.aborted ? signal.reason : error);
      }),
    );
    const mayRepeat = reply.status === 400 || (reply.status === 404 && method === "post");
    return mayRepeat ? reply : this.#accepted(reply);
  }

  #accepted(reply: Reply): Reply {
    if (reply.status >= 200 && reply.status < 300) return reply;
    const namesPause = reply.headers["retry-after"] !== undefined;
    throw errorOfReply(reply.status, reply.data, this.#retryAfterOf(reply), namesPause);
  }

  #retryAfterOf({ headers }: Reply): number | undefined {
    return parseRetryAfter(headers["retry-after"], this.#clock.now());
  }

  /** Turns the errors of our parsers and of the library into AcmeErrors. */
  async #parsing<Value>(work: () => Promise<Value>): Promise<Value> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof AcmeError || this.#signal.aborted) throw error;
      const why = plainLine(messageOf(error), 500);
      throw new AcmeError("unreachable", `the CA's answer is not ACME: ${why}`);
    }
  }
}

function locationOf({ headers }: Reply): string {
  const url = headers["location"];
  if (isHttpsUrl(url)) return url;
  throw new ClusterError("INVALID_ARGUMENT", `Location: ${show(url)}: expected a URL of HTTPS`);
}

/** The library's error holds the whole request, so only its message is kept. */
function unreachable(url: string, error: unknown): AcmeError {
  const { code = "no answer" }: { code?: string } = Object(error);
  const why = plainLine(messageOf(error) || code, 300);
  const hint = UNTRUSTED.test(why) ? ". A private CA needs `skep http acme --ca FILE`" : "";
  return new AcmeError("unreachable", `cannot reach the CA at ${new URL(url).host}: ${why}${hint}`);
}
