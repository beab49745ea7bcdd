/** A stack's variables and a promotion, with the real CLI, Compose and builds. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Compose's templates

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { addressFlags, formSwarm, runCommand, SKEP } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { IS_LONG, LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

const PROJECT = "/home/ada/shop";
const TRICKY = `a$$b \${X} "q" 'r' #c\n{{.Task.Slot}} \\n`;
const FILES = {
  Dockerfile: `FROM ${BUSYBOX_IMAGE}\nARG FLAVOR BARE\nENV BUILT=$FLAVOR$BARE\nCOPY version /version\nCMD ["sleep", "100000"]\n`,
  version: "one",
  "compose.yaml": `services:
  web:
    build: { context: ., args: ["FLAVOR=\${FLAVOR:-plain}", BARE] }
    env_file: .env
    secrets: [key]
    stop_signal: SIGKILL
    deploy: { update_config: { monitor: 1s } }
  db:
    image: ${BUSYBOX_IMAGE}
    profiles: [db]
    command: sh -c "sleep 100000" \${PW:?}
    stop_signal: SIGKILL
secrets:
  key: { environment: KEY }
`,
};
/** A build would fail if a stack's variable reached the builder's process. */
const VALUES = "PW=old\nKEY=k1\nMODE=a\nBUILDX_BUILDER=missing\nCOMPOSE_PROFILES=db\n";

vi.setConfig({ testTimeout: 300_000 });

