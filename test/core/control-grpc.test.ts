/** A follower forwards writes to the leader. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { afterEach, expect, test } from "vitest";
import { updateRequest } from "../../manager/api/requests.ts";
import { createLeaderControl } from "../../manager/control/adapters/leader-control.ts";
import { serveControl } from "../../manager/control/adapters/remote-control-server.ts";
import { Control, type ControlPorts } from "../../manager/control/control-server.ts";
import { asSkepByDefault } from "../../manager/gateway/testing/default-caller.ts";
import { gatewayForTest } from "../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../manager/process/features.ts";
import type { Consensus } from "../../manager/raft/consensus.ts";
import { GrpcServer } from "../../shared/node/grpc/server.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../shared/node/pki.ts";
import { type KeyPair, TlsIdentity } from "../../shared/node/tls.ts";
import type { ClusterId, NodeId, Term } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { eventually } from "../lib/wait.ts";

const open: (() => void)[] = [];
afterEach(() => {
  for (const close of open.splice(0).reverse()) close();
});

async function identity(root: KeyPair, id: string): Promise<TlsIdentity> {
  const { csrPem, keyPem } = await createSigningRequest();
  const who = { nodeId: id as NodeId, role: "manager", clusterId: "c" as ClusterId } as const;
  const given = { root, csrPem, now: Date.now(), lifeMs: 3_600_000 };
  const certPem = await issueCertificate({ ...given, ...who });
  return new TlsIdentity(root.certPem, { certPem, keyPem });
}

async function startPair(through = async (port: number) => port) {
  const root = await createRoot(Date.now());
  const leader = await gatewayForTest();
  const server = new GrpcServer({
    identity: await identity(root, "m1"),
    authorize: () => undefined,
    log: silentLogger,
  });
  let asked = 0;
  const leadership = () => {
    asked++;
    return leader.consensus.leadership();
  };
  serveControl(server, leader.control, { leadership });
  const port = await through(await server.listen("127.0.0.1:0"));
  open.push(() => void server.stop(0).catch(() => {}));
  const own = await identity(root, "m2");
  const calls = createLeaderControl(
    () => own.channelCredentials(),
    () => status.term,
  );
  open.push(() => calls.close());
  const member = { raftId: 1, nodeId: "m1" as NodeId, addr: `127.0.0.1:${port}` };
  const status = { ...leader.consensus.status(), raftId: 2, leader: { ...member } };
  const consensus = {
    status: () => status,
    leadership: () => undefined,
    onStatus: () => ({ close: () => {} }),
    onLeadership: () => ({ close: () => {} }),
  } as unknown as Consensus;
  const ports: ControlPorts = {
    features: FEATURES,
    store: leader.store,
    consensus,
    leader: calls,
    rng: seededRng(2),
    hostNetworks: () => [],
    freshSecrets: () => {
      throw new Error("only the leader decides");
    },
    prepareRotation: () => Promise.reject(new Error("only the leader decides")),
    usage: () => Promise.reject(new Error("only the leader knows")),
    liveUsage: () => Promise.reject(new Error("only the leader knows")),
    sendTaskStream: () => false,
    now: () => 0,
  };
  return { leader, status, follower: asSkepByDefault(new Control(ports)), asked: () => asked };
}

const signal = new AbortController().signal;
const encode = (document: object): Uint8Array => new TextEncoder().encode(JSON.stringify(document));
const WEB = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "nginx" } } };

test("a follower forwards writes to the leader and returns its refusals unchanged", async () => {
  const { leader, follower } = await startPair();
  const registryAuth = new Uint8Array([1, 2, 3]);
  const request = { kind: "service", specJson: encode(WEB), registryAuth } as const;
  const { id } = await follower.create(request, signal);
  const [service] = leader.store.view((tx) => tx.by("service", "name", "web"));
  expect(service).toMatchObject({ id, spec: WEB });
  expect([...(service?.registryAuth ?? [])]).toEqual([1, 2, 3]);

  await expect(follower.create(request, signal)).rejects.toMatchObject({
    code: "ALREADY_EXISTS",
    message: "name conflicts with an existing object: service web already exists",
  });
  const stale = updateRequest({ kind: "service", id, versionIndex: 1, specJson: encode(WEB) });
  await expect(follower.update(stale, signal)).rejects.toMatchObject({
    code: "UNKNOWN",
    message: "update out of sequence",
  });
  const usage = await follower.usage({ sinceMs: 0, untilMs: 1, taskIds: [] }, signal);
  expect(new TextDecoder().decode(usage)).toBe('{"tasks":[],"nodes":[]}');
  const chart = { serviceId: id, fromMs: 1, toMs: 2, points: 0 };
  await expect(follower.liveUsage(chart, signal)).rejects.toThrow("points: expected 1 to 500");
  await follower.remove({ kind: "service", id, force: false }, signal);
  expect(leader.store.view((tx) => tx.count("service"))).toBe(0);
});

test("a write reaches a leader that lost its power and leads again", async () => {
  let boots = 0;
  const { follower, status } = await startPair(async (port) => {
    // Like a machine, it resets a connection from before its boot at the next packet.
    const machine = createServer((outer) => {
      const boot = boots;
      const inner = connect(port, "127.0.0.1");
      open.push(() => void inner.destroy());
      inner.on("data", (data) => boot === boots && outer.write(data));
      outer.on("data", (data) => (boot === boots ? inner.write(data) : outer.resetAndDestroy()));
      for (const socket of [inner, outer]) socket.on("error", () => outer.destroy());
    }).listen(0, "127.0.0.1");
    open.push(() => void machine.close());
    await once(machine, "listening");
    return (machine.address() as AddressInfo).port;
  });
  const registryAuth = new Uint8Array();
  const create = (Name: string) =>
    follower.create({ kind: "service", specJson: encode({ ...WEB, Name }), registryAuth }, signal);
  await create("before");
  boots++;
  status.term = (status.term + 2) as Term;
  await expect(create("after")).resolves.toMatchObject({ warnings: [] });
});

test("a write without a leader waits for the next one and happens once", async () => {
  const { leader, follower, asked } = await startPair();
  leader.consensus.loseLead();
  const registryAuth = new Uint8Array(0);
  const request = { kind: "service", specJson: encode(WEB), registryAuth } as const;
  const made = follower.create(request, signal);
  await eventually("it was asked again", 10_000, () => asked() > 2);
  leader.consensus.becomeLeader();
  const { id } = await made;
  expect(leader.store.view((tx) => [...tx.all("service")].map((one) => one.id))).toEqual([id]);
});

test("a write cancelled while there is no leader has no effect", async () => {
  const { leader, follower, asked } = await startPair();
  leader.consensus.loseLead();
  const caller = new AbortController();
  const registryAuth = new Uint8Array(0);
  const request = { kind: "service", specJson: encode(WEB), registryAuth } as const;
  const outcome = follower.create(request, caller.signal).catch(({ code }) => code);
  await eventually("it was asked again", 10_000, () => asked() > 2);
  caller.abort();
  expect(["UNAVAILABLE", "CANCELLED"]).toContain(await outcome);
  leader.consensus.becomeLeader();
  expect(leader.store.view((tx) => tx.count("service"))).toBe(0);
});
