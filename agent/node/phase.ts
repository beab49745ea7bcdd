/** The phases of a node's membership, and how `docker info` shows them. */

import { leaveWarning, SWARM_TEXTS, unavailable } from "../../shared/domain/api/swarm-errors.ts";
import type { Successor } from "../../shared/domain/nodes/manager-ipc.ts";
import type { NodeRole } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { bareHost } from "../../shared/util/host-port.ts";
import type { LocalNodeStatus, ManagerAddr } from "../membership/lifecycle.ts";
import type { ChildPhase } from "../supervisor/supervisor-loop.ts";
import type { AddressName } from "./addresses.ts";
import { ERASES_STATE } from "./refusals.ts";

export interface StoredAddresses {
  /** host:port. */
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  /** Without a port; empty: the advertised address. */
  readonly dataPathAddr: string;
  /** The device that each address follows, if any. */
  readonly devices: Readonly<Partial<Record<AddressName, string>>>;
  /** Those of the addresses that a device of this machine has had, without ports. */
  readonly localAddrs?: readonly string[];
}

/** This node's cluster and addresses, as `state.json` has them. */
export interface StoredNode extends StoredAddresses {
  readonly nodeId: string;
  readonly clusterId: string;
  readonly remotes: readonly ManagerAddr[];
  /** This node's manager has stopped for that cluster. */
  readonly supersededBy?: Successor;
  /** The time of the last successor for which the operator has undone the stop. */
  readonly overruledMs?: Instant;
}

interface MemberView {
  readonly state: StoredNode;
  readonly certified: NodeRole;
  readonly expiresAt: Instant;
  readonly addressProblem: string;
  /** Why the node can't take part until the operator acts, and what to do. Else it is empty. */
  readonly standstill: string;
}

export type Phase<Member extends MemberView> =
  | { readonly kind: "inactive" }
  | {
      readonly kind: "pending";
      readonly attempt: AbortController;
      readonly advertiseHost: string;
    }
  | { readonly kind: "active"; readonly member: Member }
  /** This process lacks the unlock key. */
  | { readonly kind: "locked"; readonly state: StoredNode }
  | { readonly kind: "error"; readonly reason: string; readonly state?: StoredNode };

const OUTSIDE: LocalNodeStatus = {
  state: "inactive",
  nodeId: "",
  clusterId: "",
  nodeAddr: "",
  controlAvailable: false,
  isManager: false,
  error: "",
  remoteManagers: [],
  certificateExpiresMs: undefined,
};

export function statusOf(
  phase: Phase<MemberView>,
  manager: { readonly phase: ChildPhase; readonly error: string },
): LocalNodeStatus {
  switch (phase.kind) {
    case "inactive":
      return OUTSIDE;
    case "pending":
      return { ...OUTSIDE, state: "pending", nodeAddr: phase.advertiseHost };
    case "locked":
      return { ...OUTSIDE, ...place(phase.state), state: "locked", error: SWARM_TEXTS.locked };
    case "error":
      return { ...OUTSIDE, ...place(phase.state), state: "error", error: phase.reason };
    case "active": {
      const { member } = phase;
      if (member.standstill !== "") {
        const { state, standstill: error, expiresAt: certificateExpiresMs } = member;
        return { ...OUTSIDE, ...place(state), state: "error", error, certificateExpiresMs };
      }
      const isManager = member.certified === "manager";
      return {
        state: "active",
        // Not first: a literal that begins with a spread is slow, and each request asks for this.
        ...place(member.state),
        controlAvailable: isManager && manager.phase === "up",
        isManager,
        error: isManager ? manager.error : "",
        remoteManagers: member.state.remotes,
        certificateExpiresMs: member.expiresAt,
        ...(member.addressProblem !== "" && { addressProblem: member.addressProblem }),
      };
    }
  }
}

function place(state?: StoredNode): Pick<LocalNodeStatus, "nodeId" | "clusterId" | "nodeAddr"> {
  const { nodeId = "", clusterId = "", advertiseAddr = "" } = state ?? {};
  return { nodeId, clusterId, nodeAddr: bareHost(advertiseAddr) };
}

export function unusableCertificate(stateDir: string, why: string): string {
  return `the node's certificate in ${stateDir}/certificates cannot be used: ${why}`;
}

/** Throws for a node that holds the cluster's state, which leaves only by force. */
export function checkMayLeave(
  phase: Phase<MemberView>,
  hasRaftState: boolean,
  managers: readonly { readonly reachable: boolean }[],
): void {
  const refusal = (text: string): ClusterError =>
    new ClusterError("UNAVAILABLE", text, { reason: { kind: "leave-needs-force" } });
  if (phase.kind === "locked") throw unavailable("leaveLocked", ERASES_STATE);
  const isManager =
    phase.kind === "active"
      ? phase.member.certified === "manager"
      : phase.kind === "error" && hasRaftState;
  if (!isManager) return;
  if (managers.length === 0) throw refusal(`${leaveWarning(undefined)} ${ERASES_STATE}`);
  const reachable = managers.filter((manager) => manager.reachable).length;
  throw refusal(leaveWarning({ reachable, unreachable: managers.length - reachable }));
}

/** In Docker's words. */
export function nothingToUnlock({ state, isManager }: LocalNodeStatus): ClusterError {
  if (state !== "active") return unavailable("notActive");
  if (!isManager) return unavailable("notManager");
  return new ClusterError("ALREADY_EXISTS", SWARM_TEXTS.notLocked, {
    reason: { kind: "not-locked" },
  });
}
