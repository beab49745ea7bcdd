/** Builds the name server's update for a change of the model. */
import type { Changed, NetworkChange, NetworkModel, NetworkUpdate } from "../network/model.ts";

/** Reads the changed rows from the model, which may already hold newer ones than `change`. */
export function currentRows(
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
