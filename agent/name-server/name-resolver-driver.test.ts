import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { type DecodedPacket, decode, encode, RECURSION_DESIRED } from "dns-packet";
import { afterEach, expect, test } from "vitest";
import type { HostPort } from "../../shared/util/host-port.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { networkUpdate } from "../../test/lib/network-values.ts";
import { forwardQuestion } from "./forward-driver.ts";
import { NameResolver } from "./name-resolver-driver.ts";

const HERE = "here" as NodeId;
const T = "t" as TaskId;
const UDP = { source: "10.0.1.10", transport: "udp" } as const;
const ends: (() => void)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

const question = (name: string, type: "A" | "AAAA" = "A"): Buffer =>
  encode({ type: "query", id: 9, flags: RECURSION_DESIRED, questions: [{ name, type }] });

interface Asked {
  readonly service: NameResolver;
  readonly clock: HandClock;
  /** The servers that received each question. */
  readonly forwarded: string[][];
  /** The addresses that were opened, and the names that were blocked. */
  readonly told: unknown[];
}

function serviceFor(answer?: Buffer, confinement = undefined): Asked {
  const told = [];
  const clock = new HandClock();
  const forwarded: string[][] = [];
  const rng = seededRng(7);
  const service = new NameResolver({
    nodeId: HERE,
    clock,
    turn: () => rng.below(1000),
    hostResolvers: () => ["192.0.2.53", "10.0.1.2"],
    open: async (...args) => void told.push(args),
    onBlocked: (...args) => told.push(args),
    forward: async (_question, resolvers) => {
      forwarded.push(resolvers.map(({ host }) => host));
      return answer;
    },
  });
  const place = { networkId: "n1", serviceId: "s", nodeId: "here", ready: true };
  service.apply(
    networkUpdate({
      complete: true,
      networks: [
        { id: "n1", name: "front", subnets: [{ subnet: "10.0.1.0/24", gateway: "10.0.1.2" }] },
      ],
      services: [
        {
          id: "s",
          name: "web",
          networkIds: ["n1"],
          virtualIps: [{ networkId: "n1", addr: "10.0.1.3/24" }],
        },
      ],
      members: [
        { ...place, id: "t/n1", taskId: "t", addresses: ["10.0.1.10/24"], confinement },
        { ...place, id: "u/n1", taskId: "u", nodeId: "other", addresses: ["10.0.1.11/24"] },
      ],
    }),
  );
  return { service, clock, forwarded, told };
}

function read(reply: Buffer | undefined): DecodedPacket & { readonly rcode: string } {
  if (reply === undefined) throw new Error("no reply");
  return decode(reply) as DecodedPacket & { readonly rcode: string };
}

const addresses = (reply: Buffer | undefined): unknown[] =>
  (read(reply).answers ?? []).map((answer) => ("data" in answer ? answer.data : undefined));

test("answers only when the network of the asking task is ready", async () => {
  const { service } = serviceFor();
  let answered = false;
  const answer = service.answer(question("web"), UDP).finally(() => {
    answered = true;
  });
  await new Promise(setImmediate);
  expect(answered).toBe(false);
  service.know(T, { programmed: true });
  expect(addresses(await answer)).toEqual(["10.0.1.3"]);
  expect(addresses(await service.answer(question("web"), UDP))).toEqual(["10.0.1.3"]);
});

test("waits at most 4 s for a task's network, and only once", async () => {
  const { service, clock } = serviceFor();
  const answer = service.answer(question("web"), UDP);
  await clock.advance(4_000);
  expect(addresses(await answer)).toEqual(["10.0.1.3"]);
  expect(addresses(await service.answer(question("web"), UDP))).toEqual(["10.0.1.3"]);
});

