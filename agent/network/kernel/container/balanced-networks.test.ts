import { expect, test } from "vitest";
import { balancedNetworks } from "./balanced-networks.ts";

const member = (serviceId: string, networkId: string, address: string, ready = true) => ({
  ...{ serviceId, networkId, addresses: [address], ready, hostAddr: "", hostPorts: [] },
});
const service = (id: string, networkId: string, labels = {}) => ({
  ...{
    id,
    labels,
    virtualIps: [networkId, "ingress"].map((one) => ({ networkId: one, addr: id })),
  },
});
const WEB = member("web", "shop", "10.0.1.5");

/** What a container of the shop plans from. */
function textsOf({ members = [WEB], services = [service("web", "shop")], closed = true } = {}) {
  const networks = [{ networkId: "ingress", closed }, { networkId: "shop" }, { networkId: "blog" }];
  const topology = { networks, peers: [], members, services };
  return balancedNetworks(topology, ["ingress", "shop"]).map(({ text }) => text);
}

const WITH_BLOG = {
  members: [WEB, member("blog", "blog", "10.0.2.5"), member("blog", "ingress", "10.0.0.5")],
  services: [service("web", "shop"), service("blog", "blog")],
};

test.each([
  ["a published service of another network", WITH_BLOG],
  ["a task that is not ready", { members: [WEB, member("web", "shop", "10.0.1.6", false)] }],
])("%s changes nothing for a container", (_, change) => {
  expect(textsOf(change)).toEqual(textsOf());
});

test.each([
  ["a ready task", { members: [WEB, member("web", "shop", "10.0.1.6")] }],
  ["a new service", { services: [service("web", "shop"), service("db", "shop")] }],
  ["a label", { services: [service("web", "shop", { "skep.lb.sticky": "on" })] }],
  ["opening the ingress network", { closed: false }],
])("%s has a container planned again", (_, change) => {
  expect(textsOf(change)).not.toEqual(textsOf());
});

test("a task that stands in gets connections only while no task is ready", () => {
  const starting = { ...member("web", "shop", "10.0.1.6", false), standsIn: true };
  expect(textsOf({ members: [WEB, starting] })).toEqual(textsOf());
  expect(textsOf({ members: [starting] }).join()).toContain("10.0.1.6");
});

test("a container balances the ingress network while that is open", () => {
  expect(textsOf({ ...WITH_BLOG, closed: false })).not.toEqual(textsOf({ closed: false }));
});
