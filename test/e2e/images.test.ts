/** Images that were built on one node run on all, and no deploy goes back to an older image. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG, longIf } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { type HostsRegistry, startHostsRegistry } from "../lib/registry.ts";
import { eventually } from "../lib/wait.ts";

const BOUND_MS = 60_000;
const FAST = ["--update-parallelism", "0", "--update-monitor", "100ms", "--restart-delay", "100ms"];
const QUIET = ["--detach", "--quiet", "--stop-signal", "SIGKILL", ...FAST];

describe.skipIf(unavailable(...HOSTS_NEED, "htpasswd"))("images", () => {
  let hosts: Hosts;
  let builder: Host;
  let worker: Host;
  let registry: HostsRegistry;

  beforeAll(async () => {
    const engine = ["docker-28", "docker-28-containerd", "podman", "docker-28"] as const;
    // So short that every test here also shows that no needed image leaves a node.
    const flags = ["--unused-image-life=4s"];
    hosts = await startHosts({ count: 4, managers: 3, engine, flags });
    hosts.image();
    await hosts.init();
    registry = await startHostsRegistry(hosts);
    [builder, worker] = [hosts.node(0), hosts.node(3)];
  }, 300_000);
  afterAll(() => hosts?.stop());

  const contextOf = async (host: Host, version: string): Promise<string> => {
    const folder = join(host.folder, "context");
    await host.runOk("mkdir", "-p", folder);
    writeFileSync(join(folder, "version"), version);
    const steps = [`FROM ${BUSYBOX_IMAGE}`, "COPY version /version", 'CMD ["sleep", "100000"]'];
    writeFileSync(join(folder, "Dockerfile"), steps.join("\n"));
    return folder;
  };
  const build = async (
    host: Host,
    name: string,
    version: string,
    ...flags: string[]
  ): Promise<void> => {
    await host.engine("build", "--quiet", ...flags, "--tag", name, await contextOf(host, version));
  };
  const buildWithoutBuildKit = async (host: Host, name: string, version: string): Promise<void> => {
    const args = [
      "-H",
      host.host,
      "build",
      "--quiet",
      "--tag",
      name,
      await contextOf(host, version),
    ];
    await host.runOk("env", "DOCKER_BUILDKIT=0", "docker", ...args);
  };
  const imageOf = async (service: string, by = builder): Promise<string> => {
    const { Spec } = await by.api<{ Spec: ServiceSpec }>(`/services/${service}`);
    return Spec.TaskTemplate?.ContainerSpec?.Image ?? "";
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
  const runs = (service: string, version: string): Promise<unknown> =>
    eventually(`${service} runs ${version}`, BOUND_MS, async () => {
      return (await versions(service, 1))[0] === version;
    });
  const allReady = (): Promise<unknown> =>
    eventually("all managers reach each other's images", BOUND_MS, async () => {
      const asked = [builder, hosts.node(1)].map(async (host) => {
        const args = ["service", "create", "--replicas", "0", "--detach", "shop:7"];
        const { stdout, stderr } = await host.skep(...args);
        await host.dockerOk("service", "rm", stdout.trim());
        return stderr;
      });
      return (await Promise.all(asked)).join("") === "";
    });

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
    await eventually("all tasks are replaced", BOUND_MS, async () => {
      const { UpdateStatus } = await builder.api("/services/shop");
      return UpdateStatus?.State === "completed";
    });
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
    expect(await updateTo("tool:1", "none&resolveImage=never")).toBe("tool:1");
    expect(await updateTo("tool:1", "none"), "an unchanged image").toBe("tool:1");
    expect(await updateTo("absent:1", "none")).toBe("absent:1");
    expect(await updateTo("tool:2", "none")).toMatch(/^tool:2@sha256:/);
    await eventually("it runs", BOUND_MS, async () => (await versions("tool", 1))[0] === "newer");
  });

  test(
    "every client gives a name the same image, and changes it only when it names one",
    LONG,
    async () => {
      await buildWithoutBuildKit(hosts.node(1), "same:1", "same");
      const idle = ["--detach", "--replicas", "0"];
      await builder.dockerOk("service", "create", "--name", "by-docker", ...idle, "same:1");
      const pinned = await imageOf("by-docker");
      expect(pinned).toMatch(/^same:1@sha256:/);
      await builder.skepOk("service", "create", "--name", "by-skep", ...idle, "same:1");
      const body = { name: "by-api", tasktemplate: { containerspec: { image: "same:1" } } };
      await builder.api("/services/create", { method: "POST", body });
      expect([await imageOf("by-skep"), await imageOf("by-api")]).toEqual([pinned, pinned]);
      expect(await versions("by-api", 1)).toEqual(["same"]);
      await builder.dockerOk(
        "service",
        "create",
        "--name",
        "bare",
        "--no-resolve-image",
        ...idle,
        "same:1",
      );
      await buildWithoutBuildKit(hosts.node(1), "same:1", "next");
      for (const name of ["by-skep", "bare"]) {
        await builder.skepOk("service", "update", "--detach", "--env-add", "A=1", name);
        await hosts.node(1).dockerOk("service", "update", "--detach", "--env-add", "B=1", name);
      }
      expect([await imageOf("by-skep"), await imageOf("bare")]).toEqual([pinned, "same:1"]);
      const update = ["service", "update", "--detach", "--image", "same:1", "by-skep"];
      const skep = [process.execPath, join(process.cwd(), "cli/bin/skep.js")];
      const plan = await builder.skepOk("plan", "--", ...skep, ...update);
      await builder.skepOk(...update);
      // Only packing gives a new build its digest, and a plan packs nothing.
      expect(plan).toContain(`${pinned} → same:1\n`);
      expect(await imageOf("by-skep")).toMatch(/^same:1@sha256:/);
      expect(await imageOf("by-skep")).not.toBe(pinned);
      await builder.dockerOk("service", "rm", "by-docker", "by-skep", "by-api", "bare");
    },
  );

  test("the newest build wins on any manager, also while its own manager is away", async () => {
    const other = hosts.node(1);
    await build(builder, "twice:1", "old");
    await build(other, "twice:1", "new");
    const created = await builder.docker(
      "service",
      "create",
      "--name",
      "twice",
      ...QUIET,
      "twice:1",
    );
    expect(created.stderr).toMatch(/built on host-2 .* newer than .* built on host-1/);
    expect(await versions("twice", 1)).toEqual(["new"]);
    const pinned = await imageOf("twice");
    await other.stop();
    const update = ["service", "update", "--detach", "--image", "twice:1", "twice"];
    const updated = await eventually("a leader takes the update", BOUND_MS, async () => {
      const result = await builder.docker(...update);
      return result.code === 0 && result;
    });
    expect(updated.stderr).toContain("No answer from host-2");
    expect(await imageOf("twice")).toBe(pinned);
    await other.start();
    await allReady();
    await builder.engine("tag", "twice:1", "twice:1");
    await builder.dockerOk(...update);
    await runs("twice", "old");
    await builder.dockerOk("service", "rm", "twice");
  });

  test("Podman's builds and loaded images count too", LONG, async () => {
    const podman = hosts.node(2);
    await buildWithoutBuildKit(podman, "pod:1", "podman's");
    await create(builder, "pod", "pod:1");
    expect(await versions("pod", 1)).toEqual(["podman's"]);
    const archive = join(hosts.folder, "loaded.tar");
    await build(worker, "pod:1", "loaded");
    await worker.engine("save", "--output", archive, "pod:1");
    await hosts.node(1).engine("load", "--input", archive);
    await hosts.node(1).dockerOk("service", "update", "--detach", "--image", "pod:1", "pod");
    await runs("pod", "loaded");
    await builder.dockerOk("service", "rm", "pod");
  });

  describe.each([
    ["classic", 0],
    ["containerd", 1],
  ])("beside a registry, on the %s store", (stack, index) => {
    const manager = (): Host => hosts.node(index);
    const name = (): string => `${registry.address}/${stack}:1`;
    const service = `${stack}_app`;
    const ifSecond = longIf(stack === "containerd");
    const pushFrom = async (host: Host, version: string): Promise<void> => {
      await build(host, name(), version);
      await host.engine("push", "--quiet", name());
    };
    const writeStack = (more: object = {}): string => {
      const file = join(manager().folder, "stack.json");
      const deploy = { placement: { constraints: [`node.hostname==${manager().name}`] } };
      const app = { image: name(), stop_signal: "SIGKILL", deploy, ...more };
      writeFileSync(file, JSON.stringify({ services: { app } }));
      return file;
    };
    /** @returns the warnings */
    const deploy = async (...flags: readonly string[]): Promise<string> => {
      const args = ["stack", "deploy", "--detach=true", ...flags, "-c", writeStack(), stack];
      const { code, stderr } = await manager().docker(...args);
      expect(code, stderr).toBe(0);
      return stderr;
    };
    const WITH_LOGIN = "--with-registry-auth";
    // The history of a stack keeps its images until the whole stack is removed.
    afterAll(() => builder.skepOk("stack", "rm", stack));

    test("a push ends the rank of a build, so the registry's newer image runs", async () => {
      await pushFrom(manager(), "v1");
      await pushFrom(worker, "v2");
      expect(await deploy(WITH_LOGIN)).toBe("");
      await runs(service, "v2");
    });

    test(
      "a deploy without the login gets the newest image, not the manager's old tag",
      ifSecond,
      async () => {
        await pushFrom(worker, "v3");
        expect(await deploy()).toContain("with the credentials that the service has");
        await runs(service, "v3");
      },
    );

    test("a refused login and a deleted tag leave the service its image", ifSecond, async () => {
      const pinned = await imageOf(service);
      registry.revokePassword();
      expect(await deploy(WITH_LOGIN)).toMatch(/keeps the image that it has.*unauthorized/);
      await expect(manager().api(`/distribution/${name()}/json`)).rejects.toThrow("credentials");
      registry.restorePassword();
      registry.removeTag(stack, "1");
      expect(await deploy(WITH_LOGIN)).toMatch(/keeps the image that it has.*manifest unknown/);
      expect(await imageOf(service)).toBe(pinned);
      await worker.engine("push", "--quiet", name());
    });

    test(
      "a build runs instead of the registry's older image, also when it is built again",
      ifSecond,
      async () => {
        // Such an image was created long before it got its tag, as one from the cache is.
        const epoch = ["--provenance=false", "--build-arg", "SOURCE_DATE_EPOCH=1000000000"];
        await build(manager(), name(), "v4", ...epoch);
        expect(await deploy(WITH_LOGIN)).toContain("The registry has another one");
        await runs(service, "v4");
        const pinned = await imageOf(service);
        await build(manager(), name(), "v4", ...epoch);
        await deploy(WITH_LOGIN);
        expect(await imageOf(service)).toBe(pinned);
      },
    );

    test("what happened while skepd was down counts", LONG, async () => {
      await manager().stop();
      await pushFrom(manager(), "v5");
      await pushFrom(worker, "v6");
      await manager().start();
      await allReady();
      expect(await deploy(WITH_LOGIN)).toBe("");
      await runs(service, "v6");
    });

    // The rest concerns the store whose digests do not tell what was pushed.
    if (stack === "classic") return;

    test("skep stack deploy runs what Compose has built, and again from the cache", async () => {
      const context = await contextOf(manager(), "composed");
      const file = writeStack({ build: { context, args: { SOURCE_DATE_EPOCH: "1000000000" } } });
      await manager().skepOk("stack", "deploy", "-c", file, stack);
      await runs(service, "composed");
      const pinned = await imageOf(service);
      await manager().skepOk("stack", "deploy", "-c", file, stack);
      expect(await imageOf(service)).toBe(pinned);
    });

    test("a push by BuildKit is found out, although it has no event", LONG, async () => {
      await build(manager(), name(), "v7", "--push");
      await pushFrom(worker, "v8");
      await deploy(WITH_LOGIN);
      await runs(service, "v8");
    });

    test("without records and events, a refusal still pins no old tag", LONG, async () => {
      await manager().stop();
      rmSync(join(manager().plan.dataRoot, "image-origins.json"));
      await manager().stopEngine();
      await manager().startEngine();
      await manager().start();
      await allReady();
      await expect(manager().api(`/distribution/${name()}/json`)).rejects.toThrow("credentials");
      const pinned = await imageOf(service);
      await deploy(WITH_LOGIN);
      expect(await imageOf(service)).toBe(pinned);
    });
  });

  test("a node that the registry refuses fetches the image from a holder", async () => {
    const image = `${registry.address}/held:1`;
    await build(worker, image, "held");
    await worker.engine("push", "--quiet", image);
    const [from, to] = [worker, hosts.node(1)].map(({ name }) => `node.hostname==${name}`);
    const flags = ["--name", "held", "--with-registry-auth", "--constraint", from, ...QUIET];
    await builder.dockerOk("service", "create", ...flags, image);
    await runs("held", "held");
    registry.revokePassword();
    await builder.dockerOk(
      "service",
      "update",
      "-d",
      "--constraint-rm",
      from,
      "--constraint-add",
      to,
      "held",
    );
    await eventually("it runs on the other node", BOUND_MS, async () =>
      (await hosts.node(1).engine("ps")).includes("skep.invalid/held"),
    );
    registry.restorePassword();
    await builder.dockerOk("service", "rm", "held");
  });

  test("an image that no service uses leaves the nodes, unless a user has named it", async () => {
    await build(builder, "brief:1", "brief");
    const global = ["--name", "brief", "--mode", "global", ...QUIET, "brief:1"];
    await builder.dockerOk("service", "create", ...global);
    expect(await versions("brief", 4)).toEqual(Array(4).fill("brief"));
    const idOn = async (host: Host): Promise<string> => {
      const task = await host.engine("ps", "-q", "--filter", "name=brief");
      return host.engine("inspect", "--format", "{{.Image}}", task);
    };
    const ids = await Promise.all(hosts.nodes.map(idOn));
    await hosts.node(1).engine("tag", ids[1], "mine:1");
    await builder.dockerOk("service", "rm", "brief");
    const holders = async (): Promise<readonly string[]> => {
      const lists = hosts.nodes.map((host) => host.engine("images", "-aq", "--no-trunc"));
      const has = (await Promise.all(lists)).map((list, index) => list.includes(ids[index]));
      return hosts.nodes.filter((_, index) => has[index]).map(({ name }) => name);
    };
    await eventually("two nodes lose it", BOUND_MS, async () => (await holders()).length <= 2);
    expect(await holders()).toEqual([builder.name, hosts.node(1).name]);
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
