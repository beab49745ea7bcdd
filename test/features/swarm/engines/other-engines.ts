/** Engines of other versions and settings than the site's. Each test starts hosts of its own. */
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { withFileMounts } from "../../../../agent/runtime/docker/file-mounts.ts";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../../../lib/engine.ts";
import { lacksConda } from "../../../lib/hosts/conda.ts";
import type { EngineName } from "../../../lib/hosts/engines.ts";
import { type Host, type Hosts, startHosts } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, ORCHESTRATOR, WAIT_MS } from "../site.ts";
import { cli29 } from "./api.ts";

const BOUND_MS = 300_000;
const ENGINES = ["docker-20", "docker-28-containerd", "podman"] as const;
const CREATE = ["service", "create", "--detach", "--quiet", "--no-resolve-image"];

/** @param files written to the host before its engine starts again */
async function swarmOf(engine: EngineName, files: Record<string, string> = {}): Promise<Hosts> {
  const hosts = await startHosts({ count: 1, engine, orchestrator: ORCHESTRATOR });
  onTestFinished(() => hosts.stop());
  const host = hosts.first;
  chmodSync(hosts.folder, 0o711); // the root of a user namespace must reach the engine's data
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(host.file(path)), { recursive: true });
    writeFileSync(host.file(path), text, { mode: 0o755 });
  }
  if (Object.keys(files).length > 0) {
    await host.stopEngine();
    await host.startEngine();
  }
  hosts.image();
  await hosts.init();
  return hosts;
}

async function runningTask(host: Host, service: string): Promise<string> {
  const states = await eventually(`${service} has started`, WAIT_MS, async () => {
    const format = ["--no-trunc", "--format", "{{.CurrentState}} {{.Error}}"];
    const all = await host.dockerOk("service", "ps", ...format, service);
    return /^(?:Running|Rejected|Failed)/m.test(all) && all;
  });
  expect(states).toMatch(/^Running/);
  return host.engine("ps", "--quiet", "--filter", `label=com.docker.swarm.service.name=${service}`);
}

/** Returns the body, and then the status in a line of its own. */
function curl(host: Host, address: string, path: string, ...flags: string[]): Promise<string> {
  const socket = ["--unix-socket", address.replace("unix://", "")];
  return host.runOk("curl", "-sS", "-w", "\n%{http_code}", ...socket, ...flags, `http://d${path}`);
}

/** Their output does not change from one call to the next. */
const READS: readonly (readonly string[])[] = [
  ["system", "df"],
  ["system", "df", "-v", "--format", "{{range .Images}}{{.ID}} {{.Size}} {{.Containers}}\n{{end}}"],
  ["system", "df", "-v", "--format", "{{range .Volumes}}{{.Name}} {{.Size}} {{.Links}}\n{{end}}"],
  ["images", "--format", "{{.ID}} {{.Repository}} {{.Size}}"],
  ["images"],
  ["images", "--tree"],
  ["image", "inspect", "-f", "{{.Id}} {{.Config.Cmd}}", WEB_IMAGE],
  ["history", "--quiet", WEB_IMAGE],
  ["ps", "-a", "--format", "{{.Names}} {{.State}} {{.Ports}} {{.Networks}}"],
  ["inspect", "-f", "{{.NetworkSettings.IPAddress}} {{.State.Status}} {{.Mounts}}", "web"],
  ["stats", "--no-stream", "--format", "{{.Name}} {{.PIDs}}", "web"],
  ["port", "web"],
  ["logs", "ended"],
  ["exec", "web", "cat", "/www/index.html"],
  ["run", "--rm", BUSYBOX_IMAGE, "echo", "ran"],
  ["update", "--cpu-shares", "512", "web"],
  ["volume", "ls"],
  ["volume", "inspect", "data"],
  ["network", "inspect", "-f", "{{.Name}} {{.IPAM.Config}}", "own"],
  ["info", "-f", "{{.Driver}} {{.NCPU}}"],
];

