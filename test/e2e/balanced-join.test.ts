/** Nodes reach their managers through balancers and proxies. Their tasks are processes. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { addressFlags, formSwarm, TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { tempFolder } from "../lib/temp-folder.ts";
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

/** Returns a function that ends HAProxy, and its connections with it. */
async function startHaproxy(address: string, manager: string, rules: readonly string[]) {
  const file = `${tempFolder()}/haproxy.cfg`;
  const timeouts = ["connect", "client", "server"].map((side) => `timeout ${side} 1m`);
  const lines = [
    "global",
    "maxconn 200",
    "listen skep",
    "mode tcp",
    `bind ${address}`,
    ...timeouts,
  ];
  writeFileSync(file, [...lines, ...rules, `server manager ${manager}`, ""].join("\n"));
  const haproxy = spawn("haproxy", ["-db", "-f", file], { stdio: "inherit" });
  const ended = once(haproxy, "exit");
  const stop = async () => void (haproxy.kill("SIGKILL") && (await ended));
  onTestFinished(stop);
  await eventually("HAProxy listens", WAIT_MS, async () => {
    const [host, port] = address.split(":");
    const socket = connect(Number(port), host);
    return once(socket, "connect").then(
      () => Boolean(socket.destroy()),
      () => false,
    );
  });
  return stop;
}

describe.skipIf(unavailable("docker", "rsync", "haproxy"))("a proxy that passes only TLS", () => {
  const SILENT = [
    "tcp-request inspect-delay 1m",
    "tcp-request content accept if { req.ssl_hello_type 1 }",
    "tcp-request content reject if WAIT_END",
  ];

  test("carries moves and exec, until the direct path works again", async () => {
    const [leader, worker] = await startNodes(0);
    const { address, close } = await listen(() => {}, leader.plan.address);
    close();
    const stop = await startHaproxy(address, leader.controlAddr, SILENT);
    const addresses = ["--advertise-addr", address, "--listen-addr", leader.controlAddr];
    await leader.dockerOk("swarm", "init", ...addresses);
    const moveTo = await startDatabase(leader);
    await join(worker, "worker", leader, address);
    await moveTo(worker);
    const exec = (script: string) => leader.docker("exec", "db.1", "sh", "-c", script);
    expect(await exec("echo hello; exit 3")).toMatchObject({ code: 3, stdout: "hello\n" });
    await eventually("the warning", WAIT_MS, () => worker.log().includes("slower path over gRPC"));

    const cut = exec("touch /mnt/begun; sleep 100");
    await eventually(
      "the command runs",
      WAIT_MS,
      async () => (await exec("ls /mnt/begun")).code === 0,
    );
    await stop();
    await startHaproxy(address, leader.controlAddr, []);
    expect(await cut).toMatchObject({ code: 1, stderr: expect.stringContaining("broke off") });

    await eventually("the direct path", WAIT_MS, async () => {
      await exec("true");
      return worker.log().includes("streams connect directly again");
    });
    expect(worker.log().match(/slower path over gRPC/g)).toHaveLength(1);
  });
});
