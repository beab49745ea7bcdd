/** Converts between ClusterErrors and gRPC statuses, and checks versions. */

import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http2";
import type { ServiceError, StatusObject } from "@grpc/grpc-js";
import { Metadata } from "@grpc/grpc-js";
import { reasonInText } from "../../domain/api/docker-refusals.ts";
import { PROTOCOL_VERSION, SKEP_VERSION } from "../../domain/version.ts";
import { type ErrorReason, parseReason } from "../../util/error-reason.ts";
import { ClusterError, codeFromGrpcStatus } from "../../util/errors.ts";
import { jsonIn } from "../../util/json.ts";

const LEADER_TRAILER = "skep-leader";
const REASON_TRAILER = "skep-reason";
const PROTOCOL_HEADER = "skep-protocol";
const VERSION_HEADER = "skep-version";
/** Clients take 16 KB of headers, and an escaped character has up to 9 bytes. */
const MAX_MESSAGE_CHARACTERS = 1_500;
const MAX_TRAILER_BYTES = 14_000;

export function toTrailers(error: ClusterError | undefined): OutgoingHttpHeaders {
  if (error === undefined) return { "grpc-status": "0" };
  const message = encodeURI(error.message.slice(0, MAX_MESSAGE_CHARACTERS).toWellFormed());
  const reason = error.reason && Buffer.from(JSON.stringify(error.reason)).toString("base64");
  const room = MAX_TRAILER_BYTES - message.length - (reason?.length ?? 0);
  return {
    "grpc-status": String(error.grpcStatus),
    "grpc-message": message,
    ...(reason !== undefined && room >= 0 && { [REASON_TRAILER]: reason }),
    ...(error.leaderAddr !== undefined && { [LEADER_TRAILER]: error.leaderAddr }),
  };
}

export function fromStatus(status: ServiceError | StatusObject): ClusterError {
  const leader = status.metadata?.get(LEADER_TRAILER)[0];
  const message = worded(status.details);
  return new ClusterError(codeFromGrpcStatus(status.code), message, {
    cause: status instanceof Error ? status : undefined,
    leaderAddr: typeof leader === "string" && leader !== "" ? leader : undefined,
    reason: reasonIn(status) ?? reasonInText(status.details),
  });
}

function reasonIn({ metadata }: StatusObject): ErrorReason | undefined {
  const sent = metadata?.get(REASON_TRAILER)[0];
  if (typeof sent !== "string") return undefined;
  // An unreadable reason is dropped: the call has failed anyway, and its message says why.
  return parseReason(jsonIn(Buffer.from(sent, "base64").toString()));
}

/** If so, a retry is safe. */
export function neverBegan(error: unknown): boolean {
  const { details = "" } = ((error as Error | undefined)?.cause ?? {}) as Partial<ServiceError>;
  return /^(No connection established|Stream refused by server)/.test(details);
}

/** Drops grpc-js' text about name resolution. */
function worded(details: string): string {
  const last = /^No connection established\. Last error: (?:Error: )?(.*?)\.? Resolution note:/s;
  const [, why] = last.exec(details) ?? [];
  return why === undefined ? details : `connection error: ${why}`;
}

export function requestMetadata(): Metadata {
  const metadata = new Metadata();
  metadata.set(PROTOCOL_HEADER, String(PROTOCOL_VERSION));
  metadata.set(VERSION_HEADER, SKEP_VERSION);
  return metadata;
}

/** The protocol and the release that a caller claims to run. */
export function versionsIn(headers: IncomingHttpHeaders): {
  protocol: number;
  skepVersion: string;
} {
  const skepVersion = String(headers[VERSION_HEADER] ?? "");
  return { protocol: Number(headers[PROTOCOL_HEADER]), skepVersion };
}
