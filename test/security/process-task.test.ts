/** Malicious tasks of the process runtime try to escape. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createConnection } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { lacksRoot, unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const DONE = "the script has ended";
const BOUND_MS = 15_000;
const SECRET = "a-password-of-another-service";

describe.skipIf(unavailable("docker") || lacksRoot())("a process task", () => {
  let cluster: TestCluster;
  let node: TestNode;
  let victimPid: number;
  let attacks = 0;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 1, workers: 0 });
    node = cluster.first;
    await secretOf("password", SECRET);
    const flags = ["--secret", "password", "--env", `TOKEN=${SECRET}`];
    const victim = `echo ${SECRET}; echo ${SECRET} > /tmp/note; exec sleep 100000`;
    await create("victim", flags, victim);
    victimPid = await eventually("the victim runs", BOUND_MS, async () => {
      const [task] = await tasksOf("victim");
      return task?.Status.State === "running" && task.Status.ContainerStatus?.PID;
    });
  });
  afterAll(() => cluster?.stop());

  interface SeenTask {
    readonly Status: {
      readonly State: string;
      readonly Err?: string;
      readonly ContainerStatus?: { readonly PID: number };
    };
  }
  const tasksOf = (service: string): Promise<readonly SeenTask[]> =>
    node.api("/tasks", { query: { filters: JSON.stringify({ service: [service] }) } });

  async function secretOf(name: string, text: string): Promise<void> {
    const file = join(cluster.folder, `${name}.txt`);
    writeFileSync(file, text);
    await node.dockerOk("secret", "create", name, file);
  }

  async function create(name: string, flags: readonly string[], script: string): Promise<void> {
    const once = ["--restart-condition", "none", "--name", name];
    const command = ["host", "sh", "-c", script];
    await node.dockerOk("service", "create", "-d", ...once, ...flags, ...command);
  }

  /** Returns the script's output lines. */
  async function attack(script: string, ...flags: readonly string[]): Promise<readonly string[]> {
    const name = `attack-${++attacks}`;
    await create(name, flags, `{ ${script}\n} 2>&1; echo ${DONE}`);
    return eventually(`${name} has run`, BOUND_MS, async () => {
      const [task] = await tasksOf(name);
      if (task?.Status.Err) throw new Error(task.Status.Err);
      const lines = (await node.dockerOk("service", "logs", "--raw", name)).split("\n");
      return lines.at(-1) === DONE && lines.slice(0, -1);
    });
  }

  async function refusalOf(flags: readonly string[], script = "true"): Promise<string> {
    const name = `refused-${++attacks}`;
    await create(name, flags, script);
    return eventually(`${name} is refused`, BOUND_MS, async () => {
      const format = ["--no-trunc", "--format", "{{.CurrentState}}: {{.Error}}"];
      const line = await node.dockerOk("service", "ps", name, ...format);
      return /^(Rejected|Failed)/.test(line) && line;
    });
  }

  const entries = () =>
    readdirSync(cluster.folder, { recursive: true, withFileTypes: true }).map((entry) => ({
      path: join(entry.parentPath, entry.name),
      isFile: entry.isFile(),
      isSocket: entry.isSocket(),
    }));

  test("cannot read its node's files: keys, logs, other tasks' secrets", async () => {
    const files = entries().filter(({ isFile }) => isFile);
    const keys = files.filter(({ path }) => readFileSync(path, "latin1").includes("PRIVATE KEY"));
    const secrets = files.filter(({ path }) => readFileSync(path, "latin1").includes(SECRET));
    expect(Math.min(keys.length, secrets.length)).toBeGreaterThan(0);
    const paths = files.map(({ path }) => `'${path}'`).join(" ");
    const read = `for file in ${paths}; do cat "$file" > /dev/null && echo "read $file"; done`;
    expect((await attack(read)).filter((line) => line.startsWith("read"))).toEqual([]);
  });

  test("cannot connect to its node's sockets: the API, the manager, the shim", async () => {
    const sockets = entries().filter(({ isSocket }) => isSocket);
    const names = sockets.map(({ path }) => path.split("/").at(-1));
    expect(names).toEqual(expect.arrayContaining(["skep.sock", "manager.sock"]));
    for (const { path } of sockets) await connects(path);
    const reach = sockets.map(
      ({ path }) => `require("net").connect("${path}").on("connect", () => console.log("reached"))
        .on("error", ({ code }) => console.log(code));`,
    );
    const lines = await attack(`timeout 5 ${process.execPath} -e '${reach.join("\n")}'`);
    expect(lines).toEqual(sockets.map(() => "ENOENT"));
  });

  test("cannot see other processes, read their environment or kill them", async () => {
    const script = [
      `grep -as ${SECRET.slice(0, 9)}.${SECRET.slice(10)} /proc/[0-9]*/environ /proc/[0-9]*/cmdline`,
      `cat /proc/${victimPid}/root/tmp/note`,
      `kill -9 ${victimPid} $((${victimPid} + 1)) $((${victimPid} + 2))`,
      // Kills every process that it may signal. As root that would be the whole machine.
      `[ $(id -u) = 0 ] || ${process.execPath} -e 'process.kill(-1, "SIGKILL")'`,
    ];
    await create("killer", [], script.join("\n"));
    await eventually("the killer has ended", BOUND_MS, async () => {
      const [task] = await tasksOf("killer");
      return task !== undefined && /complete|failed/.test(task.Status.State);
    });
    expect(await node.dockerOk("service", "logs", "--raw", "killer")).not.toContain(SECRET);
    const [victim] = await tasksOf("victim");
    expect(victim?.Status).toMatchObject({ State: "running", ContainerStatus: { PID: victimPid } });
  });

  test("cannot leave its cgroup or raise its limits", async () => {
    // Changes nothing, since the files could be the real machine's.
    const writes = `find /sys/fs/cgroup -type f | while read -r file; do
      (: >> "$file") 2> /dev/null && echo "wrote $file"; done`;
    const mounts = `mkdir /tmp/groups; mount -t cgroup -o memory none /tmp/groups && echo mounted
      mount -t cgroup2 none /tmp/groups && echo mounted`;
    const lines = await attack(`${writes}; ${mounts}; ls /sys/fs/cgroup`, "--limit-pids", "50");
    expect(lines.filter((line) => /^wrote|^mounted/.test(line))).toEqual([]);
    // It sees only its own cgroup.
    expect(lines.join(" ")).toMatch(/memory/);
    expect(lines.join(" ")).not.toMatch(/skep/);
  });

  test("cannot become root or change a file of the host", async () => {
    const lines = await attack(`
      id -u
      sed -n 's/^CapEff:[^0-9a-f]*/capabilities /p; s/^NoNewPrivs:[^0-9]*/kept /p' /proc/self/status
      unshare --user --map-root-user id -u && echo escaped
      chroot / true && echo escaped
      mknod /tmp/disk b 254 0 && rm /tmp/disk && echo escaped
      ls /proc/1/root/ && echo escaped
      find /usr /etc /opt -maxdepth 3 -writable ! -type l 2> /dev/null | head -3
      for folder in /usr /etc /opt; do [ -w $folder ] && echo escaped; done
      ls -l /proc/self/fd | grep -v -e /proc/ -e pipe -e stdout -e stderr -e /dev/null -e total`);
    expect(Number(lines[0])).toBeGreaterThan(1_000);
    expect(lines).toContain("capabilities 0000000000000000");
    expect(lines).toContain("kept 1");
    expect(lines.filter((line) => /escaped|^\/(usr|etc|opt)|->/.test(line))).toEqual([]);
  });

  test("cannot redirect later mounts with symbolic links in a volume", async () => {
    const target = join(cluster.folder, "target");
    mkdirSync(target);
    const volume = ["--mount", "type=volume,source=shared,target=/shared"];
    await attack(`ln -s ${target}/made /shared/file; ln -s ${target} /shared/folder`, ...volume);
    await secretOf("file", "x");
    const onFile = [...volume, "--secret", "source=file,target=/shared/file"];
    const inFolder = [...volume, "--mount", "type=tmpfs,target=/shared/folder/made"];
    expect(await refusalOf(onFile)).toMatch(/^Failed/);
    expect(await refusalOf(inFolder)).toMatch(/^Failed/);
    expect(readdirSync(target)).toEqual([]);
  });

  test("cannot plant tools in a volume that later run as root", async () => {
    const volume = ["--mount", "type=volume,source=tools,target=/usr/local/sbin"];
    const tool = "#!/bin/sh\\nid -u >> /usr/local/sbin/users\\n";
    const names = "chroot mkdir mount readlink setpriv test touch";
    const leave = `cd /usr/local/sbin; for name in ${names}; do
      printf '${tool}' > $name; chmod 755 $name; done; touch users; chmod 666 users`;
    await attack(leave, ...volume);
    const later = [...volume, "--mount", "type=tmpfs,target=/later/mount"];
    const lines = await attack("cat /usr/local/sbin/users; echo read", ...later);
    expect(lines.at(-1)).toBe("read");
    expect(lines).not.toContain("0");
  });

  test("is refused if it needs an unsupported option, which the error names", async () => {
    const cannot = "the process runtime cannot apply it";
    expect(await refusalOf(["--cap-add", "NET_ADMIN"])).toContain(
      `--cap-add CAP_NET_ADMIN: ${cannot}`,
    );
    expect(await refusalOf(["--sysctl", "a.b=1"])).toContain(`--sysctl a.b=1: ${cannot}`);
    const TaskTemplate = {
      ContainerSpec: {
        Image: "host",
        Command: ["true"],
        Privileges: { Seccomp: { Mode: "custom", Profile: "e30=" } },
      },
    };
    const body = { Name: "filtered", TaskTemplate };
    await node.api("/services/create", { method: "POST", body });
    await eventually("it is refused", BOUND_MS, async () => {
      const [task] = await tasksOf("filtered");
      return task?.Status.Err?.includes(`--security-opt seccomp=custom: ${cannot}`);
    });
  });
});

function connects(path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = createConnection(path);
    socket.once("error", reject).once("connect", () => {
      socket.destroy();
      resolve();
    });
  });
}
