/** `skep run` on hosts, beside `docker compose run`. CI's short form is in setup.test.ts. */

import { cpSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { COMMANDS } from "../features/run/commands.ts";
import { Folder } from "../features/run/folder.ts";
import { BUSYBOX_IMAGE, buildTestImages } from "../lib/engine.ts";
import { WELL_BUT_FOR_BACKUPS } from "../lib/headline.ts";
import { condaProgram, lacksConda } from "../lib/hosts/conda.ts";
import { HOSTS_NEED, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { findCommand, unavailable } from "../lib/machine.ts";
import { startWithOldWorker } from "../lib/mixed-cluster.ts";
import { LAST_RELEASE, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 90_000;

vi.setConfig({ maxConcurrency: 3, testTimeout: 180_000 });

describe.skipIf(unavailable(...HOSTS_NEED))("skep run:", LONG, () => {
  let hosts: Hosts;
  let skep: Folder;
  let compose: Folder;

  beforeAll(async () => {
    hosts = await startHosts({
      count: 3,
      managers: 3,
      engine: ["docker-20", "docker-28", "podman"],
    });
    hosts.image();
    await hosts.init();
    // The client's manager is not the leader, and the runs are on a third node or on the leader.
    skep = new Folder(hosts.node(1), "shop", "skep", "host-1");
    compose = new Folder(hosts.node(1), "peer", "compose");
    await Promise.all([skep.ok("tool up"), compose.ok("tool up --detach")]);
  }, 600_000);
  afterAll(() => hosts?.stop());

  const runs = (): Promise<string> =>
    skep.host.dockerOk("service", "ls", "-q", "-f", "label=skep.run");
  const containers = async (): Promise<string> => {
    const on = hosts.nodes.filter(({ isOn }) => isOn);
    return (await Promise.all(on.map((host) => host.engine("ps", "-aq", "-f", "name=-run-")))).join(
      "",
    );
  };
  const allAreGone = (): Promise<unknown> =>
    eventually("no run is left", WAIT_MS, async () => (await runs()) + (await containers()) === "");

  for (const [name, [script, { code = 0, stdout, stderr = "" }]] of Object.entries(COMMANDS)) {
    test.concurrent(name, async () => {
      const right = { code, stdout, stderr: expect.stringContaining(stderr) };
      expect(await skep.sh(script), "skep").toEqual(right);
      expect(await compose.sh(script), "compose").toEqual(right);
    });
  }

  test.concurrent.for(["host-2", "host-3"])("pipes through the engine of %s", async (node) => {
    const create = ["service", "create", "-d", "--no-resolve-image", "--replicas=0"];
    await skep.host.dockerOk(
      ...create,
      `--name=${node}`,
      `--constraint=node.hostname==${node}`,
      BUSYBOX_IMAGE,
    );
    const script = `cd /; seq 200000 | $RUN ${node} sh -c 'cat; exit 3' | tail -n 1`;
    expect(await skep.sh(script)).toEqual({ code: 3, stdout: "200000\n", stderr: "" });
  });

  test.concurrent("gives a console its terminal's size and every key", async () => {
    for (const side of [skep, compose]) {
      const terminal = side.terminal("$RUN app sh");
      await terminal.until("the prompt", () => terminal.text.includes("# "));
      terminal.type("sleep 1; stty size; sleep 100\n");
      await terminal.until("the size", () => terminal.text.includes("40 120"));
      terminal.pressCtrlC();
      await terminal.until("the next prompt", () => /40 120[^#]*# /.test(terminal.text));
      terminal.type("exit 4\n");
      expect(await terminal.ends()).toBe(4);
    }
  });

  test.concurrent("says why a command can't start", async () => {
    const { code, stderr } = await skep.sh("$RUN app nosuch");
    expect([code, stderr]).toEqual([1, expect.stringMatching(/has failed: .*nosuch.*not found/)]);
  });

  test.concurrent("skep exec warns of the input that it drops", async () => {
    expect((await skep.sh("tool exec app cat < token")).stderr).toContain("Add -i");
    expect(await skep.sh("tool exec -i app cat < token")).toEqual({
      code: 0,
      stdout: "t0ken\n",
      stderr: "",
    });
  });

  test("leaves nothing behind, and no problem", async () => {
    await allAreGone();
    expect(await skep.ok("tool status")).toMatch(WELL_BUT_FOR_BACKUPS);
    expect(await skep.host.dockerOk("service", "ls", "-f", "name=shop_tool", "-q")).toBe("");
  });

  test("writes a volume only in place of its service, or when told to", async () => {
    const write = "db sh -c 'echo more >> /data/table'";
    const refused = await skep.sh(`$RUN ${write}`);
    expect([refused.code, refused.stderr]).toEqual([
      1,
      expect.stringMatching(/--write-volumes.*Read-only file/s),
    ]);
    await skep.ok(`$RUN --write-volumes ${write}`);
    await skep.ok("tool service scale shop_db=0");
    await eventually(
      "a run can write",
      WAIT_MS,
      async () => (await skep.sh(`$RUN ${write}`)).code === 0,
    );
    expect(await skep.ok("$RUN db cat /data/table")).toBe("rows\nmore\nmore");
  });

  test("a detached run gets no traffic, outlasts a deploy, and keeps its log", async () => {
    const name = await skep.ok("tool run -d web sh -c 'echo begun; sleep 1000'");
    const calls = "for i in 1 2 3 4 5 6; do wget -qO- http://web:8080/; done";
    expect(await skep.ok(`$RUN app sh -c '${calls}' | wc -l`)).toBe("6");
    await skep.ok("tool up --prune --detach");
    expect(await skep.ok(`tool logs ${name}`)).toContain("begun");
    await skep.ok(`tool service rm ${name}`);
  });

  test("passes a signal on, and ends with a client that is killed", async () => {
    const start = (command: string): string =>
      `rm -f out; $RUN app sh -c '${command}' > out & until grep -qs up out; do sleep 0.2; done`;
    const trapping = 'trap "echo got; exit 0" TERM; echo up; while sleep 0.2; do :; done';
    expect(await skep.ok(`${start(trapping)}; kill $!; wait; cat out`)).toBe("up\ngot");
    await skep.ok(`${start("echo up; sleep 1000")}; kill -9 $!`);
    await eventually("the run is removed at once", 20_000, async () => (await runs()) === "");
    await allAreGone();
  });

  test("fails when the stream breaks, although the command goes on", async () => {
    const terminal = skep.terminal("$RUN -T app sh -c 'echo up; sleep 1000' < /dev/null");
    await terminal.until("it runs", () => terminal.text.includes("up\n"));
    await hosts.first.stop();
    await hosts.first.start();
    expect([await terminal.ends(), terminal.text]).toEqual([
      4,
      expect.stringContaining("broke off"),
    ]);
    await allAreGone();
  });

  test("outlasts a change of leader, and is removed when its client's manager dies", async () => {
    const leader = await hosts.leader();
    const [own, other] = hosts.nodes.filter((host) => host !== leader);
    const create = ["service", "create", "-d", "--no-resolve-image", "--replicas=0", "--name=far"];
    await own.dockerOk(...create, `--constraint=node.hostname==${other.name}`, BUSYBOX_IMAGE);
    const kept = new Folder(own, "kept", "skep").terminal(
      "cd /; $RUN far sh -c 'echo up; read a; echo got $a; exit 5'",
    );
    const lost = new Folder(leader, "lost", "skep").terminal(
      "cd /; $RUN far sh -c 'echo up; sleep 1000'",
    );
    for (const one of [kept, lost]) await one.until("it runs", () => one.text.includes("up\n"));
    leader.powerOff();
    const left = async (): Promise<string> =>
      own.dockerOk("service", "ls", "-q", "-f", "label=skep.run");
    await eventually("one run is left", WAIT_MS, async () => /^\w+$/.test(await left()));
    kept.type("it\n");
    expect([await kept.ends(), kept.text]).toEqual([5, expect.stringContaining("got it")]);
    await leader.powerOn();
  });

  test("skep stack rm takes the stack's runs along", async () => {
    await skep.ok("tool run -d --no-deps app");
    await skep.ok("tool stack rm shop");
    await allAreGone();
  });
});

describe.skipIf(unavailable(...HOSTS_NEED) || releaseUnavailable(LAST_RELEASE))(
  "other nodes:",
  LONG,
  () => {
    let hosts: Hosts;
    let skep: Folder;

    beforeAll(async () => {
      hosts = await startWithOldWorker({ count: 3, engine: ["docker-28", "docker-28", "none"] });
      const [manager, old] = hosts.nodes;
      for (const host of [manager, old])
        buildTestImages(host.engineAddress, findCommand("busybox"));
      skep = new Folder(manager, "shop", "skep");
      const create = ["service", "create", "-d", "--no-resolve-image", "--replicas=0"];
      for (const [at, image] of [BUSYBOX_IMAGE, BUSYBOX_IMAGE, "host"].entries()) {
        const { name } = hosts.node(at);
        await manager.dockerOk(
          ...create,
          `--name=${name}`,
          `--constraint=node.hostname==${name}`,
          image,
          "true",
        );
      }
    }, 600_000);
    afterAll(() => hosts?.stop());

    test.concurrent("keeps the end of the output, which the engine would drop for a slow reader", async () => {
      // The command writes until all buffers are full, says how far it has read, and exits.
      const fill =
        "dd of=/f bs=1M seek=999 count=0 2>&-; dd if=/f bs=4096 & sleep 8; head -1 /proc/$!/fdinfo/0 >&2";
      const { stdout, stderr } = await skep.sh(
        `cd /; $RUN host-1 sh -c '${fill}' | (sleep 40; wc -c)`,
      );
      const read = Number(/pos:\s+(\d+)/.exec(stderr)?.[1]);
      expect(read).toBeLessThan(900e6);
      expect(Number(stdout)).toBeGreaterThanOrEqual(read - 4096);
    });

    test.concurrent("does not exit with 0 when its reader leaves", async () => {
      expect(await skep.sh("cd /; $RUN host-1 yes | head -n 1")).toMatchObject({
        code: 141,
        stdout: "y\n",
      });
    });

    test.concurrent("a worker of the last release takes a run", async () => {
      const result = await skep.sh("cd /; $RUN host-2 sh -c 'echo old; exit 2'");
      expect(result).toMatchObject({ code: 2, stdout: "old\n" });
    });

    test.concurrent("a process gives its output and its exit code", async () => {
      const result = await skep.sh(
        "cd /; $RUN host-3 sh -c 'echo out; echo end; echo err >&2; exit 2'",
      );
      expect(result).toEqual({ code: 2, stdout: "out\nend\n", stderr: "err\n" });
    });

    test.concurrent("deploys the dependencies of a project that is not up, and starts stopped ones", async () => {
      const call = "$RUN app wget -qO- http://web:8080/";
      expect(await skep.ok(call)).toBe("skep");
      await skep.ok("tool stop web");
      expect(await skep.ok(call)).toBe("skep");
    });

    test.skipIf(lacksConda("compose-5"))(
      "pre_start runs once a deploy, as under Compose",
      { timeout: 480_000 },
      async () => {
        const { first } = hosts;
        cpSync(condaProgram("compose-5"), first.file("/root/.docker/cli-plugins/docker-compose"), {
          dereference: true,
        });
        const ours = new Folder(first, "steps", "skep").use("steps.yaml");
        const theirs = new Folder(first, "peer", "compose").use("steps.yaml");
        const deploys = async (side: Folder, up: string): Promise<string> => {
          for (const version of [1, 1, 2]) await side.ok(`V=${version} ${up}`);
          return side.ok("V=2 tool exec app cat /data/log");
        };
        const right = "first 1 service\napp 1\nfirst 2 service\napp 2";
        expect(
          await Promise.all([
            deploys(ours, "tool up"),
            deploys(theirs, "BUILDX_NO_DEFAULT_ATTESTATIONS=1 tool up -d --build"),
          ]),
        ).toEqual([right, right]);
        expect(await ours.ok("V=3 $RUN --build app sh -c 'echo $BUILT; tail -n 1 /data/log'")).toBe(
          "3\napp 2",
        );
        const failed = await ours.sh("V=3 FAILS=9 tool up");
        expect([failed.code, failed.stderr]).toEqual([
          5,
          expect.stringContaining("app-pre-start-1"),
        ]);
        // The old version has stopped for the step, and starts again after the command's end.
        const built = () => ours.ok("V=3 tool exec app sh -c 'echo $BUILT'");
        expect(await eventually("app runs again", WAIT_MS, built)).toBe("2");
      },
    );
  },
);
