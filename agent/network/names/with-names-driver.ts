/** Adds a name server to a node's networks. A task's answers wait until its namespace is ready. */
import type { Clock } from "../../../shared/clock.ts";
import type { NodeId } from "../../../shared/ids.ts";
import type { Logger } from "../../../shared/logger.ts";
import type { Changed, NetworkChange, NetworkModel, NetworkUpdate } from "../model.ts";
import type { NodeNetwork } from "../network.ts";
import type { NetworkNamespace } from "../network-namespace-driver.ts";
import { checkedNames } from "../own-service.ts";
import { plainAddress } from "./name-index.ts";
import { NameServer, type QueryPath } from "./name-server-driver.ts";

export interface WithNamesOptions {
  readonly nodeId: NodeId;
  readonly networkHost: NetworkNamespace;
  readonly model: NetworkModel;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface NamedNetwork extends NodeNetwork {
  /** One agent of the network host owns the name server. */
  own(owned: boolean): void;
}

export function withNames(options: WithNamesOptions, inner: NodeNetwork & QueryPath): NamedNetwork {
  const { model } = options;
  const logger = options.logger.child({ part: "names" });
  const server = new NameServer({ ...options, path: inner, logger });
  return {
    own: (owned) => (owned ? server.start() : server.stop()),
    describe: () => inner.describe(),
    readdress: () => inner.readdress?.(),
    diagnose() {
      const names = server.status;
      return { ...inner.diagnose?.(), ...(names !== undefined && { names }) };
    },
    /** New names wait until the kernel can reach them; removed ones go first. */
    async apply(change) {
      const leaving = change.members.filter(({ before, after }) => before?.ready && !after?.ready);
      if (leaving.length > 0) {
        server.apply(currentRows(model, { networks: [], services: [], members: leaving }));
      }
      await inner.apply(change);
      if (change.networks.length + change.services.length + change.members.length > 0) {
        server.apply(currentRows(model, change));
      }
    },
    async attach(runnable, signal) {
      const networking = await inner.attach(runnable, signal);
      const addresses = networking.networks
        .flatMap(({ ipv4 = "", ipv6 = "" }) => [ipv4, ipv6])
        .filter((address) => address !== "")
        .map(plainAddress);
      if (networking.networks.length > 0) {
        const dns = runnable.spec.TaskTemplate?.ContainerSpec?.DNSConfig;
        server.tell(runnable.task.id, {
          addresses,
          resolvers: dns?.Nameservers ?? [],
          checkedNames: checkedNames(runnable.spec),
        });
      }
      return networking;
    },
    beside: (taskId, beside) => server.tell(taskId, { beside }),
    async started(taskId, pid, signal) {
      await inner.started(taskId, pid, signal);
      server.tell(taskId, { programmed: true });
    },
    withdraw: (taskId, signal) => inner.withdraw(taskId, signal),
    async release(taskId) {
      server.gone(taskId);
      await inner.release(taskId);
    },
    async removeAll(signal) {
      server.stop();
      await inner.removeAll(signal);
    },
    async close() {
      server.close();
      await inner.close();
    },
  };
}

/** Not the change's own rows, since later changes may already have been applied. */
function currentRows(
  model: NetworkModel,
  change: Pick<NetworkChange, "networks" | "services" | "members">,
): NetworkUpdate {
  const networks = current(change.networks, ({ id }) => model.network(id));
  const services = current(change.services, ({ id }) => model.service(id));
  const members = current(change.members, (row) => model.member(row.taskId, row.networkId));
  return {
    complete: false,
    networks: networks.rows,
    removedNetworks: networks.removed,
    peers: [],
    removedPeers: [],
    services: services.rows,
    removedServices: services.removed,
    members: members.rows,
    removedMembers: members.removed,
    drainedTasks: [],
    knownKey: "",
  };
}

function current<Row extends { readonly id: string }>(
  changes: readonly Changed<Row>[],
  find: (row: Row) => Row | undefined,
): { readonly rows: readonly Row[]; readonly removed: readonly Row["id"][] } {
  const touched = changes.flatMap(({ before, after }) => after ?? before ?? []);
  return {
    rows: touched.flatMap((row) => find(row) ?? []),
    removed: touched.filter((row) => find(row) === undefined).map(({ id }) => id),
  };
}
