/** Decodes the assignments that a manager sends. */

import type { skep } from "../../proto/messages.ts";
import { parseJsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { decodeConfig, decodeSecret, decodeTask } from "../../shared/domain/gen/objects.ts";
import type { Driver, NetworkSpec, ServiceSpec } from "../../shared/domain/spec.ts";
import { type LogLimitSetting, logLimitOf } from "../../shared/domain/specs/log-limit.ts";
import type { ConfigId, NodeId, SecretId, TaskId } from "../../shared/util/ids.ts";
import type { ClusterUpdate, ManagerAddr } from "../membership/lifecycle.ts";
import type { LogDefaults } from "../runtime/runtime.ts";
import type { AssignedSpec, AssignmentChange, MountOwners } from "../task/assignment.ts";

export function decodeAssignments(wire: skep.v1.Assignments.$Properties): AssignmentChange {
  return {
    complete: wire.complete ?? false,
    ...(wire.keepsUnknownTasks === true && { keepsUnknownTasks: true }),
    specs: (wire.specs ?? []).map(decodeSpec),
    tasks: (wire.tasks ?? []).map(
      ({
        task,
        specRevision,
        volumeOwnersJson: owners,
        checksEarly,
        followsOtherNode,
        isConfined,
      }) => ({
        task: decodeTask(task ?? {}),
        specRevision: specRevision ?? "",
        ...(owners?.length && {
          volumeOwners: parseJsonBytes<MountOwners>(owners, "volume owners"),
        }),
        ...(checksEarly === true && { checksEarly }),
        ...(followsOtherNode === true && { followsOtherNode }),
        ...(isConfined === true && { isConfined }),
      }),
    ),
    removedTasks: (wire.removedTasks ?? []) as TaskId[],
    secrets: (wire.secrets ?? []).map(decodeSecret),
    configs: (wire.configs ?? []).map(decodeConfig),
    removedSpecs: wire.removedSpecs ?? [],
    removedSecrets: (wire.removedSecrets ?? []) as SecretId[],
    removedConfigs: (wire.removedConfigs ?? []) as ConfigId[],
  };
}

/** Leaves out managers without an address. */
export function decodeManagers(
  peers: readonly skep.v1.ManagerPeer.$Properties[],
): readonly ManagerAddr[] {
  return peers.flatMap(({ nodeId, addr }) =>
    addr ? { nodeId: (nodeId ?? "") as NodeId, addr } : [],
  );
}

export function decodeLogDefaults(view: skep.v1.ClusterView.$Properties): LogDefaults {
  const { logDriverJson: driver, logLimitJson: limit } = view;
  return {
    defaultLogDriver: driver?.length
      ? parseJsonBytes<Driver>(driver, "default log driver")
      : undefined,
    logLimit: logLimitOf(limit?.length ? parseJsonBytes<LogLimitSetting>(limit, "log limit") : {}),
  };
}

function decodeSpec(wire: skep.v1.AssignedSpec.$Properties): AssignedSpec {
  const spec = parseJsonBytes<ServiceSpec>(wire.specJson ?? new Uint8Array(), "service spec");
  const auth = wire.registryAuth;
  return {
    id: wire.id ?? "",
    spec,
    ...(auth && auth.length > 0 && { registryAuth: auth }),
    networks: (wire.networks ?? []).map(({ id, specJson }) => ({
      id: id ?? "",
      spec: parseJsonBytes<NetworkSpec>(specJson ?? new Uint8Array(), "network spec"),
    })),
  };
}

export function decodeClusterUpdate(view: skep.v1.ClusterView.$Properties): Partial<ClusterUpdate> {
  return {
    ...(view.rootCaPem?.length && { rootCaPem: new TextDecoder().decode(view.rootCaPem) }),
    ...(view.desiredRole && { desiredRole: view.desiredRole as "worker" | "manager" }),
    renewCertificate: view.renewCertificate ?? false,
  };
}
