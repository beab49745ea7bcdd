/** Changes the cluster object: its spec, join tokens and unlock key. */
import { checkIngressLabel } from "../../shared/domain/network/ingress-access.ts";
import { checkTrustedLinks } from "../../shared/domain/network/trusted-links.ts";
import type { Cluster, RootCa } from "../../shared/domain/objects.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { mergeSwarmSpec } from "../../shared/domain/swarm-spec.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ClusterId } from "../../shared/util/ids.ts";
import type { UpdateRequest } from "../api/requests.ts";
import {
  type PreparedRotation,
  rotationBasis,
  type WantedRoot,
  wantedRoot,
} from "../ca/wanted-root.ts";
import type { WriteTx } from "../store/types.ts";
import { decidedOn } from "./decided-on.ts";
import { find } from "./find.ts";

/** Made before the transaction, which may run twice. */
export interface FreshSecrets {
  /** 25 characters of base 36. */
  readonly workerSecret: string;
  readonly managerSecret: string;
  /** 32 bytes. */
  readonly unlockKey: Uint8Array;
}

/** Before the transaction, because signing is slow. */
export type PrepareRotation = (ca: RootCa, wanted: WantedRoot) => Promise<PreparedRotation>;

export interface SwarmChange extends UpdateRequest {
  readonly id: ClusterId;
  readonly spec: SwarmSpec;
}

/** @param prepared the next root; ABORTED if the current one has changed since */
export function updateCluster(
  tx: WriteTx,
  change: SwarmChange,
  fresh: FreshSecrets,
  prepared: PreparedRotation | undefined,
): void {
  const cluster = find(tx, "cluster", change.id);
  const spec = mergeSwarmSpec(cluster.spec, change.spec);
  checkIngressLabel(spec, cluster.spec);
  checkTrustedLinks(spec, cluster.spec);
  tx.update("cluster", {
    ...cluster,
    ...unlockKeyOf(cluster, spec, change.rotateManagerUnlockKey, fresh.unlockKey),
    ...decidedOn(tx, cluster, change.versionIndex),
    spec,
    rootCa: rotateRoot(cluster, change, rotateTokens(cluster.rootCa, change, fresh), prepared),
  });
}

function rotateRoot(
  cluster: Cluster,
  change: SwarmChange,
  ca: RootCa,
  prepared: PreparedRotation | undefined,
): RootCa {
  if (wantedRoot(cluster, change.spec) === undefined) return ca;
  if (prepared?.basis !== rotationBasis(cluster.rootCa)) {
    throw new ClusterError("ABORTED", "the root certificate changed during the request");
  }
  const lastForcedRotation = change.spec.CAConfig?.ForceRotate ?? ca.lastForcedRotation;
  const { rotation } = prepared;
  return { ...ca, lastForcedRotation, ...(rotation !== undefined && { rotation }) };
}

function rotateTokens(ca: RootCa, change: SwarmChange, fresh: FreshSecrets): RootCa {
  const { joinTokenWorker: worker, joinTokenManager: manager } = ca;
  return {
    ...ca,
    joinTokenWorker: change.rotateWorkerToken ? withSecret(worker, fresh.workerSecret) : worker,
    joinTokenManager: change.rotateManagerToken
      ? withSecret(manager, fresh.managerSecret)
      : manager,
  };
}

/** SWMTKN-1-DIGEST-SECRET */
function withSecret(token: string, secret: string): string {
  return `${token.slice(0, token.lastIndexOf("-") + 1)}${secret}`;
}

function unlockKeyOf(
  cluster: Cluster,
  spec: SwarmSpec,
  rotate: boolean,
  fresh: Uint8Array,
): Pick<Cluster, "unlockKey" | "unlockKeyVersion"> {
  const locked = spec.EncryptionConfig?.AutoLockManagers ?? false;
  const { unlockKey, unlockKeyVersion } = cluster;
  if (!locked && unlockKey.length > 0) {
    return { unlockKey: new Uint8Array(0), unlockKeyVersion: unlockKeyVersion + 1 };
  }
  if (locked && (rotate || unlockKey.length === 0)) {
    return { unlockKey: fresh, unlockKeyVersion: unlockKeyVersion + 1 };
  }
  return { unlockKey, unlockKeyVersion };
}
