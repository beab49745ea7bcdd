/**
 * Attacks on overlay networks from a stolen worker certificate, the LAN, other nodes and
 * containers.
 */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CONTROL_PORT } from "../../shared/domain/nodes/default-ports.ts";
import type { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { WEB_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { type Relay, startRelay } from "../lib/relay.ts";
import { datagramsIn, type ForgedSource, sendFrame } from "../lib/vxlan.ts";
import { eventually } from "../lib/wait.ts";
import { dialAs, stolenIdentity } from "./attacker.ts";
import { heardBy, type PosingAgent, poseAsAgent } from "./posing-agent.ts";

const SOON_MS = 30_000;
const SETTLE_MS = 200;
/** The kernel's source port for VXLAN, which needs root. */
const ROOTS_PORT = { port: 900 };
const WHO = "/cgi-bin/whoami";

type Place = Pick<Host, "runOk">;
/** From `docker run`; commands run in its network namespace. */
interface Container extends Place {
  readonly address: string;
}

describe.skipIf(unavailable(...HOSTS_NEED))("networks under attack", () => {
  let hosts: Hosts;
  let channel: GrpcChannel | undefined;
  let agent: PosingAgent | undefined;
  let relay: Relay | undefined;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3 });
    hosts.image();
    await hosts.init();
    await hosts.first.dockerOk("network", "create", "-d", "overlay", "--attachable", "front");
  });
  afterAll(() => {
    agent?.leave();
    channel?.close();
    relay?.stop();
    hosts?.stop();
  });

  async function container(host: Host): Promise<Container> {
    const id = await host.dockerOk("run", "-d", "--network", "front", WEB_IMAGE);
    const format = "{{.State.Pid}} {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    const [pid = "", address = ""] = (await host.engine("inspect", "-f", format, id)).split(" ");
    const enter = ["-t", pid, "-n", "--"];
    return { address, runOk: (...words) => host.runOk("nsenter", ...enter, ...words) };
  }

  test("a container receives frames only from nodes on its network", async () => {
    const [first, second, third] = [hosts.first, hosts.node(1), hosts.node(2)];
    const [target, peer] = [await container(first), await container(second)];
    await eventually("they reach each other", SOON_MS, () =>
      peer.runOk("curl", "-sS", "--max-time", "2", `http://${target.address}:8080${WHO}`),
    );
    const option = '{{index .Options "com.docker.network.driver.overlay.vxlanid_list"}}';
    const vni = Number(await first.dockerOk("network", "inspect", "-f", option, "front"));
    const arrives = async (who: Place, host: Host, source?: ForgedSource): Promise<boolean> => {
      const before = await datagramsIn(target);
      const inner = { vni, from: peer.address, to: target.address, port: 7 };
      await sendFrame(who, { host: host.address, ...inner }, source);
      await pause(SETTLE_MS);
      return (await datagramsIn(target)) > before;
    };
    expect(await arrives(second, first, ROOTS_PORT), "root of a node on the network").toBe(true);
    expect(await arrives(hosts.client, first, ROOTS_PORT), "a machine of the LAN").toBe(false);
    expect(await arrives(third, first, ROOTS_PORT), "a node that is not on it").toBe(false);
    expect(await arrives(second, first), "a user of a node on it").toBe(false);
    expect(await arrives(peer, first, ROOTS_PORT), "a container of such a node").toBe(false);
    const forged = { ...ROOTS_PORT, address: second.address };
    await target.runOk("ip", "addr", "add", `${second.address}/32`, "dev", "eth0");
    expect(await arrives(target, first, forged), "a container as another node").toBe(false);
  });

  test(
    "a worker that reports a false address disturbs no other node's networks",
    LONG,
    async () => {
      const stolen = hosts.node(2);
      const identity = await stolenIdentity(stolen);
      await stolen.crash();
      const manager = { host: hosts.first.address, port: CONTROL_PORT };
      relay = await startRelay(stolen.station, hosts.folder, manager);
      channel = dialAs(identity, relay.address);
      const subnet = "{{range .IPAM.Config}}{{.Subnet}}{{end}}";
      const ingress = await hosts.first.dockerOk("network", "inspect", "-f", subnet, "ingress");
      const inside = ingress.replace(/\.\d+\/\d+$/, ".77");
      const publish = async (port: number, when: string): Promise<void> => {
        const create = ["service", "create", "--detach", "--no-resolve-image", "--quiet"];
        const published = ["--name", `web-${port}`, "--network", "front", "-p", `${port}:8080`];
        const pinned = ["--constraint", `node.hostname==${hosts.node(1).name}`];
        await hosts.first.dockerOk(...create, ...published, ...pinned, WEB_IMAGE);
        for (const { address } of [hosts.first, hosts.node(1)]) {
          await eventually(`${address}:${port} answers ${when}`, SOON_MS, () =>
            hosts.client.curl(`http://${address}:${port}${WHO}`),
          );
        }
      };
      await publish(8100, "at first");
      const victim = hosts.node(1).address;
      for (const [at, advertiseAddr] of ["x", inside, victim, "127.0.0.1"].entries()) {
        agent?.leave();
        const host = { networkHost: "mine/1", networkHostSecret: "mine/1", runtime: "docker" };
        agent = poseAsAgent(channel, { ...host, hostname: stolen.name }, { advertiseAddr });
        const onNetwork = heardBy(agent, "it is on a network", ({ networkState }) =>
          networkState?.networks?.length ? "others hear of it" : undefined,
        );
        const outcome = await Promise.any([agent.ended(), onNetwork]);
        expect(outcome).toMatch(/advertise_addr|others hear of it/);
        await publish(8101 + at, `though a node says that it is at ${advertiseAddr}`);
      }
    },
  );
});
