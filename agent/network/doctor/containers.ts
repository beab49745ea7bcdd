/** Plans what the doctor asks from inside a container, and judges the answers. */

import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import { isWithin } from "../../../shared/domain/network/segments.ts";
import { ENGINE_RESOLVER } from "../kernel/container/plan-resolver.ts";
import { isIpv6 } from "../kernel/topology.ts";
import type { NetworkModel } from "../model.ts";
import type { TaskProcess } from "../network.ts";
import { foundBy, ok, problem } from "./finding.ts";

export interface Question {
  readonly network: string;
  /** The process of a container on that network. */
  readonly pid: number;
  readonly name: string;
  readonly server: string;
  /** Another node's address on the network. */
  readonly peer: string | undefined;
}

export interface AskedFact extends Pick<Question, "network" | "name"> {
  readonly unanswered: readonly ("udp" | "tcp")[];
  /** Undefined: no other node on the network answers the host. */
  readonly reachesPeer: boolean | undefined;
}

/**
 * One container of each network asks for its service's name, or for its own.
 * @param answering other nodes' addresses that answer the host
 */
export function planQuestions(
  model: NetworkModel,
  containers: readonly TaskProcess[],
  answering: readonly string[],
): readonly Question[] {
  const questions = new Map<string, Question>();
  for (const { taskId, pid } of containers) {
    for (const { networkId, serviceId, aliases } of model.membersOf(taskId)) {
      const network = model.network(networkId);
      const name = serviceId === "" ? aliases[0] : model.service(serviceId)?.name;
      if (network === undefined || network.ingress || name === undefined) continue;
      const gateways = network.subnets.map(({ gateway }) => gateway);
      const server = gateways.every(isIpv6) ? (gateways[0] ?? "") : ENGINE_RESOLVER;
      const peer = answering.find((one) => network.subnets.some((net) => isWithin(net, one)));
      questions.set(networkId, { network: network.name, pid, name, server, peer });
    }
  }
  return [...questions.values()];
}

/** @param blocking foreign chains that drop forwarded packets by default */
export function containerFindings(
  asked: readonly AskedFact[],
  blocking: readonly string[],
): readonly Finding[] {
  const firewall = blocking.length === 0 ? "a firewall on this host" : blocking.join(" or ");
  const problems = asked.flatMap(({ network, name, unanswered, reachesPeer }) =>
    foundBy([
      unanswered.length > 0 &&
        problem(
          "names",
          `network ${network}: a container here does not resolve ${name} over ` +
            unanswered.map((transport) => transport.toUpperCase()).join(" or "),
        ),
      reachesPeer === false &&
        problem(
          "firewall",
          `network ${network}: this host reaches other nodes, but its containers do not: ` +
            `${firewall} drops forwarded packets. Let it accept those from and to devices skb*`,
        ),
    ]),
  );
  if (asked.length === 0 || asked.some(({ unanswered }) => unanswered.length > 0)) return problems;
  const networks = asked.map(({ network }) => network).join(", ");
  return [ok("names", `containers resolve names on ${networks}`), ...problems];
}