async function comparesCli29(engine: EngineName): Promise<void> {
  const host = (await swarmOf(engine)).first;
  const since = String(Math.floor(Date.now() / 1000));
  await host.engine("network", "create", "own");
  await host.engine("run", "-d", "--name", "web", "-p", "8080", "-v", "data:/data", WEB_IMAGE);
  await host.engine("run", "--name", "ended", BUSYBOX_IMAGE, "sh", "-c", "echo bye | tee /tmp/a");
  const archive = join(host.folder, "image.tar");
  const commands = [
    ...READS,
    ["save", "-o", archive, BUSYBOX_IMAGE],
    ["load", "--quiet", "-i", archive],
  ];
  for (const command of commands) {
    const direct = await cli29(host, host.engineAddress, command);
    // The CLI refuses some commands for an old engine.
    if (direct.code !== 0) continue;
    const { code, stdout, stderr } = await cli29(host, host.host, command);
    const lines = (text: string): readonly string[] => text.split("\n").sort();
    expect
      .soft([code, ...lines(stdout)], `${command.join(" ")}: ${stderr}`)
      .toEqual([0, ...lines(direct.stdout)]);
  }
  for (const action of ["connect", "disconnect"]) {
    const changed = await cli29(host, host.host, ["network", action, "own", "web"]);
    expect(changed).toMatchObject({ code: 0 });
  }

  const ask = (path: string, ...flags: string[]): Promise<string> =>
    curl(host, host.host, path, ...flags);
  // Podman may drop events when `until` has passed.
  const soon = (): string => String(Math.ceil(Date.now() / 1000) + 3);
  const events = async (address: string): Promise<string> => {
    const flags = ["--since", since, "--until", soon(), "--filter", "container=ended"];
    return (await cli29(host, address, ["events", ...flags, "--format", "{{json .}}"])).stdout;
  };
  expect(await events(host.host)).toBe(await events(host.engineAddress));
  const past = (): string => `events?since=${since}&until=${soon()}`;
  expect(await ask(`/v1.51/${past()}`)).toContain('"status":"create"');
  const sequence = await ask(`/v1.52/${past()}`, "-H", "Accept: application/json-seq");
  expect(sequence.startsWith('\x1e{"Type":')).toBe(true);
  expect(sequence).not.toContain('"status":');
  expect(await ask("/v1.52/containers/web/stats?stream=0")).toContain('"os_type":"linux"');
  expect(await ask("/v1.52/networks/own")).toContain('"IPsInUse":3,');
  expect(await ask("/v1.51/networks/own")).not.toContain("IPsInUse");
  expect(await ask("/v1.54/images/json?identity=1")).toContain("identity requires API version");
  expect(await ask("/v1.55/images/x/attestations")).toContain("attestations requires API version");

  await host.dockerOk("network", "create", "-d", "overlay", "front");
  await host.dockerOk(...CREATE, "--name", "task", "--network", "front", WEB_IMAGE);
  await runningTask(host, "task");
  await host.engine("network", "create", "--label", "keep", "kept");
  await host.engine("network", "create", "used");
  await host.engine("network", "connect", "used", "web");
  const before = (await host.engine("network", "ls", "--format", "{{.Name}}")).split("\n");
  const prune = ["system", "prune", "--force", "--filter", "label!=keep"];
  const pruned = await host.docker(...prune);
  const after = (await host.engine("network", "ls", "--format", "{{.Name}}")).split("\n");
  expect(before.filter((name) => !after.includes(name))).toEqual(["own"]);
  expect(await host.dockerOk("ps", "-q", "--filter", "network=front")).toMatch(/^\w+$/);

  // Podman refuses the last step, for the build cache. No network has this label.
  const direct = await host.run(
    "docker",
    "-H",
    host.engineAddress,
    ...prune,
    "--filter",
    "label=x",
  );
  expect(pruned).toMatchObject({ code: direct.code, stderr: direct.stderr });

  await acceptsLabelledFiles(host);
}

/** Without SELinux in the kernel, the engine takes the request and labels nothing. */
async function acceptsLabelledFiles(host: Host): Promise<void> {
  const targets = ["/run/secrets/a", "/etc/a,b c", "/etc/a:b"];
  const files = targets.map((target, index) => {
    const hostPath = join(host.folder, `file-${index}`);
    writeFileSync(hostPath, String(index));
    return { hostPath, target };
  });
  const script = 'cat "$@"; for file; do echo 2>/dev/null >> "$file" && echo writable; done; true';
  const body = {
    Image: BUSYBOX_IMAGE,
    Cmd: ["sh", "-c", script, "sh", ...targets],
    HostConfig: { ...withFileMounts([], files, true), ReadonlyRootfs: true },
  };
  const post = ["-H", "Content-Type: application/json", "-d", JSON.stringify(body)];
  const path = "/containers/create?name=labelled";
  expect(await curl(host, host.engineAddress, path, ...post)).toMatch(/\n201$/);
  expect(await host.engine("start", "--attach", "labelled")).toBe("012");
}

