/** The documents of `/skep/v1/receivers`. No answer holds any part of a receiver's URL. */
import type { Severity } from "../../domain/verdict/problem.ts";
import type { MessageFormat } from "./message.ts";

export const RECEIVERS_PATH = "/skep/v1/receivers";

export interface ReceiverSettings {
  readonly URL: string;
  readonly Name?: string;
  readonly Format?: MessageFormat;
  readonly Severity?: Severity;
  readonly Deploys?: boolean;
  readonly Logs?: boolean;
  /** The roots of a private CA, in PEM. */
  readonly CA?: string;
  /** The URL is called each minute, and gets no messages. */
  readonly Heartbeat?: boolean;
}

export type ReceiverFormat = MessageFormat | "heartbeat";

export interface AddedReceiver {
  readonly Name: string;
  readonly Format: ReceiverFormat;
  /** Only the format `json` is signed. No later answer has the secret. */
  readonly Secret?: string;
}

export interface ReceiverReport {
  readonly Name: string;
  readonly Format: ReceiverFormat;
  readonly Severity: Severity;
  readonly Deploys: boolean;
  readonly Logs: boolean;
  readonly PrivateCA: boolean;
  readonly CreatedAt: string;
  /** Counts the starts, ends and deploys that the receiver has yet to get. */
  readonly Waiting: number;
  readonly LastSuccessAt?: string;
  readonly LastFailureAt?: string;
  readonly LastFailure?: string;
  /** Present while the last attempt of a waiting message has failed. */
  readonly NextTryAt?: string;
}

export interface TestReport {
  readonly Name: string;
  readonly Delivered: boolean;
  /** Like "HTTP 404 Not Found" or "the connection was refused". */
  readonly Result: string;
  /** The start of the answer's body, without the parts of the URL that it repeats. */
  readonly Answer: string;
  readonly DurationMs: number;
}
