/** Parses the bodies of calls that the node itself answers. */

import type { RestoreAddresses } from "../../shared/contract/node.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { parseSwarmSpec } from "../../shared/domain/swarm-spec.ts";
import type { QueryReader } from "../../shared/node/docker-query.ts";
import {
  anything,
  boolean,
  choice,
  conform,
  list,
  object,
  refuse,
  show,
  string,
  uint32,
} from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { findPoolProblem } from "../config/address-pools.ts";
import type {
  InitRequest,
  ReconnectRequest,
  RestoreRequest,
  SwarmJoinRequest,
} from "../membership/lifecycle.ts";

const AVAILABILITY = choice("active", "pause", "drain");

const INIT = object({
  ListenAddr: string,
  AdvertiseAddr: string,
  DataPathAddr: string,
  DataPathPort: uint32,
  ForceNewCluster: boolean,
  Spec: anything,
  AutoLockManagers: boolean,
  Availability: AVAILABILITY,
  DefaultAddrPool: list(string),
  SubnetSize: uint32,
});

const JOIN = object({
  ListenAddr: string,
  AdvertiseAddr: string,
  DataPathAddr: string,
  RemoteAddrs: list(string),
  JoinToken: string,
  Availability: AVAILABILITY,
});

const RECONNECT = object({
  ListenAddr: string,
  AdvertiseAddr: string,
  DataPathAddr: string,
  RemoteAddrs: list(string),
});

const DEFAULT_LISTEN = "0.0.0.0:2377";

export function parseInit(document: unknown): InitRequest {
  const body = conform(document, INIT, "");
  const spec = parseInitSpec(body.Spec ?? {});
  const port = body.DataPathPort ?? 0;
  if (port !== 0 && (port < 1024 || port > 49151)) {
    refuse("DataPathPort", `${port}: expected a port from 1024 to 49151, or 0 for the default`);
  }
  const pools = body.DefaultAddrPool ?? [];
  const size = body.SubnetSize ?? 0;
  refusePools(pools, size);
  return {
    listenAddr: requireListenAddr(body.ListenAddr),
    advertiseAddr: body.AdvertiseAddr ?? "",
    dataPathAddr: body.DataPathAddr ?? "",
    dataPathPort: port,
    forceNewCluster: body.ForceNewCluster ?? false,
    spec,
    autoLockManagers: body.AutoLockManagers ?? spec.EncryptionConfig?.AutoLockManagers ?? false,
    availability: body.Availability ?? "active",
    defaultAddrPool: pools,
    subnetSize: size,
  };
}

function refusePools(pools: readonly string[], size: number): void {
  const problem = findPoolProblem(pools, size);
  if (problem === undefined) return;
  const { at, expected } = problem;
  if (at === undefined) refuse("SubnetSize", `${size}: expected ${expected}`);
  refuse(`DefaultAddrPool[${at}]`, `${show(pools[at])}: expected ${expected}`);
}

function parseInitSpec(document: unknown): SwarmSpec {
  if (typeof document !== "object" || Array.isArray(document)) {
    refuse("Spec", `${show(document)}: expected an object`);
  }
  try {
    const spec = parseSwarmSpec(document);
    if ((spec.CAConfig?.SigningCACert ?? "") !== "") {
      const how = "docker swarm ca --rotate --ca-cert replaces it";
      refuse("CAConfig.SigningCACert", `a new swarm begins with a root of its own: ${how}`);
    }
    return spec;
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    const { code, message, reason: given } = error;
    const reason = given?.field === undefined ? given : { ...given, field: `Spec.${given.field}` };
    throw new ClusterError(code, `Spec.${message}`, { cause: error, reason });
  }
}

export function parseJoin(document: unknown): SwarmJoinRequest {
  const body = conform(document, JOIN, "");
  const remoteAddrs = body.RemoteAddrs ?? [];
  if (remoteAddrs.length === 0) refuse("", "at least 1 RemoteAddr is required to join");
  const listenAddr = requireListenAddr(body.ListenAddr);
  return {
    listenAddr,
    advertiseAddr: body.AdvertiseAddr ?? "",
    dataPathAddr: body.DataPathAddr ?? "",
    remoteAddrs,
    joinToken: body.JoinToken ?? "",
    availability: body.Availability ?? "active",
  };
}

export function parseReconnect(document: unknown): ReconnectRequest {
  const body = conform(document, RECONNECT, "");
  const request = {
    listenAddr: body.ListenAddr ?? "",
    advertiseAddr: body.AdvertiseAddr ?? "",
    dataPathAddr: body.DataPathAddr ?? "",
    remoteAddrs: body.RemoteAddrs ?? [],
  };
  if (Object.values(request).every(({ length }) => length === 0)) {
    refuse("", "expected a manager's address, or an address for this node");
  }
  return request;
}

/** Clients match on Docker's words. */
function requireListenAddr(addr = ""): string {
  return addr === "" ? refuse("", 'invalid ListenAddr "": invalid empty address') : addr;
}

export function parseUnlock(document: unknown): string {
  const body = conform(document, object({ UnlockKey: string }), "");
  return body.UnlockKey ?? "";
}

/** The body is the backup itself. */
export function parseRestore(query: QueryReader<keyof RestoreAddresses>): RestoreRequest {
  return {
    listenAddr: query.get("listenAddr") || DEFAULT_LISTEN,
    advertiseAddr: query.get("advertiseAddr") ?? "",
    dataPathAddr: query.get("dataPathAddr") ?? "",
  };
}
