/** Converts between ClusterErrors and gRPC statuses, and checks versions. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http2";
import type { ServiceError, StatusObject } from "@grpc/grpc-js";
import { Metadata } from "@grpc/grpc-js";
import { checkProtocol, PROTOCOL_VERSION, SKEP_VERSION } from "../../domain/version.ts";
import { ClusterError, codeFromGrpcStatus } from "../../util/errors.ts";

const LEADER_TRAILER = "skep-leader";
const PROTOCOL_HEADER = "skep-protocol";
const VERSION_HEADER = "skep-version";
/** Clients take 16 KB of headers, and an escaped character has up to 9 bytes. */
const MAX_MESSAGE_CHARACTERS = 1_500;

export function toTrailers(error: ClusterError | undefined): OutgoingHttpHeaders {
  if (error === undefined) return { "grpc-status": "0" };
  const message = error.message.slice(0, MAX_MESSAGE_CHARACTERS).toWellFormed();
  return {
    "grpc-status": String(error.grpcStatus),
    "grpc-message": encodeURI(message),
    ...(error.leaderAddr !== undefined && { [LEADER_TRAILER]: error.leaderAddr }),
  };
}

export function fromStatus(status: ServiceError | StatusObject): ClusterError {
  const leader = status.metadata?.get(LEADER_TRAILER)[0];
  return new ClusterError(codeFromGrpcStatus(status.code), worded(status.details), {
    cause: status instanceof Error ? status : undefined,
    leaderAddr: typeof leader === "string" && leader !== "" ? leader : undefined,
  });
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

/** @returns the release that the caller claims to run */
export function checkCaller(headers: IncomingHttpHeaders): string {
  const skepVersion = String(headers[VERSION_HEADER] ?? "");
  checkProtocol(Number(headers[PROTOCOL_HEADER]), skepVersion);
  return skepVersion;
}
