/** Services move between all kinds of engines while their registry refuses every pull. */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { layeredImage } from "../lib/layered-image.ts";
import { unavailable } from "../lib/machine.ts";
import { type HostsRegistry, startHostsRegistry } from "../lib/registry.ts";
import { eventually } from "../lib/wait.ts";

const BOUND_MS = 15_000;
const ENGINES = ["docker-28", "docker-28-containerd", "podman", "docker-20"] as const;
const FAST = ["--detach", "--update-monitor", "100ms", "--restart-delay", "1s"];

describe.skipIf(unavailable(...HOSTS_NEED, "htpasswd"))(
  "images without their registry",
  { ...LONG, timeout: 180_000 },
  () => {
    let hosts: Hosts;
    let manager: Host;
    let registry: HostsRegistry;

    beforeAll(async () => {
      // Clean-ups run all the time, and must spare the copies.
      const flags = ["--unused-image-life=8s"];
      hosts = await startHosts({ count: 4, managers: 1, engine: ENGINES, flags });
      await hosts.init();
      registry = await startHostsRegistry(hosts);
      manager = hosts.node(0);
    }, 300_000);
    afterAll(() => hosts?.stop());

    const imageOf = (name: string): string => `${registry.address}/${name}:1`;
    const on = (index: number): string => `node.hostname==${hosts.node(index).name}`;
    /** Gives the tag a new image that no node has, and returns the name of a file in it. */
    async function push(name: string, files = 1): Promise<string> {
      registry.restorePassword();
      const image = await layeredImage(hosts.folder, files);
      await manager.engine("load", "--input", image.archive);
      await manager.engine("tag", image.name, imageOf(name));
      await manager.engine("push", "--quiet", imageOf(name));
      await manager.engine("rmi", image.name, imageOf(name));
      return image.payload;
    }
    async function create(name: string, ...flags: string[]): Promise<void> {
      onTestFailed(async () =>
        console.log(await manager.dockerOk("service", "ps", "--no-trunc", name)),
      );
      const args = ["--name", name, "--with-registry-auth", ...FAST, ...flags, imageOf(name)];
      await manager.dockerOk("service", "create", ...args);
    }
    const update = (name: string, ...flags: string[]): Promise<string> =>
      manager.dockerOk("service", "update", "--detach", ...flags, name);
    const move = (name: string, from: number, to: number): Promise<string> =>
      update(name, "--constraint-rm", on(from), "--constraint-add", on(to));
    const runs = (name: string, index: number, payload: string): Promise<unknown> =>
      eventually(`${name} runs its image on ${ENGINES[index]}`, BOUND_MS, async () => {
        const host = hosts.node(index);
        const id = await host.engine("ps", "-q", "--filter", `name=${name}`);
        return id !== "" && (await host.engine("exec", id, "cat", `/${payload}`)) === payload;
      });

    test.for([
      ["forth", [1, 2, 3]],
      ["back", [3, 2, 1]],
      ["across", [0, 1, 3]],
      ["home", [1, 0, 2]],
      ["second", [2, 1, 0]],
    ] as const)("a node fetches an image from another engine: %s %j", async ([name, path]) => {
      const payload = await push(name);
      await create(name, "--constraint", on(path[0]));
      await runs(name, path[0], payload);
      registry.revokePassword();
      for (const at of [1, 2]) {
        await move(name, path[at - 1], path[at]);
        await runs(name, path[at], payload);
      }
      await manager.dockerOk("service", "rm", name);
    });

    test("containerd's store sends its platform of an image for several, with a large layer", async () => {
      const url = `http://${registry.address}/v2/multi/manifests/1`;
      const curl = (...args: string[]): Promise<string> =>
        manager.runOk("curl", "-sSf", "-u", "skep:correct horse", ...args, url);
      const mediaType = "application/vnd.docker.distribution.manifest.v2+json";
      const manifests = [];
      let payload = "";
      for (const architecture of ["s390x", process.arch.replace("x64", "amd64")]) {
        payload = await push("multi", 5_000);
        const head = await curl("-I", "-H", `Accept: ${mediaType}`);
        const [digest, size] = [/sha256:\w+/.exec(head)[0], Number(/length: (\d+)/i.exec(head)[1])];
        manifests.push({ mediaType, digest, size, platform: { os: "linux", architecture } });
      }
      const index = { schemaVersion: 2, mediaType: mediaType.replace("v2", "list.v2"), manifests };
      await curl(
        "-X",
        "PUT",
        "-H",
        `Content-Type: ${index.mediaType}`,
        "-d",
        JSON.stringify(index),
      );
      await create("multi", "--constraint", on(1));
      await runs("multi", 1, payload);
      registry.revokePassword();
      await move("multi", 1, 0);
      await runs("multi", 0, payload);
      await move("multi", 0, 3);
      await runs("multi", 3, payload);
    });

    test("a tag falls back on the image that ran last, not on the node's older one", async () => {
      const older = await push("bare");
      await create("bare", "--no-resolve-image", "--constraint", on(1));
      await runs("bare", 1, older);
      const newer = await push("bare");
      await move("bare", 1, 2);
      await runs("bare", 2, newer);
      registry.revokePassword();
      await move("bare", 2, 1);
      await runs("bare", 1, newer);
    });

    test("a service with data keeps its image after a crash and a move, until it is updated", async () => {
      const older = await push("ledger");
      await create(
        "ledger",
        "--no-resolve-image",
        "--mount=src=rows,dst=/rows",
        "--constraint",
        on(1),
      );
      await runs("ledger", 1, older);
      const newer = await push("ledger");
      const first = hosts.node(1);
      await first.engine("kill", await first.engine("ps", "-q", "--filter", "name=ledger"));
      await runs("ledger", 1, older);
      await update("ledger", "--constraint-rm", on(1));
      await manager.skepOk("volume", "move", "rows", manager.name);
      await runs("ledger", 0, older);
      await update("ledger", "--force");
      await runs("ledger", 0, newer);
      await manager.dockerOk("service", "rm", "ledger");
    });

    test("a service with data gets its pruned image again, or waits until it is restarted", async () => {
      const first = hosts.node(1);
      const prune = (): Promise<unknown> =>
        eventually("the image is pruned", BOUND_MS, async () => {
          await first.engine("system", "prune", "--all", "--force");
          return !/\/books|<none>/.test(await first.engine("images"));
        });
      const setAvailability = (to: string): Promise<string> =>
        manager.dockerOk("node", "update", "--availability", to, first.name);
      const older = await push("books");
      await create(
        "books",
        "--no-resolve-image",
        "--mount=src=pages,dst=/p",
        "--constraint",
        on(1),
      );
      await runs("books", 1, older);
      const newer = await push("books");
      await setAvailability("drain");
      await prune();
      await setAvailability("active");
      await runs("books", 1, older);

      await manager.dockerOk("service", "scale", "books=0");
      await prune();
      await first.engine("pull", imageOf("books"));
      registry.revokePassword();
      await manager.dockerOk("service", "scale", "--detach", "books=1");
      await eventually("the status names the way ahead", BOUND_MS, async () =>
        (await manager.skep("status")).stdout.includes("skep service restart books"),
      );
      expect(await first.engine("ps", "-aq", "--filter", "name=books")).toBe("");
      await manager.skepOk("service", "restart", "books");
      await runs("books", 1, newer);
      await manager.dockerOk("service", "rm", "books");
    });

    test("a rollback fetches the earlier image, also after its holder's skepd has restarted", async () => {
      const label = (index: number, value: string): Promise<string> =>
        manager.dockerOk("node", "update", "--label-add", `undo=${value}`, hosts.node(index).name);
      await label(3, "on");
      const first = await push("undo");
      await create("undo", "--constraint", "node.labels.undo==on");
      await runs("undo", 3, first);
      const second = await push("undo");
      await update("undo", "--with-registry-auth", "--image", imageOf("undo"));
      await runs("undo", 3, second);
      registry.revokePassword();
      await hosts.node(3).stop();
      await hosts.node(3).start();
      await label(0, "on");
      await label(3, "off");
      await runs("undo", 0, second);
      await update("undo", "--rollback");
      await runs("undo", 0, first);
    });

    test("a scheduled job first runs after its login has expired", async () => {
      const payload = await push("nightly");
      await manager.dockerOk(
        ...["service", "create", "--detach", "--name", "nightly", "--with-registry-auth"],
        ...["--mode", "replicated-job", "--label", "skep.cron=@yearly", "--constraint", on(3)],
        ...[imageOf("nightly"), "cat", `/${payload}`],
      );
      await eventually("the manager has the image", BOUND_MS, async () =>
        (await manager.engine("images", "--digests")).includes("/nightly"),
      );
      registry.revokePassword();
      await manager.skepOk("cron", "run", "nightly");
    });

    test("the copies of a removed service leave the nodes", async () => {
      await eventually("no copy is left", 25_000, async () => {
        const lists = await Promise.all(hosts.nodes.map((host) => host.engine("images")));
        return !/skep\.invalid\/(forth|back)/.test(lists.join());
      });
    });

    test("status tells of an only copy, and the second one outlives the first's node", async () => {
      await manager.skepOk("settings", "set", "image-copies", "off");
      const payload = await push("single");
      const [first, spare] = [hosts.node(3), hosts.node(1)];
      await manager.dockerOk("node", "update", "--label-add", "single=on", first.name);
      await create("single", "--constraint", "node.labels.single==on");
      await runs("single", 3, payload);
      registry.revokePassword();
      await manager.dockerOk("node", "update", "--label-add", "single=on", spare.name);
      const loss = (): Promise<string> =>
        manager.skepOk("status", "--without", first.name, "--json");
      expect(await loss()).toMatch(/single would need its registry.*image-copies is off/);
      expect((await manager.skep("status", "--json")).stdout).toContain(
        "single needs the registry",
      );
      await manager.skepOk("settings", "set", "image-copies", "on");
      await eventually(
        "the copy exists",
        BOUND_MS,
        async () => !(await loss()).includes("registry"),
      );
      first.powerOff();
      await runs("single", 1, payload);
    });
  },
);
