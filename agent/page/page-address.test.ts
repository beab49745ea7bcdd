import { expect, test } from "vitest";
import type { NodeId } from "../../shared/util/ids.ts";
import type { LocalNodeStatus } from "../membership/lifecycle.ts";
import { pageAddress, refusalOfPage } from "./page-address.ts";

const MANAGER: LocalNodeStatus = {
  state: "active",
  nodeId: "n",
  clusterId: "c",
  nodeAddr: "192.0.2.1",
  controlAvailable: true,
  isManager: true,
  error: "",
  remoteManagers: [],
  certificateExpiresMs: undefined,
};

test.each([
  [":8443", "192.0.2.1", "https://192.0.2.1:8443/"],
  ["0.0.0.0:8443", "2001:db8::1", "https://[2001:db8::1]:8443/"],
  ["[::]:443", "", "https://box:443/"],
  ["127.0.0.1:8443", "192.0.2.1", "https://127.0.0.1:8443/"],
])("the page at %s of the node %s is %s", (uiAddr, nodeAddr, address) => {
  expect(pageAddress(uiAddr, { ...MANAGER, nodeAddr }, "box")).toBe(address);
});

test("a worker names the managers, a starting manager asks the client to retry", () => {
  const remoteManagers = ["192.0.2.1:2377", "[2001:db8::1]:2377"].map((addr) => ({
    nodeId: "m" as NodeId,
    addr,
  }));
  const worker = { ...MANAGER, controlAvailable: false, isManager: false, remoteManagers };
  expect(refusalOfPage(MANAGER, ":8443")).toBeUndefined();
  expect(refusalOfPage(worker, ":8443")?.message).toBe(
    "This node is a worker. Managers have the page: " +
      "https://192.0.2.1:8443/ or https://[2001:db8::1]:8443/",
  );
  const starting = { ...MANAGER, controlAvailable: false };
  expect(refusalOfPage(starting, ":8443")?.message).toContain("please try again");
});
