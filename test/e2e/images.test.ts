/** Images that were built on one node run on all, without a registry. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const BOUND_MS = 60_000;
const FAST = ["--update-parallelism", "0", "--update-monitor", "100ms", "--restart-delay", "100ms"];
const QUIET = ["--detach", "--quiet", "--stop-signal", "SIGKILL", ...FAST];

describe.skipIf(unavailable(...HOSTS_NEED))("images without a registry", () => {
  let hosts: Hosts;
  let builder: Host;
  let worker: Host;

  beforeAll(async () => {
    const engine = ["docker-28", "docker-28-containerd", "podman", "docker-28"] as const;
    hosts = await startHosts({ count: 4, managers: 3, engine });
    hosts.image();
    await hosts.init();
    [builder, worker] = [hosts.node(0), hosts.node(3)];
  }, 300_000);
  afterAll(() => hosts?.stop());

  /** @returns its digest, under which a service pins it */
  const build = async (host: Host, name: string, version: string): Promise<void> => {
    const folder = join(host.folder, "context");
    await host.runOk("mkdir", "-p", folder);
    writeFileSync(join(folder, "version"), version);
    const steps = [`FROM ${BUSYBOX_IMAGE}`, "COPY version /version", 'CMD ["sleep", "100000"]'];
    writeFileSync(join(folder, "Dockerfile"), steps.join("\n"));
    await host.engine("build", "--quiet", "--tag", name, folder);
  };
  const create = async (host: Host, name: string, image: string): Promise<void> => {
    const result = await host.docker("service", "create", "--name", name, ...QUIET, image);
    expect([result.code, result.stderr]).toEqual([0, ""]);
  };
  const running = async (host: Host, service: string): Promise<readonly string[]> => {
    const format = ["--format", "{{.Node}} {{.Name}} {{.CurrentState}}"];
    // A dead node's tasks stay "Running".
    const wanted = ["--filter", "desired-state=running"];
    const rows = await host.dockerOk("service", "ps", service, "--no-trunc", ...wanted, ...format);
    return rows.split("\n").filter((row) => row.includes(" Running "));
  };
  const versions = async (service: string, count: number, by = builder): Promise<string[]> => {
    const rows = await eventually(`${count} tasks of ${service} run`, BOUND_MS, async () => {
      const rows = await running(by, service);
      return rows.length === count && rows;
    });
    return Promise.all(
      rows.map((row) => by.dockerOk("exec", row.split(" ")[1] ?? "", "cat", "/version")),
    );
  };

  test("an image built on a manager runs on every node, with Podman and both of Docker's image stores", async () => {
    await build(builder, "shop:7", "first");
    await create(builder, "shop", "shop:7");
    await builder.dockerOk("service", "scale", "--detach", "shop=4");
    expect(await versions("shop", 4)).toEqual(Array(4).fill("first"));
    const nodes = (await running(builder, "shop")).map((row) => row.split(" ")[0]);
    expect(new Set(nodes).size).toBe(4);
  });

  test("a service keeps its image when the tag moves, until it is updated", async () => {
    await build(builder, "shop:7", "second");
    await builder.dockerOk("service", "update", "--force", "--detach", "shop");
    expect(new Set(await versions("shop", 4))).toEqual(new Set(["first"]));
    await builder.dockerOk("service", "update", "--detach", "--image", "shop:7", "shop");
    await eventually("all run the second version", BOUND_MS, async () =>
      (await versions("shop", 4)).every((version) => version === "second"),
    );
  });

  test("any manager knows an image that another one built, also with containerd's store", async () => {
    await build(hosts.node(1), "tool:1", "tool");
    await create(hosts.node(2), "tool", "tool:1");
    expect(await versions("tool", 1)).toEqual(["tool"]);
  });

  test("an update by the docker CLI 29, which asks for no digest, is pinned too", async () => {
    const inspect = () =>
      builder.api<{ Version: { Index: number }; Spec: ServiceSpec }>("/services/tool");
    const updateTo = async (Image: string, rollback: string): Promise<string | undefined> => {
      const { Version, Spec } = await inspect();
      const ContainerSpec = { ...Spec.TaskTemplate?.ContainerSpec, Image };
      const body = { ...Spec, TaskTemplate: { ...Spec.TaskTemplate, ContainerSpec } };
      const path = `/services/tool/update?version=${Version.Index}&rollback=${rollback}`;
      await builder.api(path, { method: "POST", body });
      return (await inspect()).Spec.TaskTemplate?.ContainerSpec?.Image;
    };
    await build(builder, "tool:2", "newer");
    expect(await updateTo("tool:1", ""), "another client").toBe("tool:1");
    expect(await updateTo("tool:1", "none"), "an unchanged image").toBe("tool:1");
    expect(await updateTo("absent:1", "none")).toBe("absent:1");
    expect(await updateTo("tool:2", "none")).toMatch(/^tool:2@sha256:/);
    await eventually("it runs", BOUND_MS, async () => (await versions("tool", 1))[0] === "newer");
  });

  test("a worker's image counts only when an operator trusts that node", async () => {
    await build(worker, "private:1", "worker's");
    const refused = await builder.docker(
      "service",
      "create",
      "--name",
      "own",
      ...QUIET,
      "private:1",
    );
    const advice = `docker node update --label-add skep.builder=on ${worker.name}`;
    expect(refused.stderr).toContain(advice);
    await builder.dockerOk("service", "rm", "own");
    await builder.dockerOk("node", "update", "--label-add", "skep.builder=on", worker.name);
    await create(builder, "own", "private:1");
    expect(await versions("own", 1)).toEqual(["worker's"]);
  });

  test("prune removes from all nodes what no service uses", async () => {
    await builder.dockerOk("service", "rm", "own", "tool");
    const names = async (): Promise<readonly string[]> => {
      const images = JSON.parse(await builder.skepOk("image", "ls", "--json"));
      return images.map(({ Name: name }: { Name: string }) => name).sort();
    };
    expect(await names()).toContain("private:1");
    const pruned = await builder.skepOk("image", "prune");
    expect(pruned).toMatch(/^(host-\d: .+ freed\n){4}Total: /);
    // The update's previous version is there for a rollback.
    expect(await names()).toEqual(["shop:7", "shop:7"]);
  });

  test("the image outlives the node that built it", async () => {
    builder.powerOff();
    const [, survivor] = hosts.nodes as [Host, Host];
    await eventually("a leader answers", BOUND_MS, () => survivor.dockerOk("node", "ls"));
    await eventually("the service was scaled", BOUND_MS, async () => {
      return (await survivor.docker("service", "scale", "--detach", "shop=6")).code === 0;
    });
    await eventually("the tasks left the dead node", BOUND_MS, async () => {
      const rows = await running(survivor, "shop");
      return rows.length === 6 && rows.every((row) => !row.startsWith(`${builder.name} `));
    });
    const found = await versions("shop", 6, survivor);
    expect(new Set(found)).toEqual(new Set(["second"]));
  });
});
