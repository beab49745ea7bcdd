/** A worker joins several managers at an address that none advertises. Its tasks are processes. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { addressFlags, formSwarm, TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 40_000;

/** `close` refuses new connections, and keeps the others. */
async function listen(serve: (socket: Socket) => void, host = "127.0.0.1") {
  const server = createServer(serve);
  const close = () => void server.close();
  onTestFinished(close);
  await once(server.listen(0, host), "listening");
  return { address: `${host}:${(server.address() as AddressInfo).port}`, close };
}

/** Passes each connection to the address that `choose` returns. */
function startBalancer(choose: () => string, host?: string) {
  return listen((near) => {
    const [farHost, port] = choose().split(":");
    const far = connect(Number(port), farHost);
    for (const [one, other] of [
      [near, far],
      [far, near],
    ]) {
      const cut = (): void => void other.destroy();
      one.on("error", cut).on("close", cut).pipe(other);
    }
  }, host);
}

async function startNodes(workers: number) {
  const cluster = await TestCluster.start({ managers: 2, workers, apart: true });
  onTestFinished(() => cluster.stop());
  return cluster.nodes;
}

async function join(node: TestNode, role: string, leader: TestNode, address: string) {
  const token = await leader.dockerOk("swarm", "join-token", "-q", role);
  await node.dockerOk("swarm", "join", "--token", token, ...addressFlags(node), address);
  await eventually("the session", WAIT_MS, () => node.log().includes("session established"));
}

/** Returns a function that moves the database's volume, and checks its rows. */
async function startDatabase(leader: TestNode, ...flags: string[]) {
  const service = ["--name=db", "--no-resolve-image", "--mount=source=data,target=/mnt", ...flags];
  const script = "test -e /mnt/rows || date +%s%N > /mnt/rows; cat /mnt/rows; exec sleep 1000";
  await leader.dockerOk("service", "create", "--detach", ...service, "host", "sh", "-c", script);
  const logs = () => leader.dockerOk("service", "logs", "--raw", "db");
  const rows = await eventually("db has written", WAIT_MS, async () => (await logs()) || false);
  return async (worker: TestNode) => {
    await leader.skepOk("volume", "move", "--detach", "data", worker.name);
    await eventually("the volume has moved", WAIT_MS, async () =>
      new RegExp(`data +${worker.name} +ready`).test(await leader.skepOk("volume", "ls")),
    );
    await expect.poll(logs).toBe(`${rows}\n${rows}`);
    expect(worker.log().match(/session established/g)).toHaveLength(1);
  };
}

describe.skipIf(unavailable("docker", "rsync"))("a new worker takes a volume", () => {
  test("if the balancer of its join then chooses a manager that is silent", async () => {
    const [leader, follower, worker] = await startNodes(1);
    await formSwarm([leader, follower]);
    const moveTo = await startDatabase(leader);

    // A follower would redirect the session to the leader's own address.
    let chosen = leader.controlAddr;
    const balancer = await startBalancer(() => chosen);
    await join(worker, "worker", leader, balancer.address);
    chosen = (await listen((socket) => socket.on("error", () => {}).resume())).address;
    await moveTo(worker);
  });

  test("if it reaches the leader only at the address of its join", async () => {
    const [leader, follower, source, target] = await startNodes(2);
    const advertised = await startBalancer(() => leader.controlAddr, leader.plan.address);
    const addresses = ["--advertise-addr", advertised.address, "--listen-addr", leader.controlAddr];
    await leader.dockerOk("swarm", "init", ...addresses);
    await join(follower, "manager", leader, advertised.address);
    advertised.close();

    const forwarded = await startBalancer(() => leader.controlAddr);
    await join(source, "worker", leader, forwarded.address);
    const moveTo = await startDatabase(leader, "--constraint=node.role==worker");
    await join(target, "worker", leader, forwarded.address);
    await moveTo(target);
  });
});
