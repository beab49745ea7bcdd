/** Deploys the stacks in deploy/. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type ContainerCluster, containerOf } from "../../lib/container-cluster.ts";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../../lib/engine.ts";
import { eventually } from "../../lib/wait.ts";

const deployed = (path: string): string =>
  fileURLToPath(new URL(`../../../deploy/${path}`, import.meta.url));

export function stacks(use: () => ContainerCluster): void {
  let world: ContainerCluster;
  let folder: string;

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "skep-stacks-"));
    world = use();
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const deploy = (name: string, file: string): Promise<string> =>
    world.docker("stack", "deploy", "--detach", "--resolve-image", "never", "-c", file, name);

  test("web.yml deploys, stays unchanged when deployed again, and is removed completely", async () => {
    const file = join(folder, "web.yml");
    // Avoids the registry.
    const text = readFileSync(deployed("stacks/web.yml"), "utf8")
      .replace("nginx:alpine", WEB_IMAGE)
      .replace("redis:7-alpine", WEB_IMAGE)
      .replace("target: 80", "target: 8080")
      .replace("127.0.0.1:80/", "127.0.0.1:8080/");
    writeFileSync(file, text);
    await deploy("hello", file);
    const tasks = await world.running("hello_web", 3);
    const [store] = await world.running("hello_store", 1);
    const rows = await world.docker(
      "stack",
      "services",
      "--format",
      "{{.Name}} {{.Replicas}}",
      "hello",
    );
    expect(rows.split("\n").sort()).toEqual(["hello_store 1/1", "hello_web 3/3 (max 3 per node)"]);
    expect(await world.docker("stack", "ls", "--format", "{{.Name}} {{.Services}}")).toBe(
      "hello 2",
    );
    const ps = await world.docker("stack", "ps", "--format", "{{.Name}} {{.Node}}", "hello");
    expect(ps).toMatch(/^hello_store\.1 (manager|worker)-1$/m);

    await deploy("hello", file);
    const ids = [...tasks, store].map((task) => task?.ID).sort();
    const again = [...(await world.tasks("hello_web")), ...(await world.tasks("hello_store"))];
    expect(again.map(({ ID }) => ID).sort()).toEqual(ids);

    await world.docker("stack", "rm", "hello");
    await eventually("its containers are gone", 30_000, () =>
      ["hello_web", "hello_store"].every((service) => world.containers(service).length === 0),
    );
    expect(await world.docker("network", "ls", "--quiet", "--filter", "name=hello_")).toBe("");
  });

  test("a changed file and a changed spec replace each task once, and roll back together", async () => {
    const deployWith = async (text: string, word: string): Promise<void> => {
      writeFileSync(join(folder, "motd"), text);
      const service = {
        image: BUSYBOX_IMAGE,
        command: ["sleep", "100000"],
        stop_signal: "SIGKILL",
        environment: { WORD: word },
        configs: ["motd"],
      };
      const stack = {
        version: "3.8",
        services: { a: service },
        configs: { motd: { file: "motd" } },
      };
      writeFileSync(join(folder, "motd.yml"), JSON.stringify(stack));
      await deploy("motd", join(folder, "motd.yml"));
    };
    const shows = (text: string): Promise<unknown> =>
      eventually(`the task shows ${text}`, 30_000, async () => {
        const [task] = await world.running("motd_a", 1);
        const script = "cat /motd; echo $WORD";
        return (await world.engine.docker("exec", containerOf(task), "sh", "-c", script)) === text;
      });
    const everStarted = async (): Promise<number> =>
      (await world.docker("service", "ps", "--quiet", "motd_a")).split("\n").length;

    await deployWith("one ", "1");
    await shows("one 1");
    await deployWith("two ", "2");
    await shows("two 2");
    await deployWith("two ", "2");
    // Without a deploy, the services that use the config follow it.
    writeFileSync(join(folder, "motd"), "three ");
    await world.manager.skepOk("config", "set", "motd_motd", join(folder, "motd"));
    await shows("three 2");
    expect(await everStarted()).toBe(3);
    await world.docker("service", "rollback", "--detach", "motd_a");
    await shows("two 2");
    await world.docker("stack", "rm", "motd");
  });
}
