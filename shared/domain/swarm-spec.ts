/** Merges SwarmSpecs. As in Swarm, missing fields keep their value, except for plain switches. */

import { checkLabels, conform, refuse, show } from "../util/document.ts";
import { CLAIMS_LABEL } from "./migration/disguises.ts";
import { SWARM_SPEC, type SwarmSpec } from "./spec.ts";
import { checkLogLimit } from "./specs/log-limit.ts";
import { withLabels } from "./specs/spec-labels.ts";

const HOUR_NS = 3_600_000_000_000;
export const CLUSTER_NAME = "default";

export function parseSwarmSpec(document: unknown): SwarmSpec {
  const spec = conform(document, SWARM_SPEC, "");
  const name = spec.Name ?? "";
  if (name !== "" && name !== CLUSTER_NAME) {
    refuse("Name", `${show(name)}: modification of cluster name is not allowed`);
  }
  checkLabels(spec.Labels, "Labels");
  const expiry = spec.CAConfig?.NodeCertExpiry ?? 0;
  if (expiry !== 0 && expiry < HOUR_NS) {
    refuse("CAConfig.NodeCertExpiry", `${expiry}ns: minimum certificate expiry time is: 1h0m0s`);
  }
  const period = spec.Dispatcher?.HeartbeatPeriod ?? 0;
  if (period < 0) {
    refuse(
      "Dispatcher.HeartbeatPeriod",
      `${period}ns: heartbeat time period cannot be a negative duration`,
    );
  }
  const cert = spec.CAConfig?.SigningCACert ?? "";
  const key = spec.CAConfig?.SigningCAKey ?? "";
  if (key !== "" && cert === "") {
    refuse("CAConfig.SigningCACert", "if a signing CA key is provided, a certificate must be too");
  }
  for (const [i, ca] of (spec.CAConfig?.ExternalCAs ?? []).entries()) {
    const at = `CAConfig.ExternalCAs[${i}]`;
    const protocol = ca.Protocol ?? "";
    if (protocol !== "" && protocol.toLowerCase() !== "cfssl") {
      refuse(`${at}.Protocol`, `${show(protocol)}: invalid external CA protocol, expected cfssl`);
    }
    if (!(ca.URL ?? "").startsWith("https://")) {
      refuse(`${at}.URL`, `${show(ca.URL)}: expected an https URL`);
    }
  }
  checkRaft(spec.Raft);
  checkLogLimit(spec.TaskDefaults?.LogLimit);
  return spec;
}

function checkRaft(raft: SwarmSpec["Raft"]): void {
  const { ElectionTick: election = 0, HeartbeatTick: heartbeat = 0 } = raft ?? {};
  if (election !== 0 && heartbeat !== 0 && election <= heartbeat) {
    refuse("Raft.ElectionTick", `${election}: expected more than HeartbeatTick (${heartbeat})`);
  }
}

export function mergeSwarmSpec(current: SwarmSpec, wanted: SwarmSpec): SwarmSpec {
  // The spec must not store these: they include the new root's key.
  const {
    SigningCACert: _cert,
    SigningCAKey: _key,
    ...ca
  } = { ...current.CAConfig, ...given(wanted.CAConfig) };
  const { LogLimit = {}, ...defaults } = { ...current.TaskDefaults, ...wanted.TaskDefaults };
  const {
    NetworkDefaults: _networks,
    ClientDefaults: _clients,
    ImageCopies: _copies,
    MetricsPort: _metrics,
    ...rest
  } = { ...current, ...wanted };
  const Labels = wanted.Labels ?? current.Labels ?? {};
  const isEncrypted = wanted.NetworkDefaults?.Encrypted ?? current.NetworkDefaults?.Encrypted;
  const areCopiesOff = wanted.ImageCopies?.Off ?? current.ImageCopies?.Off;
  const isPortOpen = wanted.MetricsPort?.Open ?? current.MetricsPort?.Open;
  const isCareful = wanted.ClientDefaults?.Careful ?? current.ClientDefaults?.Careful;
  return {
    ...rest,
    ...(isEncrypted === true && { NetworkDefaults: { Encrypted: true } }),
    ...(areCopiesOff === true && { ImageCopies: { Off: true } }),
    ...(isPortOpen === true && { MetricsPort: { Open: true } }),
    ...(isCareful === true && { ClientDefaults: { Careful: true } }),
    Name: CLUSTER_NAME,
    // The store would read that label as the cluster's claims.
    Labels: withLabels({ Labels }, { [CLAIMS_LABEL]: undefined }).Labels,
    Orchestration: { ...current.Orchestration, ...wanted.Orchestration },
    Raft: { ...current.Raft, ...given(wanted.Raft) },
    Dispatcher: { ...current.Dispatcher, ...given(wanted.Dispatcher) },
    CAConfig: {
      ...ca,
      ExternalCAs: wanted.CAConfig?.ExternalCAs ?? [],
      ForceRotate: wanted.CAConfig?.ForceRotate ?? current.CAConfig?.ForceRotate ?? 0,
    },
    // An empty limit means the default.
    TaskDefaults: { ...defaults, ...(Object.keys(LogLimit).length > 0 && { LogLimit }) },
    EncryptionConfig: {
      AutoLockManagers: wanted.EncryptionConfig?.AutoLockManagers ?? false,
    },
  };
}

/** Zero and "" mean "not given", except for KeepOldSnapshots. */
function given<T extends object>(part: T | undefined): Partial<T> {
  const entries = Object.entries(part ?? {}).filter(
    ([name, value]) => name === "KeepOldSnapshots" || (value !== 0 && value !== ""),
  );
  return Object.fromEntries(entries) as Partial<T>;
}
