/** A limited login builds on its own machine, and its images count in its own stack only. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { formSwarm, runCommand, SKEP } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const PROJECT = "/home/jane/shop";
const FILES = {
  Dockerfile: `FROM ${BUSYBOX_IMAGE}\nCOPY version /version\nCMD ["sleep", "100000"]\n`,
  version: "one",
  "html/page": "copied",
  "compose.yaml": `services:
  web:
    build: .
    stop_signal: SIGKILL
    volumes: ["./html:/html:ro", "data:/data"]
volumes:
  data:
`,
};

describe.skipIf(unavailable(...HOSTS_NEED))("a limited login's images", LONG, () => {
  let hosts: Hosts;
  let manager: Host;
  /** The containerd store, Docker 20.10 and Podman. They are no nodes. */
  let laptop: Host;
  let oldLaptop: Host;
  let podman: Host;

  const write = (host, path, text) => {
    const file = host.file(join(PROJECT, path));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  };
  /** As with `docker context use`, docker's own choice is the cluster. */
  const runAs = (login, host, ...words) => {
    const env = [
      "env",
      "-C",
      PROJECT,
      "-u",
      "DOCKER_HOST",
      "-u",
      "SKEP_HOST",
      `DOCKER_CONTEXT=skep-${login}`,
    ];
    const [nsenter, ...args] = [
      ...host.enter,
      ...env,
      `DOCKER_CONFIG=${join(hosts.folder, "docker")}`,
      ...words,
    ];
    return runCommand(nsenter, args, { timeoutMs: 90_000 });
  };
  const skepAs = (login, host, ...args) => runAs(login, host, process.execPath, SKEP, ...args);
  const said = async (command, expected = 0) => {
    const { code, stdout, stderr } = await command;
    expect.soft(code, stdout + stderr).toBe(expected);
    return stdout + stderr;
  };
  const jane = (...args) => said(skepAs("jane", laptop, ...args));
  const specOf = async (name) => (await manager.api(`/services/${name}`)).Spec;
  const imageOf = async (name) => (await specOf(name)).TaskTemplate.ContainerSpec.Image;

  beforeAll(async () => {
    const engine = [
      "docker-28",
      "docker-28-containerd",
      "docker-28-containerd",
      "docker-20",
      "podman",
    ];
    hosts = await startHosts({ count: 5, managers: 2, engine });
    [manager, , laptop, oldLaptop, podman] = hosts.nodes;
    hosts.image();
    await formSwarm(hosts.nodes.slice(0, 2));
    for (const host of [manager, laptop, oldLaptop, podman]) {
      for (const [path, text] of Object.entries(FILES)) write(host, path, text);
    }
    await manager.skepOk("access", "listen");
    for (const [login, stack] of Object.entries({ jane: "shop", max: "blog" })) {
      const file = join(hosts.folder, login);
      const rights = ["--role", "deploy", "--stack", stack];
      await manager.skepOk(
        "access",
        "create",
        login,
        ...rights,
        "-o",
        file,
        "--address",
        manager.address,
      );
      expect(await skepAs(login, laptop, "login", file)).toMatchObject({ code: 0 });
    }
  }, 300_000);
  afterAll(() => hosts?.stop());

  test("skep up builds here, and uploads only what has changed", async () => {
    expect.soft(await jane("diff")).toContain("shop_web");
    expect.soft(await jane("up")).toContain("Uploading shop-web:latest, 2 of 2 layers");
    expect.soft(await jane("exec", "web", "cat", "/version", "/html/page")).toContain("onecopied");
    const before = await specOf("shop_web");
    expect.soft(await jane("up")).not.toContain("Uploading");
    expect.soft(await specOf("shop_web")).toEqual(before);
    await jane("diff", "--exit-code");
    write(laptop, "version", "two");
    expect.soft(await jane("up")).toContain("1 of 2 layers");
    expect.soft(await jane("run", "web", "cat", "/version")).toContain("two");
    for (const node of hosts.nodes.slice(0, 2)) {
      expect.soft(await node.skepOk("image", "ls")).toContain("upload to shop");
      expect
        .soft(await node.engine("images", "--format", "{{.Repository}}:{{.Tag}}"))
        .not.toMatch(/^shop-web:/m);
    }
  });

  test("the daily commands work without a refusal", async () => {
    const commands = [
      "status",
      "ps",
      "logs web",
      "stop",
      "start",
      "restart",
      "volume ls",
      "stack ls",
    ];
    for (const command of [...commands, "stack history shop", "service ls", "secret ls"]) {
      await jane(...command.split(" "));
    }
    const audit = await manager.skepOk("audit", "--json");
    expect.soft(audit).toContain("record-upload");
    expect.soft(audit).not.toMatch(/"Refusal"/);
    expect(await said(skepAs("jane", laptop, "volume", "import", "shop_x", "html"), 1)).toContain(
      "admin",
    );
  });

  test("the stock CLI deploys a pushed image, and no image of somebody else", async () => {
    const deploy = (image, node = "host-1") => {
      const web = { image, command: ["sleep", "100000"], stop_signal: "SIGKILL" };
      const services = {
        web: { ...web, deploy: { placement: { constraints: [`node.hostname==${node}`] } } },
      };
      write(laptop, "stack.yaml", JSON.stringify({ version: "3.8", services }));
      return runAs("max", laptop, "docker", "stack", "deploy", "-d", "-c", "stack.yaml", "blog");
    };
    const id = await manager.engine("inspect", "--format", "{{.Id}}", BUSYBOX_IMAGE);
    for (const image of ["shop-web", await imageOf("shop_web"), BUSYBOX_IMAGE, id]) {
      expect.soft(await said(deploy(image), 1)).toContain("TaskTemplate.ContainerSpec.Image");
    }
    const shop = await imageOf("shop_web");
    for (const [host, node] of [
      [oldLaptop, "host-2"],
      [podman, "host-1"],
    ]) {
      await host.engine("tag", BUSYBOX_IMAGE, "shop-web:latest");
      const pushed = await said(
        skepAs("max", host, "image", "push", "shop-web", "--stack", "blog"),
      );
      await said(deploy("shop-web", node));
      expect.soft(pushed).toContain(await imageOf("blog_web"));
      await eventually(`the task runs on ${node}`, 40_000, async () =>
        (await manager.dockerOk("service", "ps", "blog_web")).match(`${node} +Running +Running`),
      );
    }
    await jane("up", "--no-build");
    expect(await imageOf("shop_web")).toBe(shop);
  });

  test("an admin's deploy keeps the team's upload, and an admin's build replaces it", async () => {
    const admin = (...args) =>
      said(runAs("jane", manager, process.execPath, SKEP, "-H", manager.host, ...args));
    const before = await imageOf("shop_web");
    await manager.engine("tag", BUSYBOX_IMAGE, "shop-web:latest");
    const update = await manager.docker(
      "service",
      "update",
      "-d",
      "--image",
      "shop-web",
      "shop_web",
    );
    expect.soft(update.stderr).toContain("uploaded to the stack shop");
    expect.soft(await imageOf("shop_web")).toBe(before);
    write(manager, "version", "three");
    await admin("up");
    await jane("up", "--no-build");
    expect.soft(await jane("exec", "web", "cat", "/version")).toContain("three");
    expect(await jane("down", "--volumes", "--yes")).toContain("Deleted volume shop_data");
  });
});
