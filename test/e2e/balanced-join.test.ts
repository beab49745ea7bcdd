/** A worker joins several managers at an address that none advertises. Its tasks are processes. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { CONTROL_PORT } from "../../cli/local/plan.ts";
import { addressFlags, formSwarm, TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 40_000;

/** Passes each connection to the manager that `choose` returns. `close` refuses new connections. */
async function startBalancer(choose: () => TestNode, host = "127.0.0.1") {
  const server = createServer((near) => {
    const far = connect(CONTROL_PORT, choose().plan.address);
    for (const [one, other] of [
      [near, far],
      [far, near],
    ]) {
      const cut = (): void => void other.destroy();
      one.on("error", cut).on("close", cut).pipe(other);
    }
  });
  const close = () => void server.close();
  onTestFinished(close);
  await once(server.listen(0, host), "listening");
  return { address: `${host}:${(server.address() as AddressInfo).port}`, close };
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

describe.skipIf(unavailable("docker", "rsync"))(
  "a worker takes a volume in its first session",
  () => {
    test.each([
      ["call", ["follower", "leader"]],
      ["connection", ["leader", "follower"]],
    ])("if a balancer sends the stream's %s to a follower", async (_, [first, second]) => {
      const [leader, follower, worker] = await startNodes(1);
      await formSwarm([leader, follower]);
      const moveTo = await startDatabase(leader);

      // A follower would redirect the session to the leader's own address.
      let turns = [leader];
      const balancer = await startBalancer(() => (turns.length > 1 ? turns.shift() : turns[0]));
      await join(worker, "worker", leader, balancer.address);
      turns = [first, second].map((name) => ({ leader, follower })[name]);
      await moveTo(worker);
    });

    test("if it reaches the leader only at the address of its join", async () => {
      const [leader, follower, source, target] = await startNodes(2);
      const advertised = await startBalancer(() => leader, leader.plan.address);
      const addresses = [
        "--advertise-addr",
        advertised.address,
        "--listen-addr",
        leader.controlAddr,
      ];
      await leader.dockerOk("swarm", "init", ...addresses);
      await join(follower, "manager", leader, advertised.address);
      advertised.close();

      const forwarded = await startBalancer(() => leader);
      await join(source, "worker", leader, forwarded.address);
      const moveTo = await startDatabase(leader, "--constraint=node.role==worker");
      await join(target, "worker", leader, forwarded.address);
      await moveTo(target);
    });
  },
);