test("waits for a container whose task is not known yet", async () => {
  const { service } = serviceFor();
  const fresh = "new" as TaskId;
  service.know(fresh, { addresses: ["10.0.1.12"] });
  let answered = false;
  const answer = service.answer(question("web"), { ...UDP, source: "10.0.1.12" }).finally(() => {
    answered = true;
  });
  await new Promise(setImmediate);
  expect(answered).toBe(false);
  service.know(fresh, { addresses: ["10.0.1.12"], programmed: true });
  expect(addresses(await answer)).toEqual(["10.0.1.3"]);
});

test("waits for the latest container at a reused address", async () => {
  const { service } = serviceFor();
  const [old, fresh] = ["old" as TaskId, "new" as TaskId];
  service.know(old, { addresses: ["10.0.1.12"], programmed: true });
  service.know(fresh, { addresses: ["10.0.1.12"] });
  let answered = false;
  const answer = service.answer(question("web"), { ...UDP, source: "10.0.1.12" }).finally(() => {
    answered = true;
  });
  await new Promise(setImmediate);
  expect(answered).toBe(false);
  service.know(fresh, { addresses: ["10.0.1.12"], programmed: true });
  expect(addresses(await answer)).toEqual(["10.0.1.3"]);
});

test("rotates the first task, even when clients ask for A and AAAA", async () => {
  const { service } = serviceFor();
  service.know(T, { programmed: true });
  const first = new Set<unknown>();
  for (let n = 0; n < 50; n++) {
    const answer = await service.answer(question("tasks.web"), UDP);
    first.add(addresses(answer)[0]);
    await service.answer(question("tasks.web", "AAAA"), UDP);
  }
  expect([...first].sort()).toEqual(["10.0.1.10", "10.0.1.11"]);
});

test("also waits before it looks up names outside the cluster", async () => {
  const { service, forwarded } = serviceFor();
  const answer = service.answer(question("db"), UDP);
  await new Promise(setImmediate);
  expect(forwarded).toHaveLength(0);
  const addressesOfDb = new Map([["db", ["172.18.0.3"]]]);
  const local = [{ name: "shop_default", internal: false, addresses: addressesOfDb }];
  service.know(T, { beside: { tasks: [], local }, programmed: true });
  expect(addresses(await answer)).toEqual(["172.18.0.3"]);
  await service.answer(question("example.com"), UDP);
  expect(forwarded).toHaveLength(1);
});

test("waits 500 ms, once, for a task of another agent", async () => {
  const { service, clock } = serviceFor();
  const other = { ...UDP, source: "10.0.1.11" };
  let answered = false;
  const answer = service.answer(question("web"), other).finally(() => {
    answered = true;
  });
  await clock.advance(499);
  expect(answered).toBe(false);
  await clock.advance(1);
  expect(addresses(await answer)).toEqual(["10.0.1.3"]);
  expect(addresses(await service.answer(question("web"), other))).toEqual(["10.0.1.3"]);
});

test("forwards to the task's resolvers, else the host's, never to itself", async () => {
  const { service, forwarded } = serviceFor();
  service.know(T, { programmed: true, resolvers: ["9.9.9.9"] });
  await service.answer(question("example.com"), UDP);
  await service.answer(question("example.com"), { ...UDP, source: "10.0.1.2" });
  service.gone(T);
  service.know(T, { programmed: true });
  await service.answer(question("example.com"), UDP);
  expect(forwarded).toEqual([["9.9.9.9"], ["192.0.2.53"], ["192.0.2.53"]]);
});

test("forwards from an internal network only to a resolver on that network", async () => {
  const { service, forwarded } = serviceFor();
  const subnets = [{ subnet: "10.0.1.0/24", gateway: "10.0.1.2" }];
  service.apply(
    networkUpdate({ networks: [{ id: "n1", name: "front", subnets, internal: true }] }),
  );
  service.know(T, { programmed: true, resolvers: ["192.0.2.9"] });
  expect(read(await service.answer(question("example.com"), UDP)).rcode).toBe("NXDOMAIN");
  service.know(T, { programmed: true, resolvers: ["192.0.2.9", "10.0.1.53"] });
  await service.answer(question("example.com"), UDP);
  expect(forwarded).toEqual([["10.0.1.53"]]);
});

