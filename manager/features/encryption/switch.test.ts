import { expect, test } from "vitest";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { isEncrypted } from "../../../shared/domain/network/encrypted.ts";
import type { TrialReport } from "../../../shared/features/encryption/trial-topic.ts";
import { NODE_ID, nodeForTest } from "../../gateway/testing/gateway.ts";
import { FEATURES } from "../../process/features.ts";
import { DutyViews } from "../../topics/duty-views.ts";
import { PlannedCluster } from "../plan/planned-cluster-driver.ts";
import { app, NETWORK, shopForTest } from "../stacks/testing.ts";
import { TRIALS } from "./trials-driver.ts";

const SIGNAL = new AbortController().signal;
const PASSED = { lost: [] };
const DOWN = { state: "down", message: "heartbeat failure", addr: "192.0.2.9" };

/** The nodes a and b are on the ingress network. Their trials end as `reports` says. */
async function openCluster(reports: Record<string, TrialReport | undefined> = {}, b = {}) {
  const [views, trials] = [new DutyViews(), []];
  const run = async (orders) => {
    trials.push(orders);
    return new Map([...orders.keys()].map((id) => [id, id in reports ? reports[id] : PASSED]));
  };
  views.publish(TRIALS, run, SIGNAL);
  const shop = await shopForTest(undefined, views);
  await shop.store.update((tx) => {
    const [ingress] = tx.all("network");
    for (const [at, id] of ["a", "b"].entries()) {
      const { description, status } = id === "b" ? b : {};
      const node = nodeForTest(id);
      tx.create("node", {
        ...node,
        status: status ?? { ...node.status, addr: `192.0.2.${at + 2}` },
        attachments: [{ networkId: ingress.id, addresses: [`10.0.0.${at + 2}/24`], aliases: [] }],
        description: {
          ...node.description,
          networkHost: `boot/${at}`,
          wireguardPublicKey: new Uint8Array(32).fill(at + 1),
          wireguardPort: 7946,
          ...description,
        },
      });
    }
  }, SIGNAL);
  const networks = () => shop.store.view((tx) => [...tx.all("network")]);
  return {
    ...shop,
    trials,
    networks,
    encrypt: () => shop.ok("POST", "/skep/v1/network/encrypt"),
    encrypted: () => networks().flatMap(({ spec }) => (isEncrypted(spec) ? spec.Name : [])),
    async setByDockerApi(Encrypted: boolean) {
      const { Version, Spec } = await shop.ok("GET", "/swarm");
      const body = { ...Spec, NetworkDefaults: { Encrypted } };
      await shop.ok("POST", `/swarm/update?version=${Version.Index}`, body);
    },
  };
}

test("the setting encrypts every overlay in one write, except one that says false", async () => {
  const cluster = await openCluster();
  await cluster.ok("POST", "/networks/create", { Name: "idle", Driver: "overlay" });
  const fast = { Name: "fast", Driver: "overlay", Options: { encrypted: "false" } };
  await cluster.ok("POST", "/networks/create", fast);
  const index = cluster.index();
  expect(await cluster.encrypt()).toEqual({ Networks: ["idle", "ingress"] });
  expect(cluster.index()).toBe(index + 1);
  expect(cluster.encrypted().sort()).toEqual(["idle", "ingress"]);
  expect((await cluster.ok("GET", "/swarm")).Spec.NetworkDefaults).toEqual({ Encrypted: true });
  const kept = cluster.networks().filter(({ keepsPlainMtu }) => keepsPlainMtu);
  expect(kept.map(({ spec }) => spec.Name)).toEqual(["ingress"]);
  expect(cluster.trials[0].get("a")).toMatchObject({
    peers: [{ nodeId: "b", addr: "192.0.2.3", keys: [{ port: 7946 }] }],
    mtus: [0],
  });
  expect(await cluster.encrypt()).toEqual({ Networks: [] });
  expect(cluster.trials).toHaveLength(1);
});

test("Docker's API switches when it turns the setting on, and nothing back", async () => {
  const cluster = await openCluster();
  await cluster.setByDockerApi(false);
  expect(cluster.encrypted()).toEqual([]);
  await cluster.setByDockerApi(true);
  await cluster.setByDockerApi(false);
  expect(cluster.encrypted()).toEqual(["ingress"]);
});

const lost = (nodeId: string, loss: string) => ({ lost: [{ nodeId, loss }] });
const NO_KEY = { wireguardPublicKey: undefined, wireguardPort: undefined };

test.for([
  [
    "a node without WireGuard that is down",
    {},
    { description: NO_KEY, status: DOWN },
    /skep node rm host-b/,
  ],
  ["a node without WireGuard", {}, { description: NO_KEY }, /host-b has no WireGuard/],
  [
    "a closed port",
    { a: lost("b", "closed"), b: lost("a", "closed") },
    {},
    /:\n {2}host-a and host-b reach each other, but not through the tunnel. Open 7946\/udp[^\n]*$/,
  ],
  ["dropped fragments", { a: lost("b", "large-packets") }, {}, /host-a and host-b.*IP fragments/],
  ["a silent node", { a: lost("b", "closed"), b: undefined }, {}, /host-b has not answered[^\n]*$/],
  ["a failing tunnel", { b: { lost: [], error: "port in use" } }, {}, /host-b .*: port in use/],
  [
    "containers without skepd",
    { a: lost("b", "running") },
    { status: DOWN },
    /host-b is down, but/,
  ],
])("changes nothing because of %s", async ([, reports, b, words]) => {
  const cluster = await openCluster(reports, b);
  const index = cluster.index();
  await expect(cluster.encrypt()).rejects.toThrow(words);
  await expect(cluster.setByDockerApi(true)).rejects.toThrow(words);
  expect(cluster.index()).toBe(index);
});

test("a machine that is off does not hold the switch back", async () => {
  const cluster = await openCluster({}, { status: DOWN });
  await cluster.encrypt();
  expect([...cluster.trials[0]]).toEqual([["a", { peers: [], absent: ["b"], mtus: [0] }]]);
  expect(cluster.encrypted()).toEqual(["ingress"]);
});

test("a file's encrypted passes the same trial, and its refusal stops the whole deploy", async () => {
  const cluster = await openCluster({ a: lost("b", "closed") });
  await cluster.deploy({ Networks: [NETWORK] });
  const Networks = [{ ...NETWORK, Options: { encrypted: "" } }];
  await expect(cluster.deploy({ Networks, Services: [app("web")] })).rejects.toThrow(
    "Open 7946/udp",
  );
  expect([cluster.encrypted(), cluster.service("shop_web")]).toEqual([[], undefined]);
});

test("a plan shows the switch, and tries no tunnel", async () => {
  const cluster = await openCluster();
  await cluster.deploy({ Networks: [NETWORK] });
  const image = cluster.store.image();
  const origin = { now: 0, index: image.index, raftId: 1, nodeId: NODE_ID, members: [] };
  const plan = await PlannedCluster.open({ ...origin, hostNetworks: [] }, image.chunks(), FEATURES);
  const Spec = { Networks: [{ ...NETWORK, Options: { encrypted: "" } }], Services: [] };
  const request = { method: "POST", url: "/skep/v1/stacks/shop/deploy" };
  const body = Buffer.from(JSON.stringify({ Spec }));
  await plan.ask({ kind: "request", caller: SKEPD, ...request, body });
  const { value } = await plan.ask({ kind: "report", caller: SKEPD });
  plan.close();
  expect(value.Objects).toMatchObject([{ Kind: "network", Name: "shop_default" }]);
  expect([cluster.trials, cluster.encrypted()]).toEqual([[], []]);
});
