/** The expected values are what the docker CLI 28 sends for the same arguments. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Command } from "commander";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { registerService } from "../commands/service.ts";
import { getAt } from "./document-path.ts";
import { parseEnvFile } from "./environment.ts";

const file = (Name, more = {}) => ({ Name, UID: "0", GID: "0", Mode: 0o444, ...more });
const port = (PublishedPort, TargetPort, Protocol = "tcp", PublishMode = "ingress") => ({
  Protocol,
  PublishMode,
  PublishedPort,
  TargetPort,
});

const STORED = {
  Name: "web",
  Labels: { "skep.rebalance": "auto" },
  TaskTemplate: {
    ContainerSpec: {
      Image: "web:1",
      Init: true,
      Hosts: ["10.0.0.1 a b", "10.0.0.2 c"],
      CapabilityAdd: ["CAP_NET_ADMIN"],
      CapabilityDrop: ["CAP_CHOWN"],
      Healthcheck: { Test: ["NONE"] },
      Secrets: [{ File: file("pw"), SecretID: "old", SecretName: "pw" }],
    },
    Placement: { Preferences: [{ Spread: { SpreadDescriptor: "node.labels.zone" } }] },
    LogDriver: { Name: "json-file", Options: { "max-size": "1m" } },
    Networks: [{ Target: "id-front" }, { Target: "id-back" }],
  },
  EndpointSpec: { Ports: [port(53, 53), port(53, 53, "udp"), port(81, 80, "tcp", "host")] },
};

function answer(path: string): unknown {
  const [, kind, name] = path.split("/");
  if (kind === "services") return { ID: "s", Version: { Index: 1 }, Spec: STORED };
  if (kind === "networks") return { Id: `id-${name}` };
  return ["pw2", "pw"].map((Name) => ({ ID: `id-${Name}`, Spec: { Name } }));
}

/** Runs `skep service ARGS`, and returns the spec that it sends and what it prints. */
async function run(args: readonly string[], Warnings: readonly string[] = []) {
  const result = { spec: undefined, stdout: "", stderr: "" };
  const call = async (path, { body, headers } = {}) => {
    if (body === undefined) return answer(path);
    result.spec = JSON.parse(JSON.stringify(body));
    result.login = headers["X-Registry-Auth"];
    return { ID: "s", Warnings };
  };
  const program = new Command().enablePositionalOptions().exitOverride();
  registerService(program, {
    api: () => ({ call }),
    now: () => 0,
    write: (text) => (result.stdout += text),
    note: (text) => (result.stderr += text),
  });
  await program.parseAsync(["service", ...args], { from: "user" });
  return result;
}

const create = (...flags) => run(["create", "-d", ...flags, "web:1"]);
const update = (...flags) => run(["update", "-d", ...flags, "web"]);

const C = "TaskTemplate.ContainerSpec.";
const LIMITS = "TaskTemplate.Resources.Limits";
const PORTS = "EndpointSpec.Ports";
const VOLUME = { Type: "volume", Source: "v", Target: "/d" };

afterEach(() => vi.unstubAllEnvs());

