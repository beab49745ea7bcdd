/** Sends full-size packets between two hosts whose link has an MTU of 1280, with the oldest nft. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lostEchoes, serveEchoes } from "../../lib/echoes.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import { BOOKWORM } from "../../lib/hosts/engines.ts";
import { Lan, Station } from "../../lib/hosts/lan.ts";
import { Sandbox } from "../../lib/hosts/sandbox.ts";
import { unavailable } from "../../lib/machine.ts";
import { eventually } from "../../lib/wait.ts";
import { ASKER, stateFor, WEB } from "./cluster.ts";
import { Container, folderOf, Machine } from "./machine.ts";

const MTU = 1280;

describe.skipIf(unavailable("ip", "nft", "mmdebstrap"))("a narrow link", () => {
  const sandbox = new Sandbox();
  const [entry, far, client] = [1, 2, 100].map((last) => new Station(sandbox, `at-${last}`, last));
  const [asker, server] = [ASKER, 12].map((last) => new Container(sandbox, last));

  let machines: readonly Machine[];
  let states: readonly object[];

  beforeAll(async () => {
    const lan = new Lan(sandbox, { mtu: MTU });
    for (const station of [entry, far, client]) lan.attach(station);
    const path = folderOf(sandbox, `chroot ${await debianRoot(BOOKWORM)} nft`);
    machines = [entry, far].map(
      (station) => new Machine(station, path, { address: station.hosterAddress, mtu: MTU }),
    );
    const nodes = machines.map(({ station, networkHost }, at) => ({
      id: `n${at + 1}`,
      networkHost,
      addr: station.hosterAddress,
      last: at + 1,
    }));
    const tasks = new Map([[server.last, "n2"]]);
    states = nodes.map((node) =>
      stateFor(node, nodes, tasks, ["ingress", "front"], new Map(), true),
    );
    for (const [at, container] of [asker, server].entries()) {
      await client.runOk("ip", "netns", "add", container.namespace);
      await machines[at].apply(states[at]);
      await machines[at].connect(container);
    }
    await machines[0].virtual(asker);
    await serveEchoes(server.enter, 80, sandbox.folder);
    await eventually("IPv6 is up", 10_000, async () => {
      const tentative = [entry, far, server].map((one) =>
        one.runOk("ip", "-6", "addr", "show", "tentative"),
      );
      return (await Promise.all(tentative)).join("") === "";
    });
  }, 120_000);
  afterAll(() => sandbox.remove());

  test.each([
    ["a published port", client, entry.address, WEB.port],
    ["a published port over IPv6", client, entry.address6, WEB.port],
    ["a published port over that link", client, entry.hosterAddress, WEB.port],
    ["the host's own published port", entry, "127.0.0.1", WEB.port],
    ["a virtual address", asker, WEB.virtual, 80],
  ])("carries streams and datagrams to %s", async (_name, from, address, port) => {
    const fragmented = async (): Promise<number> =>
      Number(/IpFragOKs +(\d+)/.exec(await far.runOk("nstat", "-asz", "IpFragOKs"))[1]);
    const before = await fragmented();
    expect(await lostEchoes(from.enter, address, port)).toEqual([]);
    expect((await fragmented()) - before, "TCP needs no fragments").toBeLessThan(20);
  });

  test("restores its routing rule, and removes it with the last network", async () => {
    const rules = () => far.runOk("ip", "rule", "show", "priority", "5000");
    const before = await rules();
    await far.runOk("ip", "rule", "del", "priority", "5000");
    for (const _round of ["restores", "changes nothing"]) {
      await machines[1].verify();
      await machines[1].apply(states[1]);
      expect(await rules()).toBe(before);
    }
    await machines[1].apply({ complete: true });
    expect(await rules()).toBe("");
  });
});
