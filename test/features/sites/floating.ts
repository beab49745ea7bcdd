/** A floating address outlasts its edge, on three managers of their own. Only in the long form. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { loadSiteImage, SITE_IMAGE } from "../../lib/site/image.ts";
import { eventually } from "../../lib/wait.ts";

const SITE = "shop.example.com";
const [ADDRESS, ADDRESS6] = ["203.0.113.50", "2001:db8:1::50"];
const BOUND_MS = 90_000;
/** The site counts as back when this many requests in a row have succeeded. */
const STEADY = 12;

export function floating(): void {
  describe("a floating address", LONG, () => {
    let hosts: Hosts;

    beforeAll(async () => {
      hosts = await startHosts({ count: 3, managers: 3 });
      await Promise.all([loadSiteImage(hosts.nodes), hosts.init()]);
      const create = ["service", "create", "--detach", "--no-resolve-image", "--name", "shop"];
      const site = ["--mode", "global", "--label", `skep.http=${SITE}:8080`];
      await hosts.first.dockerOk(...create, ...site, SITE_IMAGE);
      await hosts.first.skepOk("http", "address", "add", `${ADDRESS}/24`);
      await hosts.first.skepOk("http", "address", "add", `${ADDRESS6}/64`);
    }, 600_000);
    beforeEach(({ onTestFailed }) => onTestFailed(() => console.error(hosts.words())));
    afterAll(() => hosts?.stop());

    /** One new request, which fails unless it is answered within two seconds. */
    const answers = async (address = ADDRESS): Promise<boolean> => {
      const via = ["--resolve", `${SITE}:443:${address}`, `https://${SITE}/`];
      const flags = ["--silent", "--fail", "--insecure", "--max-time", "2"];
      return (await hosts.outsider.run("curl", ...flags, ...via)).code === 0;
    };
    const served = (): Promise<boolean> =>
      eventually("both addresses answer", BOUND_MS, async () =>
        (await Promise.all([answers(), answers(`[${ADDRESS6}]`)])).every(Boolean),
      );
    const holds = async ({ station }: Host): Promise<boolean> =>
      (await station.runOk("ip", "addr", "show", "to", ADDRESS)) !== "";
    const holderAmong = (among: readonly Host[]): Promise<Host> =>
      eventually("one edge holds the address", BOUND_MS, async () => {
        const all = await Promise.all(among.map(holds));
        return all.filter(Boolean).length === 1 && among[all.indexOf(true)];
      });
    const besides = (host: Host): Host[] => hosts.nodes.filter((one) => one !== host);
    const allReady = (asked: Host): Promise<boolean> =>
      eventually("one edge holds each address, and two stand by", BOUND_MS, async () => {
        const format = ["--format", "{{.Holder}}/{{.Standby}}/{{.Problem}}"];
        const listed = await asked.skepOk("http", "address", "ls", ...format);
        return /^(host-\d\/host-\d, host-\d\/\n?){2}$/.test(listed);
      });

    /** Starts five requests a second until the site is steady after the change, and prints the harm. */
    async function measure(what: string, change: () => Promise<unknown>): Promise<void> {
      const tries: { atMs: number; isOk?: boolean; endMs?: number }[] = [];
      let firstAfter = Number.POSITIVE_INFINITY;
      const beganMs = performance.now();
      const changed = change().finally(() => {
        firstAfter = tries.length;
      });
      const isSteady = (): boolean => {
        const open = tries.findIndex(({ isOk }) => isOk === undefined);
        const last = tries.slice(firstAfter, open === -1 ? undefined : open).slice(-STEADY);
        return last.length === STEADY && last.every(({ isOk }) => isOk);
      };
      const sendAll = async (): Promise<void> => {
        while (!isSteady()) {
          expect(performance.now() - beganMs, "the site is back").toBeLessThan(BOUND_MS);
          const one = { atMs: performance.now() };
          tries.push(one);
          void answers().then((isOk) => Object.assign(one, { isOk, endMs: performance.now() }));
          await pause(200);
        }
      };
      await Promise.all([changed, sendAll()]);
      const failed = tries.filter(({ isOk }) => isOk === false);
      const ends = tries.flatMap(({ isOk, endMs }) => (isOk ? [endMs] : [])).sort((a, b) => a - b);
      const silenceMs = Math.max(...ends.map((endMs, at) => endMs - (ends[at - 1] ?? beganMs)));
      const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
      const last = failed.at(-1);
      const until = last ? `, the last of which began after ${seconds(last.atMs - beganMs)}` : "";
      console.log(
        `${what}: ${failed.length} new requests failed${until}; no answer came for ${seconds(silenceMs)}`,
      );
    }

    test("moves when the power of its edge is cut, which is the leader too", async () => {
      await allReady(hosts.first);
      await served();
      const leaders = await hosts.first.dockerOk(
        "node",
        "ls",
        "--format",
        "{{.Hostname}} {{.ManagerStatus}}",
      );
      const leader = hosts.nodes.find(({ name }) => leaders.includes(`${name} Leader`));
      // An edge that is no longer drained does not take the address back.
      for (const availability of ["drain", "active"]) {
        for (const { name } of besides(leader)) {
          await leader.dockerOk("node", "update", "--availability", availability, name);
        }
        await eventually("the leader holds the address", BOUND_MS, () => holds(leader));
      }
      await eventually("all tasks run", BOUND_MS, async () =>
        (await leader.skepOk("http", "ls")).includes("3/3"),
      );
      expect(await holderAmong(hosts.nodes)).toBe(leader);
      await measure("power cut", async () => leader.powerOff());
      await served();
      const next = await holderAmong(besides(leader));
      await leader.powerOn();
      await allReady(next);
      expect(await holderAmong(hosts.nodes)).toBe(next);
    }, 600_000);

    test("moves before a planned stop", async () => {
      const first = await holderAmong(hosts.nodes);
      const label = (...flags: string[]) => first.dockerOk("node", "update", ...flags, first.name);
      await measure("an edge's label goes", async () => {
        await label("--label-add", "skep.edge=off");
        await holderAmong(besides(first));
        expect(await answers(first.address), "the former edge still serves").toBe(true);
      });
      expect(await holds(first)).toBe(false);
      await label("--label-rm", "skep.edge");
      await allReady(first);
      const second = await holderAmong(hosts.nodes);
      await measure("skepd stops", () => second.stop().then(() => holderAmong(besides(second))));
      expect(await holds(second)).toBe(false);
      await second.start();
      await allReady(second);
    }, 600_000);

    test("is not taken from a hoster by an edge that is cut off, even if it was the leader", async () => {
      const [asking, plain] = ["192.0.2.7", "192.0.2.8"];
      const script = "/etc/skep/floating-address";
      const install = `mkdir -p /etc/skep; printf '#!/bin/sh\\necho "$@" >> /run/calls\\n' > ${script}; chmod 755 ${script}`;
      const forget = () =>
        Promise.all(hosts.nodes.map((one) => one.runOk("sh", "-c", ": > /run/calls")));
      const hasTaken = async (one: Host, address: string) =>
        (await one.runOk("cat", "/run/calls")).includes(`take ${address}`);
      const settled = (asked: Host): Promise<Host[]> =>
        eventually("each address has one holder and no problem", BOUND_MS, async () => {
          const listed = await asked.skepOk(
            "http",
            "address",
            "ls",
            "--format",
            "{{.Holder}}/{{.Standby}}/{{.Problem}}",
          );
          const holders = listed.match(/^host-\d(?=\/host-\d, host-\d\/$)/gm) ?? [];
          return (
            holders.length === 4 &&
            holders.slice(2).map((holder) => hosts.nodes.find(({ name }) => name === holder))
          );
        });
      for (const one of hosts.nodes) await one.runOk("sh", "-c", install);
      await hosts.first.skepOk("http", "address", "add", asking, "--script", "--ask-leader");
      await hosts.first.skepOk("http", "address", "add", plain, "--script");
      const nodes = await hosts.first.dockerOk(
        "node",
        "ls",
        "--format",
        "{{.Hostname}} {{.ManagerStatus}}",
      );
      const leader = hosts.nodes.find(({ name }) => nodes.includes(`${name} Leader`));
      await leader.dockerOk("node", "update", "--availability", "drain", leader.name);
      await eventually(
        "other edges hold both",
        BOUND_MS,
        async () => !(await settled(leader)).includes(leader),
      );
      await leader.dockerOk("node", "update", "--availability", "active", leader.name);

      await forget();
      leader.cut();
      await eventually("--script alone takes its address", BOUND_MS, () => hasTaken(leader, plain));
      await eventually("the edge has asked in vain", 30_000, () =>
        leader.log().includes("until the leader answers"),
      );
      expect(await hasTaken(leader, asking)).toBe(false);
      leader.heal();

      const [holder] = await settled(besides(leader)[0]);
      await forget();
      holder.cut();
      await eventually("another edge takes over", BOUND_MS, async () =>
        (await Promise.all(besides(holder).map((one) => hasTaken(one, asking)))).includes(true),
      );
      holder.heal();
      await settled(holder);
      await holder.skepOk("http", "address", "rm", asking, plain);
    }, 600_000);

    test("moves without a quorum, to an edge that has rebooted meanwhile", async () => {
      const holder = await holderAmong(hosts.nodes);
      const [rebooted, off] = besides(holder);
      off.powerOff();
      rebooted.powerOff();
      await holder.crash();
      await eventually(
        "keepalived has ended with skepd",
        BOUND_MS,
        async () => !(await holds(holder)),
      );
      await rebooted.powerOn();
      expect(await holderAmong([holder, rebooted])).toBe(rebooted);
      await served();
    }, 600_000);
  });
}
