/** Each trouble: how it is caused and healed, and what an operator must learn about it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Problem, ProblemKind } from "../../../shared/domain/verdict/problem.ts";
import { eventually } from "../../lib/wait.ts";
import { type TroubleWorld, WAIT_MS } from "./world.ts";

export interface Trouble {
  readonly name: string;
  readonly kind: ProblemKind;
  /** True if CI stages it too. */
  readonly isShort?: true;
  /** How long Skep waits on purpose before this is a problem, if that is more than a minute. */
  readonly takesMs?: number;
  /**
   * The first screen and `skep status` must both say each of these. Beside other troubles, the
   * first one must be in the title.
   */
  readonly says: readonly (string | RegExp)[];
  cause(world: TroubleWorld): Promise<unknown>;
  /** Runs while the problem is shown. */
  check?(world: TroubleWorld, problem: Problem): Promise<unknown>;
  /** @param paste runs the command of the problem's next step, and returns its output */
  heal(world: TroubleWorld, paste: () => Promise<string>): Promise<unknown>;
}

export const IMAGE = "shop/worker:2.0.1";
export const IDLE = "trap exit TERM; sleep 9999 & wait";
const QUICKLY = ["--restart-delay=1s", "--update-monitor=1s"];
const PORTS = [7001, 7002, 7003];

/** The script runs while the variable BROKEN is set. */
export function failing(script: string): readonly string[] {
  const line = `if [ -n "$BROKEN" ]; then ${script}; fi; ${IDLE}`;
  return [...QUICKLY, IMAGE, "sh", "-c", line];
}

const OF_SERVICES: readonly Trouble[] = [
  {
    name: "a process that exits at once",
    kind: "crash-loop",
    isShort: true,
    says: ["mailer", /code 3\b/, "no route to smtp.test"],
    cause: (world) =>
      world.create("mailer", "--env=BROKEN=1", ...failing("echo no route to smtp.test; exit 3")),
    heal: (world) => world.update("mailer", "--env-rm=BROKEN"),
  },
  {
    name: "a process that crashes every 35 s",
    kind: "crash-loop",
    says: ["billing", /code 70\b/, "lost the ledger"],
    cause: (world) =>
      world.create(
        ...["billing", "--env=BROKEN=1"],
        ...failing("trap exit TERM; sleep 35 & wait; echo lost the ledger >&2; exit 70"),
      ),
    heal: (world) => world.update("billing", "--env-rm=BROKEN"),
  },
  {
    name: "too little memory",
    kind: "crash-loop",
    says: ["resizer", /memory/],
    cause: (world) =>
      world.create(
        ...["resizer", "--env=BROKEN=1", "--limit-memory=16M"],
        ...failing("exec tail /dev/zero"),
      ),
    heal: (world) => world.update("resizer", "--env-rm=BROKEN"),
  },
  {
    name: "a failing health check",
    kind: "crash-loop",
    says: ["search", /health check/, "index is locked"],
    cause: (world) =>
      world.create(
        ...["search", "--env=BROKEN=1", "--health-interval=1s", "--health-retries=2"],
        '--health-cmd=[ -z "$BROKEN" ] || { echo index is locked; exit 1; }',
        ...failing("true"),
      ),
    heal: (world) => world.update("search", "--env-rm=BROKEN"),
  },
  {
    name: "an image that no node has",
    kind: "rejected-tasks",
    says: ["thumbs", "shop/worker:2.0.l"],
    cause: (world) => world.create("thumbs", "--replicas=3", "shop/worker:2.0.l", "sh", "-c", IDLE),
    heal: (world) => world.update("thumbs", `--image=${IMAGE}`),
  },
  {
    name: "a constraint that no node meets",
    kind: "waiting-tasks",
    says: ["trainer", /node\.labels\.gpu/],
    cause: (world) =>
      world.create("trainer", "--constraint=node.labels.gpu==yes", ...failing("true")),
    heal: (world) => world.docker("node", "update", "--label-add=gpu=yes", "host-1"),
  },
  {
    name: "three ports that another program holds",
    kind: "rejected-tasks",
    says: [/port/, /700[123]/],
    async cause(world) {
      const published = PORTS.map((port) => `--publish=${port}:80`);
      await world.hosts.first.engine(
        "run",
        "-d",
        "--name=squatter",
        ...published,
        IMAGE,
        "sh",
        "-c",
        IDLE,
      );
      const create = (port: number) =>
        world.create(
          ...[`proxy-${port}`, "--constraint=node.hostname==host-1"],
          ...[`--publish=mode=host,published=${port},target=80`, ...QUICKLY],
          ...[IMAGE, "sh", "-c", `httpd; ${IDLE}`],
        );
      await Promise.all(PORTS.map(create));
    },
    heal: (world) => world.hosts.first.engine("rm", "-f", "squatter"),
  },
  {
    name: "an update that fails and pauses",
    kind: "update",
    says: ["checkout", /paused/, "unknown column total"],
    async cause(world) {
      const script = failing("echo unknown column total; exit 1");
      await world.create("checkout", "--replicas=3", ...script);
      await world.runs("checkout", "3/3");
      await world.update("checkout", "--image=shop/worker:2.1.0", "--env-add=BROKEN=1");
    },
    heal: (world) => world.docker("service", "rollback", "-d", "checkout"),
  },
  {
    name: "a job that fails",
    kind: "failed-job",
    says: ["report", /code 2\b/, "no such table"],
    async cause(world) {
      const script = '[ -z "$BROKEN" ] || { echo no such table; exit 2; }';
      await world.create(
        ...["report", "--mode=replicated-job", "--label=skep.cron=0 3 1 1 *", "--env=BROKEN=1"],
        ...["--restart-max-attempts=1", "--restart-delay=1s", IMAGE, "sh", "-c", script],
      );
      await world.manager.skep("cron", "run", "report");
    },
    async heal(world) {
      await world.update("report", "--env-rm=BROKEN");
      await world.manager.skepOk("cron", "run", "report");
    },
  },
  {
    name: "a backup that fails",
    kind: "failed-backup",
    says: ["shop_data", "no such file or directory"],
    async cause(world) {
      await world.setSecret("backup_url", "/proc/backups");
      await world.setSecret("backup_password", "not a real password");
      await world.update(
        ...["shop_db", "--label-add=skep.backup=manual"],
        "--label-add=skep.backup.repository=backup_url",
        "--label-add=skep.backup.password=backup_password",
      );
      await world.manager.skep("volume", "backup", "shop_data");
    },
    async heal(world) {
      await world.setSecret("backup_url", "/var/backups/skep");
      await world.manager.skepOk("volume", "backup", "shop_data");
    },
  },
];

