/** `skep node replace` on machines behind ssh. See test/features/setup/README.md. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { QUIET_MS } from "../../agent/features/setup/quiet-loop.ts";
import { nodesOf, setupCommand, startServers, YES } from "../features/setup/operator.ts";
import { LABELS, type Storage, startStorage } from "../features/volume-backups/storage.ts";
import { layOutBusybox } from "../lib/engine.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import type { Machine, Machines } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { rebootAt } from "../lib/reboot.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 120_000;
const PAGE = "http://127.0.0.1:8123";

describe.skipIf(unavailable(...HOSTS_NEED) || lacksConda("rclone"))(
  "skep node replace",
  { ...LONG, timeout: 900_000 },
  () => {
    let servers: Machines;
    let storage: Storage;
    let [a, b, c, d, e]: Machine[] = [];

    const sh = async (line: string) => {
      const { code, stdout, stderr } = await servers.laptop.run("sh", "-c", line);
      console.log(`$ ${line} (exit ${code})\n${stdout}${stderr}`);
      return { code, text: stdout + stderr };
    };
    const skep = (...args: readonly string[]) => servers.laptop.runOk("skep", ...args);
    /** Each start of the service adds its node's name to the file. */
    const fileOf = (service: string, machine: Machine): Promise<string> =>
      eventually(`${service} runs on ${machine.name}`, WAIT_MS, async () => {
        const id = await machine.engine("ps", "--quiet", "--filter", `name=^${service}.1`);
        return machine.engine("exec", id, "cat", "/data/file");
      });
    const create = (name: string, ...flags: readonly string[]) =>
      a.runOk(
        ...["docker", "service", "create", "--detach", "--name", name, ...flags],
        ...["--hostname", "{{.Node.Hostname}}", "--mount", `source=${name},target=/data`],
        ...["notes:1", "sh", "-c", "trap exit TERM; hostname >> /data/file; sleep 1d & wait"],
      );

    beforeAll(async () => {
      const machines = [..."abcde"].map((name) => ({ name, system: "prepared" as const }));
      servers = await startServers({ privateNetwork: true, machines });
      const { laptop, folder } = servers;
      [a, b, c, d, e] = servers.machines;
      await laptop.terminal(setupCommand([a, b, c], "--yes")).succeeds();
      storage = await startStorage({ client: laptop.station, folder });
      for (const [name, file] of Object.entries(storage.secrets))
        await a.runOk("docker", "secret", "create", name, file);
      const root = layOutBusybox(mkdtempSync(join(folder, "image-")));
      await a.runOk("tar", "-C", root, "-cf", `${root}.tar`, ".");
      await a.engine("import", `${root}.tar`, "notes:1");
      await skep("node", "update", "--label-add", "disk=ssd", "a");
      const labels = Object.entries(LABELS).flatMap((pair) => ["--label", pair.join("=")]);
      await create("notes", "--constraint", "node.hostname==a", ...labels);
      await create("cache", "--constraint", "node.labels.disk==ssd");
      expect([await fileOf("notes", a), await fileOf("cache", a)]).toEqual(["a", "a"]);
      await skep("volume", "backup", "notes");
      await eventually("the other managers have the image", WAIT_MS, async () => {
        const id = await skep("node", "inspect", "--format", "{{.ID}}", "a");
        const url = `http://skep/skep/v1/images/missing?node=${id}`;
        const ask = (one: Machine) =>
          one.runOk("curl", "-s", "--unix-socket", "/run/skep/skep.sock", url);
        return (await ask(b)) + (await ask(c)) === "[][]";
      });
    }, 900_000);
    afterAll(() => {
      storage?.stop();
      servers?.stop();
    });

    test("a page that is open outlives its manager", async () => {
      const ui = servers.laptop.terminal("skep ui --no-open --port 8123");
      await ui.until("the page is served", () => ui.text.includes("#login="));
      const index = () => servers.laptop.runOk("curl", "-sf", "-m", "30", "--noproxy", "*", PAGE);
      const before = await index();
      a.powerOff();
      await ui.until("it changes the manager", () => /continues through ssh:\S+[bc]/.test(ui.text));
      expect(await eventually("the page is served again", WAIT_MS, index)).toBe(before);
      ui.pressCtrlC();
    });

    test("refuses to give up a volume without a backup, and changes nothing", async () => {
      await eventually("a is down", WAIT_MS, async () => / a +Down/.test(await skep("node", "ls")));
      const { code, text } = await sh("skep node replace a root@d --yes");
      expect(code).toBe(1);
      expect(text).toContain("All of the volume cache of cache, which has no backup");
      expect(text).not.toContain("volume notes");
      expect(await skep("node", "inspect", "--format", "{{.Spec.Role}}", "a")).toBe("manager");
    });

    test("replaces a lost manager, and a second run finishes what Ctrl-C has ended", async () => {
      const command = "skep node replace a root@d --abandon-data";
      const first = servers.laptop.terminal(command, YES).interruptAt(/joining/);
      const code = await first.ends();
      console.log(first.text);
      expect(code).toBe(130);
      expect(first.text).not.toContain("The image");
      expect(first.text.match(/\[y\/N\]/g)).toHaveLength(1);
      expect(first.text).toMatch(/What was written to the volume notes of notes after 20/);

      const second = await sh(`${command} --yes`);
      expect(second).toEqual({ code: 0, text: expect.stringContaining("Replaced a with d.") });
      expect(await nodesOf(servers.laptop)).toEqual([
        "b ready manager 10.0.0.2",
        "c ready manager 10.0.0.3",
        "d ready manager 10.0.0.4",
      ]);
      expect([await fileOf("notes", d), await fileOf("cache", d)]).toEqual(["a\nd", "d"]);
      expect((await sh("skep context")).text).toMatch(/ssh:\/\/root@[bcd]/);
      expect((await sh("skep status")).text).not.toContain("continues through");
      expect(await sh(`${command} --yes`)).toEqual({
        code: 0,
        text: expect.stringContaining("Nothing to change"),
      });
    });

    test("replaces the working manager that the laptop talks to, and loses nothing", async () => {
      await skep("context", "update", "skep", "ssh://root@d");
      const { code, text } = await sh("skep node replace d root@e --yes");
      expect([code, text]).toEqual([0, expect.stringContaining("Replaced d with e.")]);
      expect((await nodesOf(servers.laptop)).at(-1)).toBe("e ready manager 10.0.0.5");
      expect([await fileOf("notes", e), await fileOf("cache", e)]).toEqual(["a\nd\ne", "d\ne"]);
      expect((await sh("skep context")).text).toContain("ssh://root@e");
    });

    test("a node whose reboot has lost its command takes its tasks back after apt", async () => {
      const apt = "cp /bin/sleep /tmp/apt-get; systemd-run --unit apt /tmp/apt-get 1d";
      await e.runOk("sh", "-ec", apt);
      const times = { runMs: Date.now(), untilMs: Date.now() };
      const label = `skep.reboot=${JSON.stringify(rebootAt("stopping", { named: ["e"], ...times }))}`;
      await skep("node", "update", "--availability", "drain", "--label-add", label, "e");
      await pause(QUIET_MS + 10_000);
      expect(await e.engine("ps", "--quiet")).toBe("");
      await e.runOk("systemctl", "stop", "apt");
      expect(await fileOf("notes", e)).toBe("a\nd\ne\ne");
      expect((await sh("skep status")).text).toContain("The reboot of e has not ended");
      expect((await sh("skep node reboot e --dry-run")).code).toBe(0);
    });

    test("a context follows the cluster when another computer has removed its manager", async () => {
      await b.runOk("skep", "node", "demote", "e");
      await eventually("e is removed", WAIT_MS, () =>
        b.runOk("skep", "node", "rm", "--force", "e"),
      );
      await eventually("the context follows", 30_000, async () =>
        /"skep" now leads to ssh:\/\/root@[bc]/.test((await sh("skep node ls")).text),
      );
      expect((await sh("skep node ls")).text).not.toContain("warning");
      expect(await nodesOf(servers.laptop)).toHaveLength(2);
    });
  },
);
