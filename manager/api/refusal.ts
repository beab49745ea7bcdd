/** Words a manager's errors as Docker does, and tells faults from refusals. */
import { ClusterError, type ErrorCode, messageOf, type Refusal } from "../../shared/util/errors.ts";

/** The names of the gRPC codes as Go spells them, because clients match on that spelling. */
const GO_NAMES: Readonly<Record<ErrorCode, string>> = {
  CANCELLED: "Canceled",
  UNKNOWN: "Unknown",
  INVALID_ARGUMENT: "InvalidArgument",
  DEADLINE_EXCEEDED: "DeadlineExceeded",
  NOT_FOUND: "NotFound",
  ALREADY_EXISTS: "AlreadyExists",
  PERMISSION_DENIED: "PermissionDenied",
  RESOURCE_EXHAUSTED: "ResourceExhausted",
  FAILED_PRECONDITION: "FailedPrecondition",
  ABORTED: "Aborted",
  OUT_OF_RANGE: "OutOfRange",
  UNIMPLEMENTED: "Unimplemented",
  INTERNAL: "Internal",
  UNAVAILABLE: "Unavailable",
  DATA_LOSS: "DataLoss",
  UNAUTHENTICATED: "Unauthenticated",
};

/** Wraps an error in the `rpc error: …` text that Docker gives to its managers' errors. */
export function asRpcError(error: unknown): ClusterError {
  const { code = "UNKNOWN", reason } = error instanceof ClusterError ? error : {};
  return new ClusterError(code, `rpc error: code = ${GO_NAMES[code]} desc = ${messageOf(error)}`, {
    cause: error,
    reason,
  });
}

/** True if the error is the server's fault, which the gateway logs. */
export function isFault({ status, reason }: Refusal): boolean {
  // Docker answers an outdated update with a 500 too.
  return status === 500 && reason?.kind !== "out-of-sequence";
}
