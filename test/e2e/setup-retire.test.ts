/** `skep node retire` on hosts, with a database. See test/features/setup/README.md. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { loadPostgresImage } from "../features/volumes/entrusted/postgres-image.ts";
import { SKEP } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../lib/engine.ts";
import { WELL_BUT_FOR_BACKUPS } from "../lib/headline.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 120_000;
const IDLE = [
  BUSYBOX_IMAGE,
  "sh",
  "-c",
  "trap exit TERM; echo kept >> /data/file; sleep 1d & wait",
];

describe.skipIf(unavailable(...HOSTS_NEED))(
  "skep node retire",
  { ...LONG, timeout: 900_000 },
  () => {
    let hosts: Hosts;
    /** The leader, which is retired, and the manager that takes the commands. */
    let [old, desk]: Host[] = [];

    beforeAll(async () => {
      hosts = await startHosts({ count: 3, managers: 2 });
      hosts.image();
      await loadPostgresImage(hosts.nodes);
      await hosts.init();
      old = await hosts.leader();
      desk = hosts.node(old === hosts.first ? 1 : 0);
      await desk.dockerOk("network", "create", "--driver", "overlay", "back");
    }, 900_000);
    afterAll(() => hosts?.stop());

    const create = (name: string, ...args: readonly string[]): Promise<string> =>
      desk.dockerOk("service", "create", "--detach", "--no-resolve-image", "--name", name, ...args);
    const runs = (name: string): Promise<string> =>
      eventually(`${name} runs`, WAIT_MS, async () => {
        const tasks = await desk.dockerOk(
          "service",
          "ps",
          "--format",
          "{{.CurrentState}} {{.Node}}",
          name,
        );
        return /^Running .* (\S+)$/m.exec(tasks)?.[1];
      });
    const retire = (...flags: readonly string[]) => start(flags).ended;

    function start(flags: readonly string[]) {
      const args = [SKEP, "-H", desk.host, "node", "retire", old.name, ...flags];
      const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
      let text = "";
      for (const stream of [child.stdout, child.stderr])
        stream.on("data", (chunk) => (text += chunk));
      const ended = once(child, "close").then(([code]) => ({ code, text }));
      return { child, ended, shown: () => text };
    }

    /** Starts services on the old node, without a constraint that would keep them there. */
    async function onOldNode(services: Record<string, readonly string[]>): Promise<void> {
      const set = async (availability: string): Promise<void> => {
        for (const { name } of hosts.nodes.filter((host) => host !== old)) {
          await desk.skepOk("node", "update", "--availability", availability, name);
        }
      };
      await set("pause");
      for (const [name, args] of Object.entries(services)) await create(name, ...args);
      for (const name of Object.keys(services)) expect(await runs(name)).toBe(old.name);
      await set("active");
    }

    test("keeps the node on a second run, after the first one's move has broken a service", async () => {
      const script = `[ $(hostname) = ${old.name} ] || exit 3; ${IDLE.at(-1)}`;
      await onOldNode({
        fussy: [
          ...["--hostname", "{{.Node.Hostname}}", "--mount", "source=fussy,target=/data"],
          ...IDLE.with(-1, script),
        ],
      });
      expect((await retire("--yes", "--timeout", "10s")).code).toBe(5);
      await eventually("it is a problem", WAIT_MS, async () =>
        (await desk.skep("status")).stdout.includes("fussy keeps crashing"),
      );
      const { code, text } = await retire("--yes", "--abandon-data");
      console.log(text);
      expect([code, text]).toEqual([1, expect.stringContaining("nothing was changed")]);

      await desk.skepOk(.../`skep (volume use [^`]+)`/.exec(text)[1].split(" "));
      expect(await runs("fussy")).toBe(old.name);
      const task = await old.engine("ps", "--quiet", "--filter", "name=fussy.1");
      await expect.poll(() => old.engine("exec", task, "cat", "/data/file")).toBe("kept\nkept");
      await desk.dockerOk("service", "rm", "fussy");
      await eventually("its volume is gone", WAIT_MS, () =>
        desk.skepOk("volume", "rm", "--yes", "fussy"),
      );
    });

    test("refuses, names all that would be lost, and changes nothing", async () => {
      await old.runOk("mkdir", "-p", "/srv/plain", "/srv/empty", "/srv/backups");
      await old.engine("tag", WEB_IMAGE, "only-here:1");
      for (const [name, text] of [
        ["place", "/srv/backups"],
        ["password", "secret"],
      ]) {
        await desk.api("/secrets/create", {
          method: "POST",
          body: { Name: name, Data: btoa(text) },
        });
      }
      const backup = [
        "skep.backup=0 3 1 1 *",
        "skep.backup.repository=place",
        "skep.backup.password=password",
      ];
      const Mounts = [
        {
          Type: "bind",
          Source: "/srv/made",
          Target: "/data",
          BindOptions: { CreateMountpoint: true },
        },
      ];
      await onOldNode({
        pinned: ["--constraint", `node.hostname==${old.name}`, WEB_IMAGE],
        once: ["--restart-condition", "none", WEB_IMAGE],
        built: ["only-here:1"],
        plain: ["--mount", "type=bind,source=/srv/plain,target=/data", ...IDLE],
        untied: ["--mount", "type=bind,source=/srv/empty,target=/data", WEB_IMAGE],
        anonymous: ["--mount", "type=volume,target=/data", ...IDLE],
        saved: [
          ...backup.flatMap((label) => ["--label", label]),
          "--mount",
          "source=saved,target=/data",
          ...IDLE,
        ],
      });
      const TaskTemplate = {
        ContainerSpec: { Image: WEB_IMAGE, Mounts },
        Placement: { Constraints: [`node.hostname==${old.name}`] },
      };
      await desk.api("/services/create", {
        method: "POST",
        body: { Name: "folder", TaskTemplate },
      });
      await runs("folder");
      await desk.skepOk("volume", "backup", "saved");
      const state = () => Promise.all([old.engine("ps", "--quiet"), desk.dockerOk("node", "ls")]);
      const before = await state();

      const { code, text } = await retire("--yes");
      console.log(text);
      for (const words of [
        "nothing was changed",
        "The folder /srv/made has the data of folder",
        `pinned can run only on ${old.name}`,
        "once would stop",
        "built runs the image only-here:1",
        "The folder /srv/plain has the data of plain",
        "untied writes to the path /srv/empty",
        "The backups of saved are in the folder that the secret place names",
      ]) {
        expect(text).toContain(words);
      }
      expect(text).not.toContain("anonymous volume");
      expect(text.match(/runs the image/g)).toHaveLength(1);
      expect(code).toBe(1);
      expect((await old.skep("node", "retire", "--yes", "self")).stderr).toContain(
        "cut itself off",
      );
      expect(await state()).toEqual(before);

      await desk.dockerOk(
        "service",
        "rm",
        "pinned",
        "once",
        "built",
        "plain",
        "untied",
        "anonymous",
        "saved",
        "folder",
      );
      await eventually(
        "their tasks have ended",
        WAIT_MS,
        async () => (await old.engine("ps", "-q")) === "",
      );
      await desk.skepOk("volume", "forget", "/srv/made", "/srv/plain");
    });

    test("moves a database away, notices new data, and finishes after Ctrl-C", async () => {
      const data = "source=rows,target=/var/lib/postgresql/data";
      await onOldNode({
        db: ["--network", "back", "--label", "skep.failover=never", "--mount", data, "pg"],
        web: [
          "--label",
          "skep.http=shop.localhost:8080",
          "--update-order",
          "start-first",
          WEB_IMAGE,
        ],
        asleep: ["--mount", "source=notes,target=/data", ...IDLE],
      });
      await desk.dockerOk("service", "scale", "--detach", "asleep=0");
      await create(
        "writer",
        "--network",
        "back",
        "--constraint",
        `node.hostname==${desk.name}`,
        "pg",
        "write-rows",
      );
      const acknowledged = async (): Promise<string[]> =>
        (await desk.dockerOk("service", "logs", "--raw", "writer")).match(
          /(?<=acknowledged )\S+/g,
        ) ?? [];
      await eventually("rows are written", WAIT_MS, async () => (await acknowledged()).length > 0);

      const unanswered = await retire("--abandon-data");
      console.log(unanswered.text);
      expect(unanswered.code).toBe(1);
      for (const volume of ["notes", "rows", "saved"])
        expect(unanswered.text).toContain(`Move volume ${volume}`);

      const first = start(["--yes", "--abandon-data"]);
      await eventually("a volume has moved", WAIT_MS, () => first.shown().includes("Moved volume"));
      first.child.kill("SIGINT");
      expect((await first.ended).code).toBe(130);

      const second = start(["--yes", "--abandon-data"]);
      await eventually("the plan is shown", WAIT_MS, () => second.shown().includes("Skep will"));
      await old.engine("volume", "create", "--label", "skep.created-for=other", "late");
      const stopped = await second.ended;
      console.log(stopped.text);
      expect(stopped.text).toMatch(/any more:[\s\S]*The volume late/);
      expect(await desk.dockerOk("node", "inspect", "-f", "{{.Spec.Availability}}", old.name)).toBe(
        "active",
      );

      const last = await retire("--yes", "--abandon-data");
      console.log(last.text);
      expect(last).toMatchObject({
        code: 0,
        text: expect.stringContaining(`Retired ${old.name}.`),
      });
      expect(await desk.dockerOk("node", "ls")).not.toContain(old.name);
      expect(await desk.skepOk("status")).toMatch(WELL_BUT_FOR_BACKUPS);
      expect(await old.engine("ps", "--quiet")).toBe("");

      const rows = await acknowledged();
      const home = hosts.named(await runs("db"));
      const container = await home.engine("ps", "--quiet", "--filter", "name=db.1");
      const stored = await home.engine(
        "exec",
        container,
        "psql",
        "-h",
        "/tmp",
        "-Atc",
        "table written",
      );
      expect(stored.split("\n")).toEqual(expect.arrayContaining(rows));
      await desk.dockerOk("service", "scale", "--detach", "asleep=1");
      const woken = hosts.named(await runs("asleep"));
      const task = await woken.engine("ps", "--quiet", "--filter", "name=asleep.1");
      await expect.poll(() => woken.engine("exec", task, "cat", "/data/file")).toBe("kept\nkept");
    });

    test("the machine keeps its data, also when it leaves", async () => {
      await old.skepOk("leave");
      const volumes = await old.engine("volume", "ls", "--quiet");
      for (const name of ["rows.old.", "notes.old.", "saved.old.", "late"])
        expect(volumes).toContain(name);
    });

    test("refuses the last manager, and a node that is down", async () => {
      expect((await desk.skep("node", "retire", "--yes", desk.name)).stderr).toContain(
        "is the last manager",
      );
      const worker = hosts.node(2);
      worker.powerOff();
      await eventually("the worker is down", WAIT_MS, async () =>
        /Down/.test(await desk.dockerOk("node", "ls")),
      );
      const { code, stderr } = await desk.skep("node", "retire", "--yes", worker.name);
      expect(stderr).toContain(`${worker.name} is down, so Skep can neither move its data`);
      expect(code).toBe(1);
    });
  },
);
