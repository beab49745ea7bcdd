/** Prepares this node for the restore of one of its local backups. */
import type { RestoreAddresses } from "../../shared/contract/node.ts";
import type { QueryReader } from "../../shared/node/docker-query.ts";
import { bareHost } from "../../shared/util/host-port.ts";
import type { AddressRequest, NodeLife, PresentAddresses } from "../membership/lifecycle.ts";
import { parseRestore } from "./node-requests.ts";

/** Returns the addresses for the restore. If that would refuse them, the node stays as it is. */
export async function leaveForRestore(
  life: Pick<NodeLife, "addresses" | "checkRestore" | "status" | "leave">,
  query: QueryReader<keyof RestoreAddresses>,
): Promise<AddressRequest> {
  const request = addressesFor(query, life.addresses());
  await life.checkRestore(request);
  if (life.status().state !== "inactive") await life.leave(true, true);
  return request;
}

/** At its former addresses and ports, the workers find the restored manager again. */
function addressesFor(
  query: QueryReader<keyof RestoreAddresses>,
  former?: PresentAddresses,
): AddressRequest {
  const given = parseRestore(query);
  if (given.advertiseAddr !== "" || former === undefined) return given;
  // Without a port of its own, the advertised address gets the listening one.
  if (query.get("listenAddr")) return { ...given, advertiseAddr: bareHost(former.advertiseAddr) };
  return { ...given, ...former };
}
