/**
 * Founds a cluster and joins machines to it through skepd's API, so no process list shows a token.
 */

import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import { TRUSTED_LINKS_LABEL } from "../../../shared/domain/network/trusted-links.ts";
import { CONTROL_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { poll } from "../../base/poll.ts";
import type { ApiClient } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";
import { judgeFindings } from "./doctor-findings.ts";
import { type Machine, MachineError } from "./machines/machine.ts";
import type { MachinePlan, Plan } from "./plan/plan.ts";
import { clusterNode, managerAddressesOf } from "./survey/facts-driver.ts";
import type { ClusterNode } from "./survey/survey.ts";

const READY_TIMEOUT_MS = 120_000;
/** New nodes need a moment to learn of each other, and of each other's keys. */
const DOCTOR_TIMEOUT_MS = 45_000;
const DOCTOR_ANSWER_MS = 120_000;
const POLL_MS = 500;

export function addressesOf({ ip }: MachinePlan): Record<"ListenAddr" | "AdvertiseAddr", string> {
  const any = ip.includes(":") ? "[::]" : "0.0.0.0";
  return { ListenAddr: `${any}:${CONTROL_PORT}`, AdvertiseAddr: ip };
}

export async function foundCluster(
  { signal }: CliContext,
  machine: Machine,
  own: MachinePlan,
  { isEncrypted, trustedLinks, pool }: Plan,
): Promise<void> {
  const body = {
    ...addressesOf(own),
    ...(pool !== undefined && { DefaultAddrPool: [pool] }),
    Spec: {
      ...(isEncrypted && { NetworkDefaults: { Encrypted: true } }),
      ...(trustedLinks.length > 0 && { Labels: { [TRUSTED_LINKS_LABEL]: trustedLinks.join(",") } }),
    },
  };
  await machine.api.call("/swarm/init", { method: "POST", body, signal });
}

export async function joinCluster(
  { signal }: CliContext,
  machine: Machine,
  own: MachinePlan,
  manager: ApiClient,
): Promise<void> {
  const [{ JoinTokens }, nodes] = await Promise.all([
    manager.call("/swarm", { signal }),
    manager.call("/nodes", { signal }),
  ]);
  const JoinToken = own.isManager ? JoinTokens.Manager : JoinTokens.Worker;
  const body = { ...addressesOf(own), RemoteAddrs: managerAddressesOf(nodes), JoinToken };
  await machine.api
    .call("/swarm/join", { method: "POST", body, signal })
    .catch((error: unknown) => {
      // A slow join goes on in the background, and `awaitNode` waits for it.
      if (!(error instanceof CliError) || error.exitCode !== EXIT.notConverged) throw error;
    });
}

/** Resolves when the managers see the machine's node as ready, and a manager as reachable. */
export async function awaitNode(
  context: CliContext,
  machine: Machine,
  manager: ApiClient,
): Promise<ClusterNode> {
  const { signal } = context;
  let [id, cause] = ["", ""];
  const node = await poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + READY_TIMEOUT_MS,
    interrupted: "interrupted",
    ask: async () => {
      cause = "";
      try {
        if (id === "") {
          ({ NodeID: id, Error: cause } = (await machine.api.call("/info", { signal })).Swarm);
        }
        const nodes = await manager.call("/nodes", { signal });
        return nodes.map(clusterNode).find((one) => one.id === id && one.isReady);
      } catch (error) {
        // The managers may elect a leader, or a restarted one may not answer yet.
        if (!(error instanceof CliError) || error.exitCode !== EXIT.unavailable) throw error;
        cause = error.message;
        return undefined;
      }
    },
    until: (node) => node !== undefined,
  });
  if (node !== undefined) return node;
  const reason = `its node is not ready after ${READY_TIMEOUT_MS / 1000} s${cause && ` (${cause})`}`;
  throw new MachineError(machine.address, `${reason}. See \`journalctl -u skepd\` there`);
}

/** Returns what the machine's doctor finds wrong. */
export function askDoctor(
  context: CliContext,
  machine: Machine,
  nodes: readonly ClusterNode[],
  lostId?: string,
): Promise<readonly Finding[]> {
  const { signal } = context;
  const options = { signal, timeoutMs: DOCTOR_ANSWER_MS };
  return poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + DOCTOR_TIMEOUT_MS,
    interrupted: "interrupted",
    ask: async () =>
      judgeFindings(await machine.api.call("/skep/v1/network/doctor", options), nodes, lostId),
    until: (findings) => findings.every(({ level }) => level !== "problem"),
  });
}