describe("create", () => {
  test.each([
    [["--limit-memory", "512 MB"], LIMITS, { MemoryBytes: 2 ** 29 }],
    [["--limit-memory", "0.7GiB"], LIMITS, { MemoryBytes: 751_619_276 }],
    [["--limit-cpu", ".5"], LIMITS, { NanoCPUs: 5e8 }],
    [["--limit-cpu", "0.07"], LIMITS, { NanoCPUs: 7e7 }],
    [["--stop-grace-period", ".5s"], `${C}StopGracePeriod`, 5e8],
    [["--update-delay", "5s"], "UpdateConfig", { Parallelism: 1, Delay: 5e9 }],
    [["--entrypoint", "sh -c 'echo a b'"], `${C}Command`, ["sh", "-c", "echo a b"]],
    [["--entrypoint", `"a \\"b\\"" c\\ d '' e#f #g`], `${C}Command`, ['a "b"', "c d", "", "e#f"]],
    [["-e", "A=1", "-e=A=2", "-e", "toString"], `${C}Env`, ["A=2", "toString"]],
    [["-e", "--init=false"], `${C}Env`, ["--init=false"]],
    [["--read-only=true"], `${C}ReadOnly`, true],
    [["--no-healthcheck=false"], `${C}Healthcheck`, undefined],
    [["-p", "8080:80/UDP"], PORTS, [port(8080, 80, "udp")]],
    [["-p", "8000-8001:80-81"], PORTS, [port(8000, 80), port(8001, 81)]],
    [["-p", "8000-8001:80"], PORTS, [port(8000, 80), port(8001, 80)]],
    [["-p", "Published=1,Target=2,Mode=Host"], PORTS, [port(1, 2, "tcp", "host")]],
    [["--mount", "src=v,dst=/d,readonly=False"], `${C}Mounts`, [{ ...VOLUME, ReadOnly: false }]],
    [
      ["--mount", "Type=Volume,Source=v,Target=/d,ro"],
      `${C}Mounts`,
      [{ ...VOLUME, ReadOnly: true }],
    ],
    [
      ["--mount", 'src=v,dst=/d,volume-opt=type=nfs,"volume-opt=o=addr=nas,rw"'],
      `${C}Mounts.0.VolumeOptions.DriverConfig.Options`,
      { type: "nfs", o: "addr=nas,rw" },
    ],
    [
      ["--mount", "type=bind,src=./x,dst=/d,bind-recursive=disabled"],
      `${C}Mounts`,
      [{ Type: "bind", Source: resolve("x"), Target: "/d", BindOptions: { NonRecursive: true } }],
    ],
    [["--cap-add", "net_admin"], `${C}CapabilityAdd`, ["CAP_NET_ADMIN"]],
    [["--cap-drop", "all", "--cap-drop", "chown"], `${C}CapabilityDrop`, ["ALL"]],
    [["--host", "db=10.0.0.9", "--host", "v6:[::1]"], `${C}Hosts`, ["10.0.0.9 db", "::1 v6"]],
    [
      ["--network", "name=n,alias=a,alias=b,driver-opt=x=y"],
      "TaskTemplate.Networks",
      [{ Target: "n", Aliases: ["a", "b"], DriverOpts: { x: "y" } }],
    ],
    [
      ["--secret", "pw"],
      `${C}Secrets`,
      [{ File: file("pw"), SecretID: "id-pw", SecretName: "pw" }],
    ],
    [
      ["--config", "src=pw,target=/etc/a,uid=7,mode=0400"],
      `${C}Configs`,
      [{ File: file("/etc/a", { UID: "7", Mode: 0o400 }), ConfigID: "id-pw", ConfigName: "pw" }],
    ],
  ])("%j", async (flags, path, expected) => {
    expect(getAt((await create(...flags)).spec, path)).toEqual(expected);
  });

  test.each([
    [["--limit-cpu", "0,5"], "expected a number of cores"],
    [["--limit-cpu", "0.0000000001"], "expected a number of cores"],
    [["--update-delay", "1m 30s"], "write 1m30s"],
    [["--entrypoint", "sh 'a"], "expected a closing quote"],
    [["-p", "127.0.0.300:8081:80"], "[address:][published:]target"],
    [["--mount", "type=volume, src=v, dst=/d"], "a key without spaces"],
    [["--mount", "src=v,dst=/d,ro=maybe"], "expected true or false"],
    [["--mount", "src,dst=/d"], "expected src=VALUE"],
    [["--mount", 'src=v,dst="/d"'], "quotes only around a whole field"],
    [["--mount", "type=bind,src=/a,dst=/d,volume-subpath=b"], "expected type=volume"],
    [["--secret", "p"], "secret not found: p"],
    [["--env-file", "/nonexistent"], "--env-file: cannot read /nonexistent: no such file"],
    [["--no-healthcheck", "--health-cmd", "true"], "conflicts with --health-cmd"],
  ])("refuses %j", async (flags, message) => {
    await expect(create(...flags)).rejects.toThrow(message);
  });

  test("leaves the container's arguments alone", async () => {
    const { spec } = await run(["create", "-d", "web:1", "--init=false", "-e=1"]);
    expect(spec.TaskTemplate.ContainerSpec).toEqual({
      Image: "web:1",
      Args: ["--init=false", "-e=1"],
    });
  });

  test("takes variables from files and from the shell, and --env wins", async () => {
    vi.stubEnv("FROM_SHELL", "hello");
    const folder = mkdtempSync(join(tmpdir(), "skep-flags-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, "env"), "A=1\nB=2\n");
    const { spec } = await create(
      "-e",
      "A=3",
      "--env-file",
      join(folder, "env"),
      "-e",
      "FROM_SHELL",
    );
    expect(getAt(spec, `${C}Env`)).toEqual(["A=3", "B=2", "FROM_SHELL=hello"]);
  });

  test("sends docker's login, or the one that follows --with-registry-auth", async () => {
    const auths = { "registry.example": { auth: btoa("me:pw") } };
    vi.stubEnv("DOCKER_AUTH_CONFIG", JSON.stringify({ auths }));
    const stored = await run(["create", "-d", "--with-registry-auth", "registry.example/web:1"]);
    expect(JSON.parse(atob(stored.login))).toMatchObject({ username: "me", password: "pw" });
    const given = btoa('{"username":"you"}');
    expect((await create("--with-registry-auth", given)).login).toBe(given);
    expect((await create("--with-registry-auth=false")).login).toBeUndefined();
  });

  test("warns of a mode that looks octal and is not", async () => {
    expect((await create("--secret", "src=pw,mode=400")).stderr).toContain("means 0620");
  });

  test("prints the next runs on standard error, and not as a warning", async () => {
    const { stdout, stderr } = await run(["create", "-dq", "web:1"], ["odd", "next runs: soon"]);
    expect({ stdout, stderr }).toEqual({
      stdout: "s\n",
      stderr: "warning: odd\nnext runs: soon\n",
    });
  });
});

describe("update", () => {
  const [tcp, udp, host] = STORED.EndpointSpec.Ports;
  test.each([
    [["--init=false"], `${C}Init`, false],
    [["--args", 'a "b c"'], `${C}Args`, ["a", "b c"]],
    [["--publish-add", "8053:53"], PORTS, [tcp, udp, host, port(8053, 53)]],
    [["--publish-rm", "53"], PORTS, [udp, host]],
    [["--publish-rm", "53/udp"], PORTS, [tcp, host]],
    [["--host-rm", "a", "--host-rm", "c:10.0.0.2"], `${C}Hosts`, ["10.0.0.1 b"]],
    [["--network-rm", "front"], "TaskTemplate.Networks", [{ Target: "id-back" }]],
    [["--placement-pref-rm", "spread=node.labels.zone"], "TaskTemplate.Placement.Preferences", []],
    [["--cap-add", "chown"], `${C}CapabilityDrop`, undefined],
    [["--cap-add", "chown"], `${C}CapabilityAdd`, ["CAP_NET_ADMIN"]],
    [["--cap-add", "RESET"], `${C}CapabilityAdd`, undefined],
    [["--health-interval", "5s"], `${C}Healthcheck`, { Test: [], Interval: 5e9 }],
    [["--log-driver", "local"], "TaskTemplate.LogDriver", { Name: "local", Options: {} }],
    [["--rollback-delay", "5s"], "RollbackConfig", { Parallelism: 1, Delay: 5e9 }],
    [["--secret-rm", "pw"], `${C}Secrets`, []],
    [
      ["--secret-rm", "pw", "--secret-add", "src=pw2,target=pw"],
      `${C}Secrets`,
      [{ File: file("pw"), SecretID: "id-pw2", SecretName: "pw2" }],
    ],
  ])("%j", async (flags, path, expected) => {
    expect(getAt((await update(...flags)).spec, path)).toEqual(expected);
  });

  test.each([
    [["--publish-rm", "80"], PORTS, [tcp, udp]],
    [["--publish-add", "53:54"], PORTS, [udp, host, port(53, 54)]],
    [["--host-rm", "10.0.0.2 c"], `${C}Hosts`, ["10.0.0.1 a b"]],
    [["--cap-add-rm", "net_admin"], `${C}CapabilityAdd`, []],
    [["--label-rm", "Skep.Rebalance"], "Labels", {}],
  ])("also applies %j, which docker ignores or refuses", async (flags, path, expected) => {
    expect(getAt((await update(...flags)).spec, path)).toEqual(expected);
  });

  test("refuses changes beside --rollback", async () => {
    await expect(update("--rollback", "--env-add", "A=1")).rejects.toThrow("with --env-add");
    expect((await update("--rollback", "--quiet", "--timeout", "1m")).spec).toEqual(STORED);
  });
});

describe("a file of variables", () => {
  const text = '\ufeffA=é\r\n# note\r\n\r\n  B="x y" # z\r\nSET\r\nUNSET\r\nC=\r\n';

  test.each(["utf8", "utf16le"])("in %s keeps each value literally", (encoding) => {
    expect(parseEnvFile(Buffer.from(text, encoding), "env", { SET: "1" })).toEqual([
      ...["A=é", 'B="x y" # z', "SET=1", "C="],
    ]);
  });

  test.each([
    ["A=1\nexport B=secret", /^--env-file: env, line 2: expected NAME=VALUE(?!.*secret)/],
    ["A = 1", /line 1/],
    ["# \xe9\nA=\xe9", /line 2: expected text in UTF-8/],
    ["A\0=\x001\0", /line 1: expected text in UTF-8/],
  ])("refuses %j", (content, message) => {
    expect(() => parseEnvFile(Buffer.from(content, "latin1"), "env", {})).toThrow(message);
  });
});
