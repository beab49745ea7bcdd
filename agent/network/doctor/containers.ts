/** Plans what the doctor asks from inside a container, and judges the answers. */

import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import { isWithin } from "../../../shared/domain/network/segments.ts";
import { ENGINE_RESOLVER } from "../kernel/container/plan-resolver.ts";
import { isIpv6 } from "../kernel/topology.ts";
import type { NetworkMember, NetworkModel } from "../model.ts";
import type { TaskProcess } from "../network.ts";
import { foundBy, ok, problem } from "./finding.ts";

export interface Question {
  readonly network: string;
  /** The process of a container on that network. */
  readonly pid: number;
  /** Empty: the container asks for no name, as on the ingress network, which has none. */
  readonly name: string;
  readonly server: string;
  /** Another node's address on the network. */
  readonly peer: string | undefined;
  /** The address of another task on this host and network. */
  readonly neighbour?: string | undefined;
  /** This host's address on the container's bridge. */
  readonly gateway: string;
}

export interface AskedFact extends Pick<Question, "network" | "name"> {
  readonly unanswered: readonly ("udp" | "tcp")[];
  /** Undefined: no other node on the network answers the host. */
  readonly reachesPeer: boolean | undefined;
  readonly reachesNeighbour: boolean | undefined;
  /** The host answers before its firewall, so false means that the container has one of its own. */
  readonly reachesHost: boolean;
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
    for (const member of model.membersOf(taskId)) {
      const question = questionOf(model, member, pid, answering);
      if (question !== undefined && question.name !== "") questions.set(member.networkId, question);
    }
  }
  return [...questions.values()];
}

/** Returns undefined if the member's network has gone. */
export function questionOf(
  model: NetworkModel,
  { networkId, serviceId, aliases, addresses }: NetworkMember,
  pid: number,
  answering: readonly string[],
): Question | undefined {
  const network = model.network(networkId);
  if (network === undefined) return undefined;
  const { subnets, ingress } = network;
  const name = serviceId === "" ? aliases[0] : model.service(serviceId)?.name;
  const gateways = subnets.map(({ gateway }) => gateway);
  const own = subnets.find((subnet) => addresses.some((address) => isWithin(subnet, address)));
  return {
    network: network.name,
    pid,
    name: ingress ? "" : (name ?? ""),
    server: gateways.every(isIpv6) ? (gateways[0] ?? "") : ENGINE_RESOLVER,
    peer: answering.find((address) => subnets.some((subnet) => isWithin(subnet, address))),
    gateway: own?.gateway ?? "",
  };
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
