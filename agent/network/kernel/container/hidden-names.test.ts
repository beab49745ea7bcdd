import { expect, test } from "vitest";
import { networkUpdate } from "../../../../test/lib/network-values.ts";
import { NetworkModel } from "../../model.ts";
import { hiddenNames } from "./hidden-names.ts";

const VIRTUAL = { virtualIps: [{ networkId: "n1", addr: "10.0.1.3/24" }] };
const ALIASED = { ...VIRTUAL, aliases: [{ networkId: "n1", names: ["DB"] }] };

test.each([
  ["a host name of all tasks", { ...VIRTUAL, hostname: "api" }, "api", ["api"]],
  ["a host name that is the service's name", VIRTUAL, "shop_db", ["shop_db"]],
  ["a host name that is an alias", ALIASED, "db", ["db"]],
  ["no host name of a single task", ALIASED, "db1", []],
  ["no name that is nobody's host name", ALIASED, "", []],
  ["nothing of a service without a virtual address", {}, "shop_db", []],
])("hides %s", (_name, service, hostname, hidden) => {
  const model = new NetworkModel();
  const place = { id: "t1/n1", taskId: "t1", networkId: "n1", serviceId: "s1", nodeId: "node" };
  model.apply(
    networkUpdate({
      complete: true,
      networks: [
        { id: "n1", name: "n", subnets: [{ subnet: "10.0.1.0/24", gateway: "10.0.1.2" }] },
      ],
      services: [{ id: "s1", name: "shop_db", networkIds: ["n1"], ...service }],
      members: [{ ...place, addresses: ["10.0.1.10/24"], taskName: "shop_db.1.t1", hostname }],
    }),
  );
  expect(hiddenNames(model, "n1")).toEqual(hidden);
  expect(hiddenNames(model, "n2")).toEqual([]);
});