describe.skipIf(unavailable(...HOSTS_NEED))("a stack's variables", () => {
  let hosts: Hosts;
  let manager: Host;

  const write = (path: string, text: string, host = manager, mode = 0o644) => {
    const file = host.file(join(PROJECT, path));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { mode });
  };
  /** Runs a line of the shell in the project, and returns all that it has printed. */
  const shell = async (line: string, expected = 0, host = manager) => {
    const target = host === manager ? `-H ${manager.host}` : "--context skep-ci";
    const skep = `skep() { ${process.execPath} ${SKEP} ${target} "$@"; }`;
    const env = ["env", "-C", PROJECT, "-u", "DOCKER_HOST", "-u", "SKEP_HOST"];
    const config = `DOCKER_CONFIG=${join(hosts.folder, "docker")}`;
    const [enter, ...args] = [...host.enter, ...env, config, "bash", "-c", `${skep}; ${line}`];
    const { code, stdout, stderr } = await runCommand(enter, args, { timeoutMs: 150_000 });
    expect.soft(code, `${line}\n${stdout}${stderr}`).toBe(expected);
    return stdout + stderr;
  };
  const containerOf = async (name: string) =>
    (await manager.api(`/services/${name}`)).Spec.TaskTemplate.ContainerSpec;
  const inWeb = (stack: string, line: string) => shell(`skep exec ${stack}_web sh -c '${line}'`);

  beforeAll(async () => {
    hosts = await startHosts({ count: IS_LONG ? 3 : 1, managers: 1 });
    manager = hosts.node(0);
    hosts.image();
    await formSwarm([manager]);
    for (const host of hosts.nodes)
      for (const [path, text] of Object.entries(FILES)) write(path, text, host);
    write("../values", VALUES);
    write("../tricky", TRICKY);
  }, 300_000);
  afterAll(() => hosts?.stop());

  test("are the only source of a deploy, and a new value needs no checkout", async () => {
    expect.soft(await shell("skep env import ../values -p staging")).toContain("COMPOSE_PROFILES");
    write(".env", "MODE=laptop\nBARE=laptop\nEXTRA=laptop\n");
    expect.soft(await shell("EXTRA=laptop skep up staging")).toContain("ignores .env");
    rmSync(manager.file(`${PROJECT}/.env`));
    const set = "cd /; skep env set -p staging MODE=b KEY=k2 TEXT < /home/ada/tricky";
    expect.soft(await shell(set)).toContain("as version 2");
    const seen = await inWeb("staging", "env; cat /run/secrets/key");
    expect.soft(seen).not.toContain("laptop");
    for (const part of ["MODE=b\n", `TEXT=${TRICKY}\n`, "BUILT=plain\n", "\nk2"])
      expect.soft(seen).toContain(part);
    expect.soft(await shell("skep up -d staging")).not.toContain("Updating");
  });

  test("a promotion builds nothing, and has the other stack's image with its own values", async () => {
    await shell("skep env export -p staging | skep env import -p shop -");
    write("version", "untested");
    const promoted = await shell("skep up shop --images-from staging --set MODE=live");
    expect.soft(promoted).toContain("staging@2");
    expect
      .soft((await containerOf("shop_web")).Image)
      .toBe((await containerOf("staging_web")).Image);
    const seen = await inWeb("shop", 'echo "$(cat /version) $MODE $TEXT"');
    expect.soft(seen).toBe(`one live ${TRICKY}\n`);
    const other = await shell("skep up shop --images-from staging --set FLAVOR=x", 1);
    expect.soft(other).toContain("built with another value of FLAVOR");
  });

  test("a rollback takes a value back, after a yes", LONG, async () => {
    await shell("skep env set -p staging TEXT=other");
    expect.soft(await shell("skep stack rollback staging", 1)).toContain("earlier value of TEXT");
    expect.soft(await shell("skep stack rollback -y staging")).toContain("the variables TEXT");
    expect.soft(await inWeb("staging", 'echo "$TEXT"')).toBe(`${TRICKY}\n`);
    expect.soft(await shell("KEY=c skep up staging", 1)).toContain("--set KEY");
  });

  test(
    "the rollback that the status advises after a bad value names its question",
    LONG,
    async () => {
      const web = `{ image: ${BUSYBOX_IMAGE}, environment: [MODE], stop_signal: SIGKILL, command: "sh -c 'test $$MODE = good && exec sleep 100000'", deploy: { update_config: { monitor: 3s } } }`;
      write("../blog/compose.yaml", `services: { web: ${web} }\n`);
      await shell(
        "cd ../blog; echo MODE=good > ../good; skep env import ../good -p blog && skep up",
      );
      await shell("skep env set -p blog MODE=bad", 5);
      const status = () => shell("skep status --json || true");
      await expect.poll(status, { timeout: 60_000 }).toContain("skep stack rollback blog");
      expect.soft(await shell("skep why blog_web || true")).toContain("--accept earlier-variable");
      const [{ next }] = JSON.parse(await status()).problems;
      const [, flag] = /earlier value of MODE.*`(--accept [\w-]+)`/.exec(next.text) ?? [];
      expect.soft(await shell(next.command, 1)).toContain("earlier value of MODE");
      await shell(`${next.command} ${flag}`);
      await shell("skep stack rm blog");
    },
  );

  test(
    "a password in a command waits for a deploy, and the daily commands need no .env",
    LONG,
    async () => {
      await shell("skep up staging --profile db");
      expect.soft(await shell("skep env set -p staging PW=new")).toContain("waits for the next");
      expect.soft((await containerOf("staging_web")).Env).toContain("PW=old");
      expect.soft(await shell("skep env ls -p staging")).toMatch(/PW +\[hidden\] .*waits/);
      const diff = await shell("skep diff staging --profile db");
      expect.soft(diff).toContain("staging_db");
      expect.soft(diff).not.toMatch(/\bnew\b.*\bold\b|\bold\b.*\bnew\b/);
      await shell("export COMPOSE_PROJECT_NAME=staging; skep logs web && skep ps web");
      expect.soft(await shell("skep run -p staging web env")).toContain("MODE=b\n");
      expect.soft(await shell("skep run -p staging --build web env")).toContain("PW=new\n");
      const plan = await shell("skep plan skep env set -p staging MODE=hunter2");
      expect.soft(plan).toContain("staging_web");
      expect.soft(plan).not.toContain("hunter2");
    },
  );

  test("a slow build does not undo a set", LONG, async () => {
    const set = `${process.execPath} ${SKEP} -H ${manager.host} env set -d -p staging MODE=meanwhile`;
    const once = `case "$*" in *" build "*) mkdir /home/ada/once 2> /dev/null && ${set} >&2;; esac`;
    write(
      "../bin/docker",
      `#!/bin/sh\nPATH=\${PATH#*:}\n${once}\nexec docker "$@"\n`,
      manager,
      0o755,
    );
    write("version", "two");
    expect.soft(await shell("PATH=/home/ada/bin:$PATH skep up staging")).toContain("read again");
    expect.soft(await inWeb("staging", 'echo "$(cat /version) $MODE"')).toBe("two meanwhile\n");
  });

  test(
    "a version that never came up is not promoted, and a named one stays what it was",
    LONG,
    async () => {
      write("Dockerfile", FILES.Dockerfile.replace('"sleep", "100000"', '"missing"'));
      await shell("skep up staging --timeout 8s || true");
      write("Dockerfile", FILES.Dockerfile);
      expect
        .soft(await shell("skep up shop --images-from staging", 1))
        .toContain("has not come up");
      const { Image } = await containerOf("shop_web");
      for (const flag of ["--images-from staging@2", "--no-build"])
        expect.soft(await shell(`skep up -d shop ${flag}`)).not.toContain("Updating");
      await shell("skep diff shop --exit-code");
      expect.soft((await containerOf("shop_web")).Image).toBe(Image);
    },
  );

  test("a login promotes between its stacks, and only from those", LONG, async () => {
    const laptop = hosts.node(1);
    const file = join(hosts.folder, "ci");
    await manager.skepOk("access", "listen");
    const rights = ["--role", "deploy", "--stack", "qa", "--stack", "live"];
    await manager.skepOk(
      "access",
      "create",
      "ci",
      ...rights,
      "-o",
      file,
      "--address",
      manager.address,
    );
    const asCi = (line: string, expected = 0) => shell(line, expected, laptop);
    await asCi(`${process.execPath} ${SKEP} login ${file}`);
    write("../values", VALUES, laptop);
    await asCi(
      "skep env import ../values -p qa && skep env import ../values -p live && skep up qa",
    );
    expect.soft(await asCi("skep up live --images-from qa")).not.toContain("Uploading");
    expect.soft((await containerOf("live_web")).Image).toBe((await containerOf("qa_web")).Image);
    expect.soft(await asCi("skep up -d live --no-build")).not.toContain("Updating");
    await asCi("! skep up live --images-from staging && ! skep env export -p staging");
  });

  test(
    "a promoted image outlives its stack, and variables go only with the volumes",
    LONG,
    async () => {
      expect.soft(await shell("skep down -y -p staging")).toContain("variables of staging stay");
      const removed = await shell("COMPOSE_PROJECT_NAME=staging skep down -y --volumes");
      expect.soft(removed).toContain("Removed the variables of staging");
      await shell("skep image prune");
      const newcomer = hosts.node(2);
      const token = await manager.dockerOk("swarm", "join-token", "-q", "worker");
      const flags = ["--token", token, ...addressFlags(newcomer)];
      await newcomer.dockerOk("swarm", "join", ...flags, manager.controlAddr);
      await shell("skep service update --constraint-add node.hostname==host-3 shop_web");
      expect(await newcomer.engine("ps")).toContain("shop_web");
      expect(await inWeb("shop", "cat /version")).toBe("one");
    },
  );
});
