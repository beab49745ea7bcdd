/** A laptop keeps its cluster when a manager is lost. */
import { describe, expect, onTestFinished, test } from "vitest";
import { setupCommand, startServers } from "../features/setup/operator.ts";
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
    expect(line).toMatch(/so skep goes on through ssh:\/\/root@[bc]/);
    expect((await sh("skep -H ssh://root@b status")).stdout).not.toMatch(/^ +skep (?!-H)/m);

    await ok("skep login jane.dockercontext");
    const ofLogin = await ok("skep node ls");
    for (const text of [line, ofLogin]) await ok(/`(skep context update .*)`/.exec(text)[1]);
    for (const name of ["skep", "skep-jane"]) {
      expect(await ok(`skep -c ${name} node ls`)).not.toContain("goes on");
      await ok(`docker --context ${name} node ls`);
    }
    const list = await ok("cat .config/skep/managers/skep-jane.json");
    expect(list).toContain(`tcp://${machines[1].station.address}:2378`);
    expect(JSON.parse(list).nodes).toHaveLength(3);
  });
});
