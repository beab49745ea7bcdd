/** worker-2 sends false reports, which must affect only its own tasks. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import {
  controlService,
  nodeCaService,
  readApiService,
  resourceAllocatorService,
  taskStreamsService,
} from "../../proto/gen/services.ts";
import { TASK_STATES } from "../../shared/domain/task-state.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import type { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { createSigningRequest } from "../../shared/node/pki.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { eventually } from "../lib/wait.ts";
import { dialAs, stolenIdentity } from "./attacker.ts";
import { stateIsFollowed } from "./node-state.ts";
import { HONEST, heardBy, type PosingAgent, poseAsAgent } from "./posing-agent.ts";

const SOON_MS = 15_000;

describe("a worker that lies", () => {
  let cluster: TestCluster;
  let manager: TestNode;
  let channel: GrpcChannel;
  let nodeId: string;
  let services = 0;
  const agents: PosingAgent[] = [];

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 1, workers: 2 });
    manager = cluster.first;
    const thief = cluster.named("worker-2");
    nodeId = await manager.dockerOk("node", "inspect", "--format", "{{.ID}}", thief.name);
    const identity = await stolenIdentity(thief);
    await thief.crash();
    channel = dialAs(identity, manager.controlAddr);
  });
  afterEach(() => {
    for (const agent of agents.splice(0)) agent.leave();
  });
  afterAll(async () => {
    channel?.close();
    await cluster?.stop();
  });

  const pose = (
    ...told: Parameters<typeof poseAsAgent> extends [unknown, ...infer R] ? R : never
  ) => {
    const agent = poseAsAgent(channel, ...told);
    agents.push(agent);
    return agent;
  };
  const inspect = (format: string): Promise<string> =>
    manager.dockerOk("node", "inspect", "--format", format, nodeId);
  const shows = (format: string, expected: RegExp): Promise<unknown> =>
    eventually(`worker-2 shows ${expected}`, SOON_MS, async () =>
      expected.test(await inspect(format)),
    );
  /** Managers still process worker-1's updates. */
  const othersAreHeard = async (): Promise<void> => {
    const name = `heard-${++services}`;
    const pinned = ["--constraint", "node.hostname==worker-1", "--detach"];
    const create = ["service", "create", "--name", name, ...pinned];
    await manager.dockerOk(...create, "host", "sleep", "100000");
    const format = "{{.Node}} {{.CurrentState}}";
    const tasks = (): Promise<string> =>
      manager.dockerOk("service", "ps", "--format", format, name);
    await eventually(`${name} runs`, SOON_MS, async () => /^worker-1 Running/.test(await tasks()));
  };

  test("neither reaches another node's task nor answers for it", async () => {
    const quick = ["--update-monitor", "100ms"];
    const create = ["service", "create", "--name", "target", ...quick, "--constraint"];
    await manager.dockerOk(...create, "node.hostname==worker-1", "host", "sleep", "100000");
    const taskId = await manager.dockerOk("service", "ps", "-q", "target");
    await expect(
      channel.call(controlService.reachTask, { streamId: "mine", taskId }),
    ).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    for (const method of [taskStreamsService.connect, taskStreamsService.open]) {
      const guess = channel.open(method);
      const refused = new Promise((resolve) => guess.onClose(resolve));
      guess.onMessage(() => {});
      guess.send({ streamId: "guess" });
      guess.end();
      expect(await refused).toMatchObject({ code: "NOT_FOUND" });
    }
    expect((await cluster.named("worker-1").docker("top", "target.1")).code).toBe(1);
    expect(await manager.dockerOk("top", "target.1")).toContain("sleep 100000");
    await manager.dockerOk("service", "rm", "target");
  });

  test("reads the cluster only while the managers want its task with skep.api=read", async () => {
    const read = (target: string) => {
      const call = channel.open(readApiService.get);
      const answer = { text: "", hasBegun: false, code: "" };
      call.onMessage(({ data, end }) => {
        answer.hasBegun = true;
        answer.text += Buffer.from(data ?? []).toString();
        if (end) call.end();
      });
      const ended = new Promise<typeof answer>((resolve) =>
        call.onClose((error) => resolve({ ...answer, code: error?.code ?? "OK" })),
      );
      call.send({ target });
      return { answer, ended };
    };
    const refused = { text: "", code: "PERMISSION_DENIED" };
    pose({ skepVersion: SKEP_VERSION }, { skepVersion: SKEP_VERSION });
    expect(await read("/services").ended).toMatchObject(refused);
    const create = ["service", "create", "--detach", "--name", "proxy", "--env", "KEY=hunter2"];
    const reads = ["--label", "skep.api=read", "--constraint", `node.id==${nodeId}`];
    await manager.dockerOk(...create, ...reads, "host", "sleep", "100000");
    const { text } = await eventually("the node holds the task", SOON_MS, async () => {
      const answer = await read("/services/proxy").ended;
      return answer.code === "OK" && answer;
    });
    expect(text).toContain('"Name":"proxy"');
    expect(text).not.toMatch(/hunter2|sleep/);
    for (const target of ["/swarm", "/secrets", "/services/proxy/logs?stdout=1"]) {
      expect(await read(target).ended).toMatchObject(refused);
    }
    const events = read("/events");
    await eventually("the stream is open", SOON_MS, () => events.answer.hasBegun);
    // The node never reports that the task has ended.
    await manager.dockerOk("service", "scale", "--detach", "proxy=0");
    expect((await events.ended).code).toBe("PERMISSION_DENIED");
    expect(await read("/nodes").ended).toMatchObject(refused);
    await manager.dockerOk("service", "rm", "proxy");
  });

  test("gets no tasks pinned to another node's hostname", async () => {
    pose({ hostname: "worker-1", engineVersion: "renamed" });
    await shows("{{.Description.Engine.EngineVersion}}", /^renamed/);
    const pinned = ["--constraint", "node.hostname==worker-1", "--replicas", "6", "--detach"];
    const create = ["service", "create", "--name", "pinned", ...pinned];
    await manager.dockerOk(...create, "host", "sleep", "100000");
    const filters = JSON.stringify({ service: ["pinned"] });
    const placed = await eventually("six tasks are placed", SOON_MS, async () => {
      const tasks = await manager.api<{ NodeID?: string }[]>("/tasks", { query: { filters } });
      const nodes = tasks.flatMap(({ NodeID }) => NodeID ?? []);
      return nodes.length === 6 && nodes;
    });
    expect(placed).not.toContain(nodeId);
    await shows("{{.Status.Message}}", /^hostname: worker-1 is the name of node/);
    await manager.dockerOk("service", "rm", "pinned");
  });

  test("cannot claim a volume, nor take its task when the home is drained", async () => {
    const create = ["service", "create", "--detach", "--mount", "type=volume,src=data,dst=/data"];
    const pinned = (hostname: string) => ["--constraint", `node.hostname==${hostname}`];
    await manager.dockerOk(
      ...create,
      "--name",
      "db",
      ...pinned("worker-1"),
      "host",
      "sleep",
      "100000",
    );
    const homes = async (): Promise<string> =>
      manager.skepOk("volume", "ls", "--format", "{{.Name}} {{.Node}} {{.State}}");
    await eventually("db runs", SOON_MS, async () => (await homes()) === "data worker-1 ready");
    const victim = await manager.dockerOk("service", "ps", "-q", "db");
    const agent = pose({ runtime: "docker", engineId: "any", networkHostSecret: "mine/1" });
    await shows("{{.Status.State}}", /^ready/);
    const own = ["--name", "own", "--mount", "type=volume,src=own,dst=/own", ...pinned("worker-2")];
    await manager.dockerOk("service", "create", "--detach", ...own, "image");
    const { resultsIn } = await heardBy(agent, "the first set arrives", (one) => one.assignments);
    agent.say({ assignmentsAck: { resultsIn: resultsIn ?? "" } });
    const taskId = await heardBy(
      agent,
      "its task arrives",
      ({ assignments }) =>
        assignments?.tasks?.find(({ task }) => task?.serviceName === "own")?.task?.id,
    );
    const volumes = ["own", "data", "invented"].map((name) => ({ name, identity: "task:mine" }));
    const status = { state: TASK_STATES.running, timestampMs: Date.now(), volumes };
    agent.say({
      statuses: { seq: 1, updates: [taskId, victim].map((id) => ({ taskId: id, status })) },
    });
    await heardBy(agent, "the report is stored", ({ statusAck }) => statusAck);
    expect(await homes()).toBe("data worker-1 ready\nown worker-2 ready");

    await manager.dockerOk("node", "update", "--availability", "drain", "worker-1");
    await manager.dockerOk(
      "service",
      "update",
      "--detach",
      "--constraint-rm",
      "node.hostname==worker-1",
      "db",
    );
    const tasks = (): Promise<string> =>
      manager.dockerOk(
        "service",
        "ps",
        "--no-trunc",
        "--format",
        "{{.Node}} {{.CurrentState}} {{.Error}}",
        "db",
      );
    await eventually("db waits", SOON_MS, async () =>
      /waits for volume data on worker-1/.test(await tasks()),
    );
    expect(await tasks()).not.toContain("worker-2");
    // The volume's identity is still the true one.
    await manager.dockerOk("node", "update", "--availability", "active", "worker-1");
    await eventually("db runs again", SOON_MS, async () =>
      /^worker-1 Running/m.test(await tasks()),
    );
    await manager.dockerOk("service", "rm", "db", "own");
  });

  test("cannot write control characters to operators' terminals", async () => {
    pose({ engineVersion: "\u001b]0;owned\u0007\u001b[2J", hostname: "worker-2\u001b[31m" });
    await shows("{{.Description.Engine.EngineVersion}}", /owned/);
    expect(await manager.dockerOk("node", "ls")).not.toContain("\u001b");
    expect(await inspect("{{.Description.Engine.EngineVersion}}")).not.toContain("\u001b");
  });

  test.each([
    [
      "an address that is a script",
      {},
      { advertiseAddr: "1.2.3.4; flush ruleset" },
      "advertise_addr",
    ],
    ["a multicast address", {}, { advertiseAddr: "224.0.0.1" }, "advertise_addr"],
    ["an invalid key", { wireguardPublicKey: new Uint8Array(5) }, {}, "wireguard_public_key"],
  ])("with %s is down, and its node's status says why", async (_, description, hello, field) => {
    expect(await pose(description, hello).ended()).toContain(field);
    await shows("{{.Status.State}} {{.Status.Message}}", new RegExp(`^down ${field}`));
    expect(manager.log()).toContain(field);
    await othersAreHeard();
  });

  describe("about its address", () => {
    const STATUS = "{{.Status.State}} {{.Status.Addr}} {{.Status.Message}}";
    const statusOf = ({ name }: TestNode): Promise<string> =>
      manager.dockerOk("node", "inspect", "--format", STATUS, name);
    const isRefused = ({ plan: { address } }: TestNode): Promise<unknown> =>
      shows(STATUS, new RegExp(`^ready 127.0.0.1 advertise_addr: ${address} is the address of`));
    /** The task of the service `reached` is in the balance, at its node's address. */
    const isReached = async (victim: TestNode): Promise<void> => {
      const { address } = victim.plan;
      expect(await statusOf(victim)).toBe(`ready ${address}`);
      await eventually("the task answers through the manager", SOON_MS, async () => {
        const answer = await fetch(`http://${manager.plan.address}:18070/`);
        return (await answer.text()) === "reached";
      });
    };

    beforeAll(async () => {
      const server = "require('http').createServer((_, out) => out.end('reached'))";
      await manager.dockerOk(
        ...["service", "create", "--detach", "--name", "reached", "--publish", "18070:80"],
        ...["--constraint", "node.hostname==worker-1", "host", process.execPath],
        ...["-e", `${server}.listen(process.env.PORT)`],
      );
    });
    afterAll(() => manager.dockerOk("service", "rm", "reached"));

    test.each(["worker-1", "manager-1"])("does not get that of %s", async (name) => {
      const victim = cluster.named(name);
      const agent = pose({ networkHostSecret: "mine/1" }, { advertiseAddr: victim.plan.address });
      await isRefused(victim);
      // A new description must not clear the refusal.
      agent.say({ description: { ...HONEST, networkHostSecret: "mine/1", engineVersion: name } });
      await shows("{{.Description.Engine.EngineVersion}}", new RegExp(name));
      await isRefused(victim);
      expect(await statusOf(victim)).toBe(`ready ${victim.plan.address}`);
      await isReached(cluster.named("worker-1"));
    });

    test("takes only itself out of the balance by saying that an address is gone", async () => {
      const victim = cluster.named("worker-1");
      const hello = { advertiseAddr: victim.plan.address, addressGone: true };
      pose({ networkHostSecret: "mine/1" }, hello);
      await shows(STATUS, /^ready 127.0.0.1 advertise_addr: .* is gone/);
      await isReached(victim);
    });

    test("does not get that of a node that is briefly down", async () => {
      const victim = cluster.named("worker-1");
      // The leader waits longer when it hears no node at all.
      pose();
      await victim.crash();
      await eventually("worker-1 is down", SOON_MS, async () =>
        /^down/.test(await statusOf(victim)),
      );
      pose(
        { networkHostSecret: "mine/1" },
        { advertiseAddr: victim.plan.address, description: null },
      );
      await isRefused(victim);
      await victim.start();
      await eventually("worker-1 is back", SOON_MS, async () =>
        /^ready/.test(await statusOf(victim)),
      );
      await isReached(victim);
    });

    test("does not get another node's by joining with it", async () => {
      const { address } = cluster.named("worker-1").plan;
      const token = await manager.dockerOk("swarm", "join-token", "-q", "worker");
      const csrPem = Buffer.from((await createSigningRequest()).csrPem);
      const request = { csrPem, token, addr: address, hostname: "newcomer" };
      await channel.call(nodeCaService.issueNodeCertificate, request);
      const shown = ["node", "inspect", "--format", "{{.Status.Addr}}", "newcomer"];
      expect(await manager.dockerOk(...shown)).toBe("127.0.0.1");
      await manager.dockerOk("node", "rm", "--force", "newcomer");
      await expect(channel.call(nodeCaService.getDataPath, {})).rejects.toThrow("join token");
    });
  });

  test("cannot make Prometheus scrape other machines", async () => {
    pose({ metricsAddr: "169.254.169.254:80", engineVersion: "metrics" });
    await shows("{{.Description.Engine.EngineVersion}}", /metrics/);
    const targets = await manager.api<{ targets: string[] }[]>("/skep/v1/prometheus/targets");
    expect(JSON.stringify(targets)).not.toContain("169.254.169.254");
  });

  test("delays no other node with a description of 9 MB", LONG, async () => {
    const label = "x".repeat(9 << 20);
    const { say } = pose({ engineLabels: { label } });
    say({ description: { hostname: "worker-2", engineLabels: { label } } });
    await stateIsFollowed(manager, cluster.named("worker-1"));
  });

  test("cannot send other nodes megabytes of names, nor take all addresses", async () => {
    await manager.dockerOk("network", "create", "-d", "overlay", "--attachable", "shared");
    pose();
    await shows("{{.Status.State}}", /^ready/);
    const attach = (containerId: string, aliases: readonly string[]): Promise<unknown> =>
      channel.call(resourceAllocatorService.attachNetwork, {
        ...{ network: "shared", containerId, aliases: [...aliases] },
      });
    await expect(attach("c1", ["a".repeat(3 << 20)])).rejects.toThrow(/expected at most/);
    const asked = Array.from({ length: 120 }, (_, at) => attach(`n${at}`, ["db"]));
    const outcomes = await Promise.allSettled(asked);
    const refused = outcomes.filter(({ status }) => status === "rejected");
    expect(refused.length).toBeGreaterThan(30);
    expect(String((refused[0] as PromiseRejectedResult).reason)).toContain("for other nodes");
  });

  test("cannot pose as another node's network host", async () => {
    // The routing mesh needs every network host.
    const publish = ["--publish", "18080:80", "--detach", "--name", "mesh"];
    await manager.dockerOk("service", "create", ...publish, "host", "sleep", "100000");
    const peersOf = async (agent: PosingAgent): Promise<readonly string[]> => {
      const peers = await heardBy(agent, "the peers arrive", ({ networkState }) =>
        networkState?.peers?.length ? networkState.peers : undefined,
      );
      return peers.map(({ networkHost }) => networkHost ?? "");
    };
    const [victim = ""] = await peersOf(pose({ networkHostSecret: "mine/1" }));
    agents.pop()?.leave();
    const claims = { networkHost: victim, networkHostSecret: "mine/1" };
    expect(await peersOf(pose(claims))).toContain(victim);
  });
});
