/** Gives each fault of a node's networks its title and its steps. */

import { onSkepd, onSystem } from "../../../../shared/domain/advice.ts";
import type { Network } from "../../../../shared/domain/objects.ts";
import type { NextStep, Subject } from "../../../../shared/domain/verdict/problem.ts";
import type { NetworkCause } from "../../../../shared/features/problems/network-causes.ts";
import { inOrder, sh } from "../../../../shared/util/command-line.ts";
import type { Finding } from "../../../checks/finding.ts";
import { namesOf } from "../../../checks/wording.ts";
import { listed } from "./network-use.ts";

export type HarmfulCause = Exclude<NetworkCause, "remark">;

interface Harmed {
  readonly nodes: readonly Subject[];
  readonly services: readonly Subject[];
  readonly networks: readonly Network[];
}

type Words = Pick<Finding, "title" | "next"> &
  Partial<Pick<Finding, "severity" | "consequences" | "services">>;

const WORDINGS: Readonly<Record<HarmfulCause, (where: string, harmed: Harmed) => Words>> = {
  subnet: (where, { networks }) => ({
    title: `The subnet of ${namesOf(networks.map(({ id, spec }) => spec.Name ?? id))} collides with a network of ${where}`,
    next: newSubnet(networks),
  }),
  "hidden-name-server": (where, harmed) => ({
    ...WORDINGS.subnet(where, harmed),
    severity: "warning",
    consequences: [{ text: "Names outside the cluster don't resolve there, so pulls fail too" }],
    services: [],
  }),
  "not-applied": (where, { nodes }) => ({
    title: `A part of the networks cannot be set up on ${where}`,
    next: {
      text: `Fix what the error names. Skep keeps trying. On ${where}, the doctor lists all that is missing.`,
      ...onSkepd(nodes[0], sh`skep network doctor`),
    },
  }),
  forwarding: (where, { nodes }) => ({
    title: `Forwarding of packets is switched off on ${where}`,
    next: {
      text: `On ${where}, set it to 1 with \`sysctl -w\`, and find what has switched it off.`,
      ...onSystem(
        nodes[0],
        sh`grep -ri forward /etc/sysctl.conf /etc/sysctl.d /etc/systemd/network`,
      ),
    },
  }),
  firewall: (where, { nodes }) => ({
    title: `A firewall drops the packets of tasks on ${where}`,
    next: {
      text: `On ${where}, find the rule, and let the firewall forward packets from and to the devices skb*.`,
      ...onSystem(nodes[0], sh`nft list ruleset`),
    },
  }),
  names: (where, { nodes }) => ({
    title: `Tasks on ${where} cannot resolve the names of services`,
    next: {
      text: `Skep restarts a name server that has ended or hangs. On ${where}, see why that does not help, or whether a firewall drops the queries.`,
      ...onSkepd(nodes[0], sh`skep network doctor`),
    },
  }),
  "task-link": (where, { services }) => ({
    title: `Tasks of ${listed(services)} on ${where} are cut off from their network`,
    next: {
      text: "The container's interface is down, or something drops its packets. Undo that, or replace the containers.",
      command: sh`skep service restart ${services[0]?.name ?? ""}`,
    },
  }),
  "task-mtu": (where, { nodes }) => ({
    title: `Large packets of tasks are lost on ${where}`,
    next: {
      text: `The MTU of the node's device was lowered while its tasks ran. On ${nodes[0]?.name}, set it back. To keep it, give all nodes that MTU, and create the networks again.`,
      ...onSystem(nodes[0], sh`ip link show`),
    },
  }),
};

/** A cause that this build does not know is only a notice. */
export function isHarmful(cause: string): cause is HarmfulCause {
  return Object.hasOwn(WORDINGS, cause);
}

export function wordsOf(cause: HarmfulCause, harmed: Harmed): Words {
  return WORDINGS[cause](listed(harmed.nodes), harmed);
}

/** The steps remove no stack, because its secrets and its history would go with it. */
function newSubnet(networks: readonly Network[]): NextStep {
  const choice =
    "Detach the machines' new network, or give it another range: the nodes then recover within seconds. To keep it,";
  const ingress = networks.find(({ spec }) => spec.Ingress === true)?.spec;
  if (ingress === undefined) {
    return {
      text: `${choice} move the services to a new network, which gets a free subnet: give the network another name in the Compose file, without that subnet, and deploy again.`,
    };
  }
  const name = ingress.Name ?? "";
  const options = Object.entries(ingress.Options ?? {}).map(([key, value]) => `${key}=${value}`);
  const unpublish = "docker service update --publish-rm PORT --label-rm skep.http";
  return {
    text: `${choice} take the published ports and sites from all services (\`${unpublish}\`). Then replace the network with this command, which chooses a free subnet, and deploy the ports and sites again.`,
    command: inOrder([
      sh`docker network rm ${name}`,
      sh`docker network create -d overlay --ingress --opt ${options} ${name}`,
    ]),
  };
}
