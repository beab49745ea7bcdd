/** Follows the tutorial on machines like a hoster's, and then loses the registry and each machine. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { HostedRegistry, REGISTRY, REGISTRY_HOST } from "../features/setup/hoster/registry.ts";
import { nodesOf, SUDO, startServers, YES } from "../features/setup/operator.ts";
import { clusterCommands, commandsOf, DATABASE, GUESTBOOK } from "../features/setup/tutorial.ts";
import { imageRepositories, loadGuestbookImages } from "../features/setup/tutorial-images.ts";
import { acmeArguments, type Internet, startInternet } from "../lib/hosts/internet.ts";
import { ROUTER_ADDRESS } from "../lib/hosts/lan.ts";
import type { Machine, Machines } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { layeredImage } from "../lib/layered-image.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const MTU = { private: 1450, tunnel: 1280 };
const LINKS = process.env["SKEP_TEST_LINKS"]?.split(",") ?? Object.keys(MTU);
const BOUND_MS = 40_000;
const LARGE_BYTES = 100_000;

const SERVE = `head -c ${LARGE_BYTES} /dev/zero >/index.html; exec httpd -f -p 80 -h /`;
const TOOLS = {
  files: { image: `${REGISTRY}/public/tool:1`, command: ["sh", "-c", SERVE], ports: ["8080:80"] },
  clock: { image: `${REGISTRY}/public/tool:1` },
  mailer: { image: `${REGISTRY}/private/app:1` },
  worker: { image: `${REGISTRY}/private/app:1` },
};

describe.skipIf(unavailable(...HOSTS_NEED, "registry")).each(LINKS)(
  "at a hoster, with a %s link",
  { ...LONG, timeout: 900_000 },
  (link) => {
    let servers: Machines;
    let internet: Internet;
    let registry: HostedRegistry;

    beforeAll(async () => {
      servers = await startServers({
        machines: [
          { name: "a.example.com", system: "prepared" },
          { name: "b.example.com", system: "prepared" },
          { name: "c.example.com", system: "prepared", user: "admin" },
        ],
        hoster: { mtu: MTU[link] },
        repositories: await imageRepositories(),
      });
      internet = await startInternet(servers);
      await internet.names.point(
        GUESTBOOK,
        ...servers.machines.map(({ station }) => station.address),
      );
      await internet.names.point(REGISTRY_HOST, ROUTER_ADDRESS);
      servers.laptop.variables["CURL_CA_BUNDLE"] = internet.pebble.rootFile;
      registry = new HostedRegistry(servers);
      for (const machine of servers.machines) {
        machine.write(
          "/etc/docker/daemon.json",
          JSON.stringify({ "insecure-registries": [REGISTRY] }),
        );
        await machine.runOk("systemctl", "reload-or-restart", "docker");
      }
      await fillRegistry(servers.machines[0]);
    }, 1_800_000);
    afterAll(() => {
      registry?.stop();
      servers?.stop();
    });
    beforeEach(({ onTestFailed }) =>
      onTestFailed(async () => {
        const look = "skep status; skep service ps --no-trunc $(skep service ls -q)";
        console.log((await servers.laptop.run("sh", "-c", look)).stdout, registry.counted);
      }),
    );

    /** Leaves neither the pushed images nor the login on the machine. */
    async function fillRegistry(machine: Machine): Promise<void> {
      machine.write("/tmp/login/config.json", JSON.stringify({ auths: registry.auths }));
      const push = async (path: string, ...names: string[]): Promise<void> => {
        await machine.engine("tag", names[0], `${REGISTRY}/${path}`);
        await machine.engine("--config", "/tmp/login", "push", "--quiet", `${REGISTRY}/${path}`);
        await machine.engine("rmi", ...names, `${REGISTRY}/${path}`);
      };
      for (const path of ["public/tool", "public/late", "private/app", "private/bare"]) {
        const { name, archive } = await layeredImage(servers.folder);
        await machine.engine("load", "--input", archive);
        await push(`${path}:1`, name);
      }
      await loadGuestbookImages(machine);
      await push("public/postgres:17", "postgres:17", "pg");
      await machine.runOk("rm", "-r", "/tmp/login");
    }
    const type = (block: string, folder = "."): Promise<string> =>
      servers.laptop.terminal(`set -e; cd /root/${folder}\n${block}`, SUDO, YES).succeeds();
    const skep = (...args: readonly string[]): Promise<string> =>
      servers.laptop.runOk("skep", ...args);
    const create = (name: string, path: string): Promise<string> => {
      const flags = [
        "--detach",
        "--with-registry-auth",
        "--no-resolve-image",
        "--restart-delay",
        "1s",
      ];
      return skep("service", "create", "--name", name, ...flags, `${REGISTRY}/${path}`);
    };
    const runOn = (machines: readonly Machine[], names: readonly string[]): Promise<true> =>
      eventually("the services run", BOUND_MS, async () => {
        const lists = await Promise.all(
          machines.map((one) => one.engine("ps", "--format", "{{.Names}}")),
        );
        expect(names.filter((name) => !lists.join().includes(`${name}.`))).toEqual([]);
        return true;
      });
    const serveLargeFile = (machines: readonly Machine[]): Promise<true> =>
      eventually("each machine serves a large file", BOUND_MS, async () => {
        for (const { station } of machines) {
          const curl = `curl -sS --max-time 5 http://${station.address}:8080/ | wc -c`;
          expect(await servers.laptop.runOk("sh", "-c", curl)).toBe(String(LARGE_BYTES));
        }
        return true;
      });

    test("the tutorial's site runs on the private network, and the machines keep their name server", async () => {
      const { laptop, machines } = servers;
      await type(clusterCommands());
      expect(await nodesOf(laptop)).toEqual(
        machines.map(({ name, station }) => `${name[0]} ready manager ${station.hosterAddress}`),
      );
      await skep(...acmeArguments(internet.pebble));
      await type(commandsOf(DATABASE, "Prepare").join(""));
      await type(`sed -i 's|postgres:17|${REGISTRY}/public/&|' compose.yaml`, "guestbook");
      expect(await type(commandsOf(DATABASE, "Deploy it").join(""), "guestbook")).toContain(
        "- Hello from my laptop",
      );
      for (const machine of machines)
        expect(await machine.runOk("getent", "ahostsv4", REGISTRY_HOST)).toContain(ROUTER_ADDRESS);
    });

    test("a deploy with a token looks up each image once", async () => {
      const { laptop, machines } = servers;
      await laptop.runOk("sh", "-c", "mkdir -p tools .docker; touch .docker/config.json");
      const config = JSON.parse(
        readFileSync(laptop.file("/root/.docker/config.json"), "utf8") || "{}",
      );
      laptop.write(
        "/root/.docker/config.json",
        JSON.stringify({ ...config, auths: registry.auths }),
      );
      laptop.write("/root/tools/compose.yaml", JSON.stringify({ services: TOOLS }));
      await type("skep up --with-registry-auth", "tools");
      await create("bare", "private/bare:1");
      await runOn(machines, ["bare"]);
      await serveLargeFile(machines);
      await haveCopies();
      registry.counted.length = 0;
      await type("skep up --with-registry-auth --pull always", "tools");
      expect(registry.counted).toHaveLength(2);
    });

    test("a rate limit is named, and an expired token does not block a public image", async () => {
      registry.token = "second-job";
      registry.allowed = 0;
      registry.counted.length = 0;
      await create("late", "public/late:1");
      await eventually("the advice names the rate limit", BOUND_MS, async () =>
        (await servers.laptop.run("skep", "status", "--json")).stdout.includes("rate limit"),
      );
      registry.allowed = Number.POSITIVE_INFINITY;
      await runOn(servers.machines, ["late"]);
    });

    function haveCopies(): Promise<true> {
      return eventually("each image has its second copy", BOUND_MS, async () => {
        expect(JSON.parse(await skep("status", "--json")).indispensable.soleImages).toBeUndefined();
        return true;
      });
    }

    test("without the registry, every service without data survives the loss of each machine", async () => {
      const names = ["guestbook_web", "bare", "late", ...Object.keys(TOOLS)];
      registry.stop();
      for (const lost of servers.machines) {
        await haveCopies();
        const others = servers.machines.filter((one) => one !== lost);
        lost.powerOff();
        await runOn(others, names);
        await serveLargeFile(others);
        await lost.powerOn();
        await eventually("the machine is back", BOUND_MS, () => lost.runOk("skep", "status"));
      }
      const curl = ["-sS", "--fail", "--retry", "30", "--retry-all-errors", "--retry-delay", "1"];
      expect(await servers.laptop.runOk("curl", ...curl, `https://${GUESTBOOK}`)).toContain(
        "Hello",
      );
    });
  },
);
