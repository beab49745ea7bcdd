/** Renders a node for the API. */

import { levelOf } from "../../shared/domain/feature-level.ts";
import type { Node, NodeDescription } from "../../shared/domain/objects.ts";
import { bareAddress, renderMeta } from "../api/json.ts";
import type { RaftStatus } from "../raft/consensus.ts";
import { engineOf } from "../volumes/home.ts";
import { renderGeneric } from "./render-task.ts";

export function renderNode(node: Node, raft: RaftStatus): object {
  const { message, sickness: SkepSickness, reason: SkepReason, witness: SkepWitness } = node.status;
  return {
    ID: node.id,
    ...renderMeta(node.meta),
    Spec: {
      ...node.spec,
      Labels: node.spec.Labels ?? {},
      Role: node.spec.Role ?? node.role,
      Availability: node.spec.Availability ?? "active",
    },
    Description: renderDescription(node.description),
    SkepVersion: node.description?.skepVersion ?? "",
    FeatureLevel: levelOf(node),
    ...(engineOf(node) !== "" && { SkepMachine: engineOf(node) }),
    ...(node.description?.runtime === "docker" && {
      SkepWireGuard: node.description.wireguardPublicKey !== undefined,
    }),
    Status: {
      State: node.status.state,
      ...(message !== "" && { Message: message }),
      ...(SkepSickness && { SkepSickness }),
      ...(SkepReason && { SkepReason }),
      ...(SkepWitness && { SkepWitness }),
      Addr: bareAddress(node.status.addr),
    },
    ...(node.manager !== undefined && { ManagerStatus: renderManager(node, raft) }),
  };
}

/** For nodes that have not connected yet. */
function renderDescription(description: NodeDescription | undefined): object {
  if (description === undefined) return { Platform: {}, Resources: {}, Engine: {}, TLSInfo: {} };
  const { resources, tls, devices } = description;
  return {
    Hostname: description.hostname,
    Platform: { Architecture: description.architecture, OS: description.os },
    Resources: {
      NanoCPUs: resources.nanoCpus,
      MemoryBytes: resources.memoryBytes,
      ...(resources.generic.length > 0 && { GenericResources: renderGeneric(resources.generic) }),
    },
    Engine: {
      EngineVersion: description.engineVersion,
      ...(Object.keys(description.engineLabels).length > 0 && { Labels: description.engineLabels }),
      Plugins: description.plugins.map(({ type, name }) => ({ Type: type, Name: name })),
    },
    ...(devices !== undefined && {
      Devices: {
        Paths: devices.paths,
        UnlistedFolders: devices.unlistedFolders,
        CDI: devices.cdi,
        Runtimes: devices.runtimes,
      },
    }),
    TLSInfo: {
      TrustRoot: tls.trustRootPem,
      CertIssuerSubject: tls.certIssuerSubject.toBase64(),
      CertIssuerPublicKey: tls.certIssuerPublicKey.toBase64(),
    },
  };
}

function renderManager(node: Node, raft: RaftStatus): object {
  const member = raft.members.find((m) => m.nodeId === node.id);
  const leader = raft.leader?.nodeId === node.id;
  return {
    ...(leader && { Leader: true }),
    Reachability: member === undefined ? "unknown" : reachability(leader || member.reachable),
    Addr: node.manager?.addr ?? "",
  };
}

function reachability(reachable: boolean): string {
  return reachable ? "reachable" : "unreachable";
}
