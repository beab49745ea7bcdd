/**
 * Plans the published ports of a machine without a container engine. It is on no overlay, so it
 * reaches containers through a port that their node publishes.
 */

import { isWildcard, parseBindAddress } from "../../../shared/domain/network/bind-address.ts";
import { ADDRESS_LABEL } from "../../../shared/domain/network/labels.ts";
import { type Backend, type Forward, forwardKey } from "../../sockets/forward.ts";
import type { NetworkMember, NetworkModel } from "../model.ts";

export interface Budgeted {
  readonly forwards: readonly Forward[];
  /** A row for each service whose ports stay closed. */
  readonly closed: readonly { readonly port: string; readonly reason: string }[];
}

/** A port takes a socket for each address family. Half of the files stay for everything else. */
const FILES_A_PORT = 4;

/** Leaves out the services with the most ports until the rest fits the limit on open files. */
export function withinOpenFiles(forwards: readonly Forward[], openFiles: number): Budgeted {
  const services = [...Map.groupBy(forwards, ({ service }) => service)];
  let needed = 0;
  const closed = services
    .toSorted(([, a], [, b]) => a.length - b.length)
    .filter(([, ports]) => {
      needed += ports.length * FILES_A_PORT;
      return needed > openFiles;
    });
  const names = new Set(closed.map(([name]) => name));
  const reason = `skepd needs a limit of ${needed} open files for them, and has ${openFiles}`;
  return {
    forwards: forwards.filter(({ service }) => !names.has(service)),
    closed: closed.map(([name, { length }]) => ({
      port: `each of ${name}'s ${length} ports`,
      reason,
    })),
  };
}

/** Lists the bound ports, which no node offers at an address that this machine could connect to. */
export function unservedPorts(model: NetworkModel): Budgeted["closed"] {
  return [...model.services()]
    .filter(({ boundPorts }) => boundPorts.length > 0)
    .map(({ name }) => ({
      port: `each of ${name}'s ports in skep.publish.bind`,
      reason: "only a node with a container engine serves them",
    }));
}

/** @param isLoopback true if the node listens only at its own loopback address */
export function planForwards(model: NetworkModel, isLoopback = false): readonly Forward[] {
  const ingress = model.ingress();
  if (ingress === undefined) return [];
  const forwards: Forward[] = [];
  const { ports: privatePorts = [], nodes = [] } = model.privatePorts() ?? {};
  for (const service of model.servicesOn(ingress.id)) {
    const only = parseBindAddress(service.labels[ADDRESS_LABEL.name] || "0.0.0.0");
    // A label that is no address publishes nowhere rather than everywhere.
    if (only === undefined) continue;
    const ready = model.backends(service.id, ingress.id);
    for (const { publishMode, protocol, publishedPort, targetPort } of service.ports) {
      if (publishMode !== "ingress" || protocol === "sctp" || publishedPort === 0) continue;
      const backends = ready.flatMap((member) =>
        member.hostAddr === ""
          ? throughItsNode(model, member, publishedPort)
          : atItsHost(member, protocol, targetPort),
      );
      const isPrivate = privatePorts.some(
        (one) => one.publishedPort === publishedPort && one.protocol === protocol,
      );
      forwards.push({
        protocol,
        port: publishedPort,
        ...(!isLoopback && !isWildcard(only) && { address: only }),
        service: service.name,
        ...(isPrivate && { publicClients: nodes }),
        backends: backends.toSorted(byPlace),
      });
    }
  }
  return forwards.toSorted((a, b) => (forwardKey(a) < forwardKey(b) ? -1 : 1));
}

function atItsHost(member: NetworkMember, protocol: string, target: number): readonly Backend[] {
  const port = member.hostPorts.find(
    (one) => one.targetPort === target && one.protocol === protocol,
  )?.publishedPort;
  return port === undefined ? [] : [{ host: member.hostAddr, port }];
}

function throughItsNode(
  model: NetworkModel,
  member: NetworkMember,
  port: number,
): readonly Backend[] {
  const addr = model.peer(member.nodeId)?.addr ?? "";
  return addr === "" ? [] : [{ host: addr, port }];
}

function byPlace(a: Backend, b: Backend): number {
  if (a.host !== b.host) return a.host < b.host ? -1 : 1;
  return a.port - b.port;
}