/** Leaves the manager's disk with 5 % free, or gives it its size back. */
function resizeDisk({ manager }: TroubleWorld, isFull: boolean): Promise<string> {
  const fill = `fallocate -l 400M ballast && size=$(($(du -sm . | cut -f1) * 100 / 95))m`;
  const script = `cd "$0" && ${isFull ? fill : "rm ballast && size=40g"}`;
  const remount = `${script} && mount -o remount,size=$size .`;
  return manager.runOk("sh", "-c", remount, manager.plan.dataRoot);
}

async function powerOn(world: TroubleWorld, ...names: readonly string[]): Promise<void> {
  await Promise.all(names.map((name) => world.hosts.named(name).powerOn()));
  await eventually("all nodes are ready", WAIT_MS, async () => {
    const states = await world.docker("node", "ls", "--format", "{{.Status}}");
    return states.split("\n").every((state) => state === "Ready");
  });
}

function signalEngine({ hosts }: TroubleWorld, signal: string): Promise<string> {
  const host = hosts.named("host-2");
  const pid = readFileSync(join(host.folder, "engine/dockerd.pid"), "utf8").trim();
  return host.runOk("kill", signal, pid);
}

const OF_MACHINES: readonly Trouble[] = [
  {
    name: "an engine that hangs (H7)",
    kind: "engine",
    says: ["engine of host-2", "New tasks go to host-2 only if"],
    cause: (world) => signalEngine(world, "-STOP"),
    heal: (world) => signalEngine(world, "-CONT"),
  },
  {
    name: "a disk that fills (H9)",
    kind: "disk",
    says: ["host-3", /9[456] ?%/],
    cause: (world) => resizeDisk(world, true),
    heal: (world) => resizeDisk(world, false),
  },
  {
    name: "a leader without power",
    kind: "lost-node",
    isShort: true,
    says: ["host-1", /quorum/],
    cause: async (world) => world.hosts.named("host-1").powerOff(),
    heal: (world) => powerOn(world, "host-1"),
  },
  {
    name: "a database's home without power",
    kind: "lost-node",
    says: ["host-2", "shop_db", "shop_data"],
    cause: async (world) => world.hosts.named("host-2").powerOff(),
    heal: (world) => powerOn(world, "host-2"),
  },
  {
    name: "two of three managers without power",
    kind: "quorum",
    says: ["host-1", "host-2", /quorum/],
    async cause(world) {
      const both = [world.hosts.named("host-1"), world.hosts.named("host-2")];
      // Powering off takes a while, in which the first would be a lost node of its own.
      for (const host of both) host.plug(false);
      for (const host of both) host.powerOff();
    },
    heal: (world) => powerOn(world, "host-1", "host-2"),
  },
];

export const TROUBLES: readonly Trouble[] = [...OF_SERVICES, ...OF_MACHINES];
