import { expect, test } from "vitest";
import type { NetworkId, NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { ips } from "../../test/lib/network-values.ts";
import type { NetworkMember } from "../network/model.ts";
import { type EngineEndpoint, matchAttachments } from "./plan-attachments.ts";

const MEMBER: NetworkMember = {
  id: "t/n",
  taskId: "t" as TaskId,
  networkId: "n" as NetworkId,
  serviceId: "" as ServiceId,
  nodeId: "node" as NodeId,
  networkHost: "s",
  addresses: ips("10.0.1.5", "fd00::5"),
  aliases: [],
  taskName: "box",
  ready: true,
  hostname: "",
  hostnameFromNode: false,
  containerId: "",
  leaving: false,
  hostAddr: "",
  hostPorts: [],
};

test.each<[string, string, EngineEndpoint | null, boolean]>([
  ["running with the address", "skep-n", { IPAddress: "10.0.1.5" }, true],
  [
    "stopped, with the address asked for",
    "skep-n",
    { IPAMConfig: { IPv4Address: "10.0.1.5" } },
    true,
  ],
  ["with another spelling of the IPv6 address", "skep-n", { GlobalIPv6Address: "fd00:0::5" }, true],
  ["with another address", "skep-n", { IPAddress: "10.0.1.6" }, false],
  ["with the address on another network", "skep-m", { IPAddress: "10.0.1.5" }, false],
  ["on the network without an address", "skep-n", { IPAddress: "", IPAMConfig: null }, false],
  ["no endpoint", "skep-n", null, false],
])("compares a container with an attachment: %s", (_name, network, endpoint, expected) => {
  const container = { Id: "c", NetworkSettings: { Networks: { [network]: endpoint } } };
  const [match] = matchAttachments([MEMBER], [{ Id: "other" }, container]);
  expect(match?.container?.Id).toBe(expected ? "c" : undefined);
});

test.each<[string, string, EngineEndpoint, boolean]>([
  ["a stopped container without a known address", "created", { IPAddress: "" }, true],
  ["runs", "running", { IPAddress: "" }, false],
  ["has another address", "exited", { IPAMConfig: { IPv4Address: "10.0.1.6" } }, false],
])(
  "a container that %s may have an attachment's address: %s",
  (_name, state, endpoint, expected) => {
    const NetworkSettings = { Networks: { "skep-n": endpoint } };
    const [match] = matchAttachments([MEMBER], [{ Id: "c", State: state, NetworkSettings }]);
    expect(match?.possible).toBe(expected);
  },
);
