/** A laptop keeps its cluster when a manager is lost, and gets it back when all machines are. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { nodesOf, setupCommand, startServers } from "../features/setup/operator.ts";
import { LABELS, startStorage } from "../features/volume-backups/storage.ts";
import { layOutBusybox } from "../lib/engine.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 90_000;

async function start(...names: readonly string[]) {
  const machines = names.map((name) => ({ name, system: "prepared" as const }));
  const servers = await startServers({ privateNetwork: true, machines });
  onTestFinished(() => servers.stop());
  const sh = async (line: string) => {
    const sinceMs = performance.now();
    const result = await servers.laptop.run("sh", "-c", line);
    const seconds = ((performance.now() - sinceMs) / 1000).toFixed(1);
    console.log(`$ ${line} (${seconds} s, exit ${result.code})\n${result.stdout}${result.stderr}`);
    return result;
  };
  const ok = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await sh(line);
    expect(code, stderr).toBe(0);
    return stdout + stderr;
  };
  return { ...servers, sh, ok };
}

describe.skipIf(unavailable(...HOSTS_NEED))("a laptop", { ...LONG, timeout: 900_000 }, () => {
  test("goes on through another manager, over ssh and with a login", async () => {
    const { laptop, machines, sh, ok } = await start("a", "b", "c");
    await laptop.terminal(setupCommand(machines, "--yes")).succeeds();
    await ok("skep access listen");
    const address = `--address ${machines[0].station.address}`;
    await ok(`skep access create jane --role read --stack shop ${address}`);
    await ok("skep -c skep node ls");
    machines[0].powerOff();

    const line = await eventually("a write arrives", WAIT_MS, () =>
      ok("echo x | skep secret create key -"),
    );
    expect(line).toMatch(/so skep continues through ssh:\/\/root@[bc]/);
    expect((await sh("skep -H ssh://root@b status")).stdout).not.toMatch(/^ +skep (?!-H)/m);

    await ok("skep login jane.dockercontext");
    const ofLogin = await ok("skep node ls");
    for (const text of [line, ofLogin]) await ok(/`(skep context update .*)`/.exec(text)[1]);
    for (const name of ["skep", "skep-jane"]) {
      expect(await ok(`skep -c ${name} node ls`)).not.toContain("continues through");
      await ok(`docker --context ${name} node ls`);
    }
    const list = await ok("cat .config/skep/managers/skep-jane.json");
    expect(list).toContain(`tcp://${machines[1].station.address}:2378`);
    expect(JSON.parse(list).nodes).toHaveLength(3);
  });

  test.skipIf(lacksConda("rclone"))("recovers onto bare machines with one command", async () => {
    const { laptop, machines, folder, ok, sh } = await start("a", "e", "f");
    const [a, e] = machines;
    await laptop.terminal(setupCommand([a], "--yes")).succeeds();
    const storage = await startStorage({ client: laptop.station, folder });
    onTestFinished(() => storage.stop());
    for (const [name, file] of Object.entries(storage.secrets))
      await a.runOk("docker", "secret", "create", name, file);
    const root = layOutBusybox(mkdtempSync(join(folder, "image-")));
    await a.runOk("tar", "-C", root, "-cf", `${root}.tar`, ".");
    await a.engine("import", `${root}.tar`, "notes:1");
    await a.runOk(
      ...["docker", "service", "create", "--quiet", "--name", "notes"],
      ...Object.entries(LABELS).flatMap(([name, text]) => ["--label", `${name}=${text}`]),
      ...["--mount", "source=notes,target=/data", "notes:1", "sh", "-c"],
      "trap exit TERM; echo start >> /data/file; sleep 1d & wait",
    );
    await ok("skep volume backup notes");
    const sheet = await ok(
      "skep backup schedule manual --repository url --password password --credentials keys",
    );
    a.powerOff();

    const { password, keys } = storage.secrets;
    const files = `--password-file ${password} --credentials-file ${keys}`;
    const command = `${/skep recover --repository \S+/.exec(sheet)[0]} ${files} root@e root@f --yes`;
    const shown = await laptop.terminal(command).succeeds();
    console.log(shown);
    expect(shown).toContain("The cluster is recovered");
    await ok(/`(skep --context skep-2 node rm \w+)`/.exec(shown)[1]);
    expect(await nodesOf(laptop, "skep-2")).toEqual([
      "e ready manager 10.0.0.2",
      "f ready worker 10.0.0.3",
    ]);
    await eventually("the task has its data", WAIT_MS, async () => {
      const id = await e.engine("ps", "--quiet", "--filter", "name=^notes.1");
      return (await e.engine("exec", id, "cat", "/data/file")) === "start\nstart";
    });
    expect(await ok(command)).toContain("its state is not restored again");
    expect(await sh("skep recover root@e root@f --yes")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("name the backups"),
    });
  });
});