const SHIFTED = /^0 +[1-9]\d+ /;
const USERS = {
  "/etc/passwd": "root:x:0:0::/root:/bin/sh\ncontainers:x:900:900::/:/bin/false\n",
  "/etc/group": "root:x:0:\ncontainers:x:900:\n",
  "/etc/subuid": "containers:200000:655360\nroot:1000000:655360\n",
  "/etc/subgid": "containers:100000:655360\nroot:1000000:655360\n",
};
const REMAPPED = { ...USERS, "/etc/docker/daemon.json": '{"userns-remap": "containers"}' };
const AUTO = {
  ...USERS,
  "/etc/containers/containers.conf": '[containers]\nuserns = "auto:size=4096"\n',
};

async function runsInUserNamespace(engine: EngineName): Promise<void> {
  const hosts = await swarmOf(engine, engine === "podman" ? AUTO : REMAPPED);
  const host = hosts.first;
  expect(await host.engine("run", "--rm", BUSYBOX_IMAGE, "cat", "/proc/self/uid_map")).toMatch(
    SHIFTED,
  );
  const file = join(hosts.folder, "data");
  writeFileSync(file, "data\n");
  for (const kind of ["secret", "config"]) await host.dockerOk(kind, "create", "own", file);
  await host.dockerOk("network", "create", "-d", "overlay", "front");
  const flags = [
    ...["--secret", "src=own,target=user,uid=1000,gid=2000,mode=0400"],
    ...["--config", "src=own,target=/root-only,mode=0400"],
    ...["--mount", "type=volume,src=files,dst=/files", "--network", "front"],
    ...["--publish", "mode=host,published=8001,target=8080"],
    ...(ON_SWARM ? [] : ["--publish", "8000:8080"]),
  ];
  await host.dockerOk(...CREATE, "--name", "web", ...flags, WEB_IMAGE);
  const container = await runningTask(host, "web");
  const exec = (user: string, script: string): Promise<string> =>
    host.engine("exec", "--user", user, container, "sh", "-c", script);
  expect(await exec("0", "cat /proc/self/uid_map")).toMatch(SHIFTED);
  expect(await exec("0", "stat -c '%u %g %a' /run/secrets/user /root-only")).toBe(
    "1000 2000 400\n0 0 400",
  );
  expect(await exec("1000", "cat /run/secrets/user")).toBe("data");
  expect(await exec("0", "cp /root-only /files && cat /files/root-only")).toBe("data");
  for (const name of ON_SWARM ? ["tasks.web"] : ["tasks.web", "web"]) {
    const ask = (): Promise<string> => exec("0", `wget -T 5 -qO- http://${name}:8080`);
    expect(await eventually(`${name} answers`, WAIT_MS, ask)).toBe("skep");
  }
  for (const port of ON_SWARM ? [8001] : [8000, 8001]) {
    const ask = (): Promise<string> => hosts.client.curl(`http://${host.address}:${port}`);
    expect(await eventually(`port ${port} answers`, WAIT_MS, ask)).toBe("skep");
  }
}

/** Docker 29.0 to 29.2 have this minimum by default. */
async function tellsMinimum(): Promise<void> {
  const dockerd = '#!/bin/sh\nDOCKER_MIN_API_VERSION=1.44 exec /usr/sbin/dockerd "$@"\n';
  const host = (await swarmOf("docker-28", { "/usr/local/sbin/dockerd": dockerd })).first;
  const ask = (path: string): Promise<string> => curl(host, host.host, path);
  for (const path of ["/version", "/v1.24/version"]) {
    expect(await ask(path)).toContain('"MinAPIVersion":"1.44"');
  }
  expect(await ask("/v1.24/info")).toMatch(/"Images":2,.*"LocalNodeState":"active".*\n200$/s);
  expect(await ask("/v1.24/services")).toMatch(/\n200$/);
  for (const route of ["containers/json", "networks", "events"]) {
    expect(await ask(`/v1.24/${route}`)).toMatch(/Minimum supported API version is 1.44.*\n400$/s);
  }
}

export function otherEngines(): void {
  const onSkep = test.skipIf(ON_SWARM || lacksConda("docker-cli"));
  const options = { ...LONG, timeout: BOUND_MS };
  onSkep.each(ENGINES)("the CLI 29 sees through skepd what %s shows it", options, comparesCli29);
  onSkep("/version tells an engine's higher minimum", options, tellsMinimum);
  const remapping: readonly EngineName[] = ["docker-20", "docker-28", "podman"];
  test.each(remapping.filter((engine) => !ON_SWARM || engine !== "podman"))(
    "a task in a user namespace of %s has its files, names and ports",
    options,
    runsInUserNamespace,
  );
}
