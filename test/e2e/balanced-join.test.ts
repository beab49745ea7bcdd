/** A worker joins through a TCP balancer in front of several managers. Its tasks are processes. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { CONTROL_PORT } from "../../cli/local/plan.ts";
import { addressFlags, formSwarm, TestCluster, type TestNode } from "../lib/cluster.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 40_000;

/** Passes each connection to the manager that `choose` returns. */
async function startBalancer(choose: () => TestNode): Promise<string> {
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
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.skipIf(unavailable(...HOSTS_NEED))("a worker that joins through a balancer", () => {
  test("takes a volume in its first session", async () => {
    const cluster = await TestCluster.start({ managers: 2, workers: 1, apart: true });
    onTestFinished(() => cluster.stop());
    const [leader, follower, worker] = cluster.nodes;
    await formSwarm([leader, follower]);
    const service = ["--name=db", "--no-resolve-image", "--mount=source=data,target=/mnt"];
    const script = "test -e /mnt/rows || date +%s%N > /mnt/rows; cat /mnt/rows; exec sleep 1000";
    await leader.dockerOk("service", "create", "--detach", ...service, "host", "sh", "-c", script);
    const logs = () => leader.dockerOk("service", "logs", "--raw", "db");
    const rows = await eventually("db has written", WAIT_MS, async () => (await logs()) || false);

    // A follower would redirect the session to the leader's own address.
    let turns = [leader];
    let connections = 0;
    const balancer = await startBalancer(() => turns[connections++ % turns.length]);
    const token = await leader.dockerOk("swarm", "join-token", "-q", "worker");
    await worker.dockerOk("swarm", "join", "--token", token, ...addressFlags(worker), balancer);
    await eventually("the session", WAIT_MS, () => worker.log().includes("session established"));
    [turns, connections] = [[follower, leader], 0];

    await leader.skepOk("volume", "move", "--detach", "data", worker.name);
    await eventually("the volume has moved", WAIT_MS, async () =>
      new RegExp(`data +${worker.name} +ready`).test(await leader.skepOk("volume", "ls")),
    );
    await expect.poll(logs).toBe(`${rows}\n${rows}`);
    expect(worker.log().match(/session established/g)).toHaveLength(1);
  });
});
