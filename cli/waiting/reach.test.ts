import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { notListening } from "../../shared/domain/task-reasons/listening.ts";
import { wordsOf } from "../../shared/domain/task-reasons/words.ts";
import { addressesIn, addressLines } from "./addresses.ts";
import { reachOf } from "./reach.ts";
import { knock, Reaches, tryAddresses } from "./reach-driver.ts";
import { node, play, service, snapshotOf, task } from "./testing.ts";

const { signal } = new AbortController();
const NetworksAttachments = [{ Network: { Spec: { Ingress: true } }, Addresses: ["10.0.0.5/24"] }];

function addressOf(port: object) {
  const Endpoint = { Ports: [{ TargetPort: 3000, PublishedPort: 80, ...port }] };
  const web = service("web", [task("t", "running", { NetworksAttachments })], {}, { Endpoint });
  return addressesIn(snapshotOf([web]), "127.0.0.1")[0];
}

test.each([
  [undefined, "closed", /from this machine/],
  [["0.0.0.0"], "closed", /from this machine/],
  [["10.0.0.5"], "closed", /from this machine/],
  [[], "closed", /nothing listens on port 3000/],
  [["127.0.0.1"], "closed", /only at 127\.0\.0\.1/],
  [["127.0.0.1", "10.0.1.7"], "misbound", /only at 10\.0\.1\.7;.*HOSTNAME=0\.0\.0\.0/],
])("a silent port whose task listens at %j is %s", (listeners, kind, why) => {
  expect(reachOf(addressOf({}), listeners)).toEqual({ kind, why: expect.stringMatching(why) });
});

test("the node judges a port that only it can reach", async () => {
  const call = async () => ({ "3000/tcp": ["10.0.1.7"] });
  const context = { api: () => ({ call, target: { name: "ssh://node" } }), signal };
  const address = { ...addressOf({}), endpoint: { host: "127.0.0.1", port: 80, isLocal: true } };
  expect((await tryAddresses(context, [address])).get(address).kind).toBe("misbound");
});

test("an address that was not tried says so", async () => {
  const context = { api: () => ({ target: { name: "ssh://node" } }), signal };
  const reaches = await tryAddresses(context, [addressOf({ Protocol: "udp" })]);
  expect(addressLines(reaches)).toEqual(["  shop_web  127.0.0.1:80/udp (not tried)"]);
});

test.each([
  ["greets", (socket) => socket.end("hello"), "accepted"],
  ["closes at once, as an engine's proxy does", (socket) => socket.end(), "refused"],
])("a server that %s", async (_, serve, answer) => {
  const server = createServer((socket) => serve(socket.on("error", () => socket.destroy())));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  expect(
    await knock({ host: "127.0.0.1", port: server.address().port }, signal, async () => false),
  ).toBe(answer);
});

test("a name below localhost is this machine, as in a browser", async () => {
  const server = createServer((socket) => socket.on("error", () => socket.destroy()).end("hello"));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "localhost"), "listening");
  const endpoint = { host: "shop.localhost", port: server.address().port };
  expect(await knock(endpoint, new AbortController().signal, async () => true)).toBe("accepted");
});

test.each([
  ["10.0.1.7", 2],
  ["127.0.0.1", 30],
])("a site that listens only at %s fails after %i s", (address, after) => {
  const Err = wordsOf(notListening(3000, { addresses: [address], ports: [] }));
  const { second, progress } = play(() => [service("web", [task("t", "starting", { Err })])]);
  expect([second, progress.outcome, progress.services[0].text]).toEqual([after, "failed", Err]);
});

test("the line of a watched service names its address once that has answered", async () => {
  const server = createServer((socket) => socket.on("error", () => socket.destroy()).resume());
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  const Endpoint = { Ports: [{ TargetPort: 3000, PublishedPort: port }] };
  const here = { ...node(1), Status: { State: "ready", Addr: "127.0.0.1" } };
  const snapshot = snapshotOf([service("web", [task("t", "running")], {}, { Endpoint })], [here]);
  const api = () => ({ call: async () => ({}), target: { name: "unix:///skep.sock" } });
  const reaches = new Reaches({ api, signal, now: Date.now });
  onTestFinished(() => reaches.close());
  const text = () =>
    reaches.withServing([{ id: "web", text: "started", watchedUntil: 1 }], snapshot)[0].text;
  expect(text()).toBe("started");
  await expect.poll(text).toBe(`serves http://127.0.0.1:${port}; watching that it stays up`);
});

test("a name without an address is not mistaken for a silent port", async () => {
  // DNS has no label of this length, so no name server is asked.
  const endpoint = { host: `${"a".repeat(64)}.test`, port: 443 };
  expect(await knock(endpoint, new AbortController().signal, async () => true)).toBe("unresolved");
});
