import type { ErrorReason } from "../../shared/util/error-reason.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { connectionFailure, reasonOf } from "./system-errors.ts";

/** Exit codes, which must not change: scripts depend on them. */
export const EXIT = {
  ok: 0,
  failed: 1,
  /** Nothing was sent. */
  usage: 2,
  /** Of `plan` and `diff`, whose usage errors are 1. */
  wouldChange: 2,
  notFound: 3,
  /** No skepd, manager or quorum is reachable; a retry may help. */
  unavailable: 4,
  /** Also of `status`, when the cluster has problems. */
  notConverged: 5,
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

export class CliError extends Error {
  override readonly name = "CliError";
  /** One of EXIT, or that of a command that ran in a task. */
  readonly exitCode: number;
  readonly reason: ErrorReason | undefined;

  constructor(exitCode: number, message: string, reason?: ErrorReason) {
    super(message);
    this.exitCode = exitCode;
    this.reason = reason;
  }
}

/** Ends `plan` or `diff` with `--exit-code`. */
export class WouldChange extends CliError {
  constructor() {
    super(EXIT.wouldChange, "");
  }
}

const BEFORE_SENDING: readonly string[] = ["ENOENT", "ECONNREFUSED", "EACCES"];

/** The connection to the API has failed. */
export class UnreachableError extends CliError {
  override readonly cause: NodeJS.ErrnoException;

  /** @param address as the user wrote it */
  constructor(address: string, cause: NodeJS.ErrnoException, otherwise?: string) {
    const reason = BEFORE_SENDING.includes(cause.code ?? "")
      ? ({ kind: "not-sent" } as const)
      : undefined;
    super(EXIT.unavailable, connectionFailure(address, cause, otherwise), reason);
    this.cause = cause;
  }
}

/** A refusal in the API's words, which errors/ rewords before a person reads it. */
export class RefusalError extends CliError {}

/**
 * Returns the error as a person should read it, if the cause lies outside the program: a refusal of
 * shared code, or a failed system call. Any other error is a bug, and keeps its stack.
 */
export function asCliError(error: unknown): CliError | undefined {
  if (error instanceof CliError) return error;
  if (error instanceof ClusterError) return new CliError(EXIT.failed, error.message, error.reason);
  if (!(error instanceof Error)) return undefined;
  const { syscall, path }: NodeJS.ErrnoException = error;
  if (isBrokenOff(error)) {
    return new CliError(EXIT.failed, "the connection to skepd broke off. Run the command again");
  }
  if (syscall === undefined) return undefined;
  return new CliError(
    EXIT.failed,
    path === undefined ? error.message : `${path}: ${reasonOf(error)}`,
  );
}

export function isBrokenOff(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ECONNRESET";
}