test("answers SERVFAIL when no other resolver answers", async () => {
  const { service } = serviceFor();
  service.know(T, { programmed: true });
  expect(read(await service.answer(question("example.com"), UDP)).rcode).toBe("SERVFAIL");
});

test.each([
  ["outside if it exists there", 0, "192.0.2.80"],
  ["to the task otherwise", 3, "10.0.1.12"],
])("a node's name with dots leads %s", async (_name, rcode, expected) => {
  const answers = [{ type: "A", name: "node.example", data: "192.0.2.80" } as const];
  const { service } = serviceFor(encode({ type: "response", flags: rcode, answers }));
  const place = { id: "v/n1", taskId: "v", networkId: "n1", serviceId: "s", ready: true };
  const named = { hostname: "node.example", hostnameFromNode: true };
  service.apply(networkUpdate({ members: [{ ...place, ...named, addresses: ["10.0.1.12/24"] }] }));
  service.know(T, { programmed: true });
  expect(addresses(await service.answer(question("node.example"), UDP))).toEqual([expected]);
});

/** A name server that always answers `rcode`, or never. */
async function resolver(rcode: number | undefined): Promise<HostPort> {
  const socket: Socket = createSocket("udp4");
  socket.on("message", (asked, from) => {
    if (rcode === undefined) return;
    const { id = 0, questions = [] } = decode(asked);
    socket.send(encode({ type: "response", id, flags: rcode, questions }), from.port, from.address);
  });
  socket.bind(0, "127.0.0.1");
  await once(socket, "listening");
  ends.push(() => socket.close());
  return { host: "127.0.0.1", port: socket.address().port };
}

const SILENT = undefined;

test.each<[string, readonly (number | undefined)[], string]>([
  ["returns the first resolver's answer", [0, 3], "NOERROR"],
  ["accepts NXDOMAIN as an answer", [3, 0], "NXDOMAIN"],
  ["asks the next resolver after a failure", [2, 0], "NOERROR"],
  ["asks the next resolver after a delay", [SILENT, 0], "NOERROR"],
  ["returns the first failure when all fail", [2, 5], "SERVFAIL"],
])("forwarding: %s", async (_name, codes, expected) => {
  const resolvers = await Promise.all(codes.map(resolver));
  const clock = new HandClock();
  const reply = forwardQuestion(question("example.com"), resolvers, "udp", clock);
  if (codes[0] === SILENT) await clock.advance(1_000);
  const packet = read(await reply);
  expect([packet.rcode, packet.id]).toEqual([expected, 9]);
});

test("a preview's task learns only of open hosts, from the node's own name servers", async () => {
  const answers = [
    { type: "CNAME", name: "a.open.example", data: "cdn.example" },
    { type: "A", name: "cdn.example", data: "198.51.100.7" },
  ];
  const { service, forwarded, told } = serviceFor(encode({ type: "response", answers }), {
    previewId: "p",
    openHosts: ["*.open.example"],
  });
  service.know(T, { programmed: true, resolvers: ["203.0.113.9"] });
  const ask = (name: string) => service.answer(question(name), UDP);
  expect(addresses(await ask("web"))).toEqual(["10.0.1.3"]);
  for (const name of ["Smtp.example.com", "notopen.example"])
    expect(read(await ask(name)).rcode).toBe("NXDOMAIN");
  expect(addresses(await ask("a.open.example"))).toContain("198.51.100.7");
  expect(forwarded).toEqual([["192.0.2.53"]]);
  expect(told).toEqual([
    ["p", "smtp.example.com"],
    ["p", "notopen.example"],
    ["*.open.example", ["198.51.100.7"]],
  ]);
});
