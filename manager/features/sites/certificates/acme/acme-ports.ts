/** What the leader needs of the world outside the cluster. Tests pass their own CA. */
import type { AcmeAccount, AcmeFailureCause } from "../../../../../shared/domain/objects.ts";
import type { HostName } from "../../../../../shared/features/sites/host-name.ts";
import type { RenewalWindow, Setback } from "./schedule.ts";

export interface AcmePorts {
  /** Sends nothing yet. The signal ends all later requests. */
  connect(account: AcmeAccount & { readonly keyPem: string }, signal: AbortSignal): Authority;
  /**
   * Fetches a challenge as the CA would. Returns what is wrong, or undefined.
   * @param onDoubt is told why the CA may fail although the check has passed
   */
  selfCheck(
    host: HostName,
    thumbprint: string,
    signal: AbortSignal,
    onDoubt: (doubt: string) => void,
  ): Promise<string | undefined>;
}

/** A CA that speaks RFC 8555. Each call is bounded, is not retried, and rejects with an AcmeError. */
export interface Authority {
  /** Creates the key's account, or finds it and updates its address. */
  register(): Promise<{ readonly url: string; readonly termsUrl?: string }>;
  /** @param replacesPem the certificate that this order renews */
  placeOrder(host: HostName, replacesPem?: string): Promise<string>;
  readOrder(url: string): Promise<OrderState>;
  readAuthorization(url: string): Promise<AuthorizationState>;
  /** Asks the CA to fetch the challenge. */
  validate(challengeUrl: string): Promise<void>;
  finalize(url: string, requestPem: string): Promise<void>;
  download(url: string): Promise<string>;
  /** Returns undefined if the CA suggests no times. */
  readRenewal(chainPem: string): Promise<Suggestion | undefined>;
}

export interface OrderState {
  readonly status: "pending" | "ready" | "processing" | "valid" | "invalid";
  readonly authorizationUrl: string;
  readonly finalizeUrl: string;
  readonly certificateUrl: string;
  readonly error?: string | undefined;
  readonly retryAfterMs?: number | undefined;
}

export interface AuthorizationState {
  /** `unanswered`: the CA waits for `validate`. `started`: it is validating, or has succeeded. */
  readonly status: "unanswered" | "started" | "failed";
  readonly challengeUrl: string;
  readonly error?: string | undefined;
  readonly retryAfterMs?: number | undefined;
}

export interface Suggestion extends RenewalWindow {
  /** When to ask again. */
  readonly retryAfterMs?: number | undefined;
}

export class AcmeError extends Error {
  override readonly name = "AcmeError";
  readonly setback: Setback;
  /** The end of the problem's type, such as `accountDoesNotExist`. Empty if the CA sent none. */
  readonly type: string;

  constructor(
    cause: AcmeFailureCause,
    message: string,
    { type = "", retryAfterMs }: { type?: string; retryAfterMs?: number | undefined } = {},
  ) {
    super(message);
    this.setback = { cause, message, retryAfterMs };
    this.type = type;
  }
}
