/** Parses the addresses that the managers gave a task. */
import type { NetworkAttachment } from "../../../../shared/domain/objects.ts";
import type { NetworkId } from "../../../../shared/util/ids.ts";
import { type IpAddress, parseIpAddress } from "../../../../shared/util/ip.ts";
import { TaskRejected } from "../../../runtime/runtime.ts";

export interface TaskAddresses {
  readonly networkId: NetworkId;
  readonly addresses: readonly IpAddress[];
}

/** Leaves out networks on which the task has no address, as when it uses its host's network. */
export function parseTaskAddresses(given: readonly NetworkAttachment[]): readonly TaskAddresses[] {
  return given.flatMap(({ networkId, addresses: cidrs }) => {
    const addresses = cidrs.flatMap((cidr) => parseIpAddress(cidr.split("/")[0] ?? "") ?? []);
    if (addresses.length < cidrs.length) {
      throw new TaskRejected(`network ${networkId}: ${cidrs.join(", ")}: expected IP addresses`);
    }
    return addresses.length === 0 ? [] : [{ networkId, addresses }];
  });
}
