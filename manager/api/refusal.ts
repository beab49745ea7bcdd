/** Converts errors to HTTP statuses and Docker's error documents. */
import { ClusterError, type ErrorCode, messageOf } from "../../shared/util/errors.ts";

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
  const code = error instanceof ClusterError ? error.code : "UNKNOWN";
  return new ClusterError(code, `rpc error: code = ${GO_NAMES[code]} desc = ${messageOf(error)}`, {
    cause: error,
  });
}

export interface Refusal {
  readonly status: number;
  readonly message: string;
  /** True if the error is the server's fault. The gateway logs such errors. */
  readonly fault: boolean;
}

export function refusalOf(error: unknown): Refusal {
  if (error instanceof ClusterError) {
    const status = error.httpStatus;
    // Docker answers an outdated update with a 500 too.
    const raced = error.message.endsWith("update out of sequence");
    return { status, message: error.message, fault: status === 500 && !raced };
  }
  return { status: 500, message: messageOf(error), fault: true };
}
