/** Without a label, a task that mounts the engine's socket gets the API of its node in the swarm. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { IS_LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "../../swarm/site.ts";
import { bind, CLIENT_IMAGE, clientIn, SOCKET } from "./client.ts";

const NODES = "docker node ls --quiet | wc -l";

export function fullApi(site: Site): void {
  test("every path to the engine's socket leads to the swarm, with the same owner", async () => {
    const { manager } = site;
    const engine = manager.engineAddress.replace("unix://", "");
    const link = join(manager.folder, "link");
    await manager.runOk("ln", "-sf", SOCKET, link);
    const sources = [SOCKET, "/run/docker.sock", "//var//run/docker.sock", engine, link];
    // Swarm takes a path that ends with a slash for a folder.
    if (!ON_SWARM) sources.push(`${SOCKET}/`, manager.plan.socket);
    const mounts = sources.flatMap((source, at) => bind(source, `/api/${at},readonly`));
    const owner = await manager.runOk("stat", "-c", "%u:%g %a", engine);
    const user = ["--user", `1000:${/:(\d+)/.exec(owner)?.[1]}`, "--read-only"];
    const flags = ["--label=skep.api=full", ...user, ...mounts];
    await site.create("paths", ...on(manager), ...flags, CLIENT_IMAGE);
    await site.running("paths", 1);
    const client = await clientIn(site, manager, "paths");
    const each = `for path in /api/*; do export DOCKER_HOST=unix://$path; ${NODES}; done`;
    expect((await client(each)).split("\n")).toEqual(sources.map(() => "3"));
    expect(await client("stat -c '%u:%g %a' /api/0")).toBe(owner);
    const format = "{{range .Spec.TaskTemplate.ContainerSpec.Mounts}}{{.Source}} {{end}}";
    const written = await manager.dockerOk("service", "inspect", "--format", format, "paths");
    expect(written.split(" ").sort()).toEqual(sources.toSorted());
  });

  test("exec, attach, logs and events stream through a task's socket", async () => {
    await site.create("admin", ...on(site.manager), ...bind(SOCKET), CLIENT_IMAGE);
    const client = await clientIn(site, site.manager, "admin");
    expect(await client("echo in | docker exec -i $(hostname) cat")).toBe("in");
    const script = `
      since=$(date +%s)
      echo attached | docker run -i --network none --name streams ${CLIENT_IMAGE} cat
      docker logs --follow streams
      docker rm streams
      docker events --since $since --until $(($(date +%s) + 1)) --format '{{.Action}}' \\
        --filter container=streams --filter event=destroy`;
    expect(await client(script)).toBe("attached\nattached\nstreams\ndestroy");
  });

  test.skipIf(ON_SWARM)("skep.api=engine keeps the engine's own socket", async () => {
    const label = ["--label", "skep.api=engine"];
    await site.create("own", ...on(site.manager), ...label, ...bind(SOCKET), CLIENT_IMAGE);
    const client = await clientIn(site, site.manager, "own");
    expect(await client("docker info --format '{{.Swarm.LocalNodeState}}'")).toBe("inactive");
  });

  test.skipIf(ON_SWARM)(
    "a task's socket outlasts skepd, and is removed with the task",
    async () => {
      const { manager } = site;
      await site.create(
        "lasting",
        ...on(manager),
        "--read-only",
        "--label=skep.api=full",
        ...bind(`${SOCKET},ro`),
        CLIENT_IMAGE,
      );
      await site.running("lasting", 1);
      const task = await manager.dockerOk("service", "ps", "--quiet", "--no-trunc", "lasting");
      const client = await clientIn(site, manager, "lasting");
      for (const end of IS_LONG ? (["crash", "stop", "crash"] as const) : (["crash"] as const)) {
        await manager[end]();
        await manager.start();
        await eventually(
          "the task is answered",
          WAIT_MS,
          async () => (await client(NODES)) === "3",
        );
        expect(await client("grep -c docker.sock /proc/self/mountinfo")).toBe("2");
      }
      await manager.dockerOk("service", "rm", "lasting");
      const files = (): Promise<string> => manager.runOk("ls", join(manager.plan.execRoot, "api"));
      expect(await files()).toContain(".sock");
      await eventually("its files are gone", WAIT_MS, async () => !(await files()).includes(task));
    },
  );
}
