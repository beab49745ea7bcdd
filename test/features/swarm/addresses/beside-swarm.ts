/** Skep on engines that are in a Docker Swarm. `host.engine` drives that Swarm. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, type Site, WAIT_MS } from "../site.ts";
import { containers, createServer, leaveAll, PORT, restoreSite } from "./steps.ts";

/** The flags that a refusal names after these words. */
function flagsAfter(words: string, refusal: string): readonly string[] {
  return new RegExp(`${words} with: (.*)`).exec(refusal)?.[1]?.split(" ") ?? [];
}

async function refusalOf(host: Host, ...args: readonly string[]): Promise<string> {
  const { code, stderr } = await host.docker("swarm", ...args);
  expect(code).toBe(1);
  expect(stderr).toContain("engine is in a Docker Swarm");
  expect(await host.dockerOk("info", "--format", "{{.Swarm.LocalNodeState}}")).toBe("inactive");
  return stderr;
}

export function besideSwarm(site: Site): void {
  describe.skipIf(ON_SWARM)("beside a Docker Swarm", () => {
    const pair = (): readonly Host[] => [site.manager, site.worker];
    const usualFlags = new Map<Host, readonly string[]>();
    let backup: string;

    const restart = async (host: Host, flags: readonly string[]): Promise<void> => {
      const usual = usualFlags.get(host) ?? host.plan.flags;
      usualFlags.set(host, usual);
      await host.stop();
      Object.assign(host.plan, { flags: [...usual, ...flags] });
      await host.start();
    };
    const startSwarm = async (...flags: readonly string[]): Promise<void> => {
      const { manager, worker } = site;
      await manager.engine("swarm", "init", "--advertise-addr", manager.address, ...flags);
      const token = await manager.engine("swarm", "join-token", "-q", "worker");
      await worker.engine("swarm", "join", "--token", token, manager.controlAddr);
      await manager.engine("network", "create", "-d", "overlay", "theirs");
      await manager.engine(
        ...["service", "create", "--detach", "--name", "old", "--no-resolve-image"],
        ...["--mode", "global", "--network", "theirs", "--endpoint-mode", "dnsrr"],
        ...["--stop-signal", "SIGKILL", WEB_IMAGE],
      );
    };
    const endSwarm = async (): Promise<void> => {
      for (const host of pair()) {
        const state = await host.engine("info", "--format", "{{.Swarm.LocalNodeState}}");
        if (state !== "inactive") await host.engine("swarm", "leave", "--force");
      }
    };
    /** Each of the service's two tasks reaches the other one over its overlay. */
    const tasksMeet = async (service: string): Promise<void> => {
      const script =
        `for one in $(nslookup -type=a tasks.${service}. | sed -n 's/^Address: //p'); do ` +
        "timeout 2 wget -qO /dev/null http://$one:8080/ && echo answers; done";
      for (const host of pair()) {
        const container = await site.container(host, service);
        await eventually(`${service} on ${host.name} reaches both tasks`, WAIT_MS, async () => {
          expect((await site.exec(host, container, script)).stdout).toBe("answers\nanswers\n");
          return true;
        });
      }
    };

    beforeAll(async () => {
      backup = join(site.hosts.folder, "beside.backup");
      await site.manager.skepOk("backup", "create", backup);
    });
    afterAll(async () => {
      await endSwarm();
      await leaveAll(site);
      for (const host of usualFlags.keys()) await restart(host, []);
      await restoreSite(site);
    });

    test("the doctor warns when the engine joins one later", LONG, async () => {
      const { worker } = site;
      expect((await worker.skep("network", "doctor")).stdout).not.toContain("Docker Swarm");
      await worker.engine("swarm", "init", "--advertise-addr", worker.address);
      const { stdout } = await worker.skep("network", "doctor");
      expect(stdout).toMatch(/warning +Docker Swarm .* both use port 2377\/tcp/);
      await endSwarm();
    });

    test("init, join and restore are refused, and the Swarm's overlay goes on", async () => {
      const { manager, worker, guarded } = site;
      await leaveAll(site);
      await startSwarm();
      await guarded.dockerOk("swarm", "init");
      await tasksMeet("old");
      for (const host of pair()) {
        const refusal = await refusalOf(host, "init");
        for (const shared of ["2377/tcp", "7946/tcp", "7946/udp", "4789/udp", "10.0.0.0/8"]) {
          expect(refusal).toContain(shared);
        }
      }
      const token = await guarded.dockerOk("swarm", "join-token", "-q", "worker");
      const refusal = await refusalOf(worker, "join", "--token", token, guarded.controlAddr);
      expect(flagsAfter("created", refusal)).toContain("--data-path-port");
      expect(await guarded.dockerOk("node", "ls", "--format", "{{.Hostname}}")).toBe("host-3");
      const { stderr } = await manager.skep("backup", "restore", backup);
      expect(flagsAfter("created", stderr)).toContain("--default-addr-pool");
      await tasksMeet("old");
    });

    test("both run on the same engines with the flags that the refusals name", LONG, async () => {
      const { manager, worker } = site;
      const old = await containers(site, "old");
      const init = await refusalOf(manager, "init");
      await restart(manager, flagsAfter("restart skepd", init));
      const said = await manager.dockerOk("swarm", "init", ...flagsAfter("this command", init));
      const [, ...joining] = /docker swarm (join .*)/.exec(said)?.[0].split(" ").slice(1) ?? [];
      const refusal = await refusalOf(worker, ...joining);
      await restart(worker, flagsAfter("restart skepd", refusal));
      expect(flagsAfter("this command", refusal)).toEqual(["--listen-addr", "0.0.0.0:2387"]);
      // Unlike the docker CLI, skep takes that port automatically.
      await worker.skepOk(...joining);

      await manager.dockerOk("network", "create", "-d", "overlay", "--opt", "encrypted", "ours");
      const flags = ["--mode", "global", "--network", "ours", "--publish", `${PORT}:8080`];
      await createServer(site, "new", ...flags);
      await tasksMeet("new");
      const ingress = await manager.dockerOk("network", "inspect", "ingress");
      expect(ingress).toContain("172.16.0.0/24");
      const answers = new Set<string>();
      await eventually("both tasks answer through the mesh", WAIT_MS, async () => {
        answers.add(await site.hosts.client.curl(`http://${worker.address}:${PORT}/`));
        return answers.size === 2;
      });
      await tasksMeet("old");
      for (const host of pair()) {
        expect(await host.skepOk("network", "doctor")).toMatch(/ok +Docker Swarm/);
      }
      await leaveAll(site);
      await tasksMeet("old");
      expect(await containers(site, "old")).toEqual(old);
    });

    test("a Swarm's worker finds the Swarm's own port and pool", LONG, async () => {
      const { worker } = site;
      await endSwarm();
      await startSwarm("--data-path-port", "4800", "--default-addr-pool", "172.16.0.0/16");
      await tasksMeet("old");
      const listen = ["--listen-addr", "0.0.0.0:2387"];
      const same = ["--data-path-port", "4800", "--default-addr-pool", "172.16.128.0/17"];
      const refusal = await refusalOf(worker, "init", ...listen, ...same);
      expect(flagsAfter("this command", refusal).join(" ")).toBe(
        "--data-path-port 4790 --default-addr-pool 10.200.0.0/16",
      );
      await worker.dockerOk("swarm", "init", ...listen);
      await tasksMeet("old");
    });
  });
}
