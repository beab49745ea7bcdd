/** Services that lack ready tasks, and deploys that fail: nobody may say "All is well" of them. */
import { expect } from "vitest";
import type { Host } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { type FuseMount, mountFuse } from "./dead-mount.ts";
import { allIsWell, runTrial, type Trials } from "./trial.ts";
import { IDLE, IMAGE, type Trouble } from "./troubles.ts";
import { type TroubleWorld, WAIT_MS } from "./world.ts";

const STALL_MS = 120_000;
const DEAD = "/mnt/dead";
const RSYNC = "/usr/bin/rsync";
const IDLER = { image: IMAGE, command: ["sh", "-c", IDLE] };
export const FILES = { ...IDLER, volumes: ["data:/data"] };
/** It exits with 0 once the file /end exists. */
export const WORKER = ["sh", "-c", "trap exit TERM; until [ -e /end ]; do sleep 1; done"];
/** While the file /hold exists, it does not end at its stop signal. */
const SLOW_TO_STOP = {
  ...FILES,
  command: [
    "sh",
    "-c",
    "trap 'touch /stops; while [ -e /hold ]; do sleep 0.2; done; exit' TERM; sleep 9999 & wait",
  ],
  stop_grace_period: "1m",
};

export function on({ name }: Host): object {
  return { placement: { constraints: [`node.hostname==${name}`] } };
}

export async function backupLabels(world: TroubleWorld): Promise<Record<string, string>> {
  await world.setSecret("vault", "/var/backups/vault");
  await world.setSecret("vault_password", "not a real password");
  return {
    "skep.backup": "manual",
    "skep.backup.repository": "vault",
    "skep.backup.password": "vault_password",
  };
}

export async function deploy(
  world: TroubleWorld,
  stack: string,
  services: object,
): Promise<string> {
  const { code, output } = await world.up(stack, services);
  expect(code, output).toBe(0);
  return output;
}

/** Waits until the terminal and the page have this headline. It is no problem, so the code is 0. */
async function expectHeadline(world: TroubleWorld, headline: string): Promise<void> {
  await eventually(`both say "${headline}"`, WAIT_MS, async () => {
    const [first] = (await world.manager.skepOk("status")).split("\n");
    expect(first).toContain(headline);
    expect(await world.page.locator("[data-verdict]").allTextContents()).toContainEqual(
      expect.stringContaining(headline),
    );
    return true;
  });
  expect(await world.page.locator('[data-verdict="ok"]').count()).toBe(0);
}

async function slowStart(world: TroubleWorld): Promise<void> {
  const host = world.hosts.first;
  await allIsWell(world);
  const earlier = world.receiver.messages.length;
  await world.create(
    ...["index", `--constraint=node.hostname==${host.name}`, "--health-cmd=test -e /warm"],
    ...["--health-interval=1s", "--health-start-period=5m", IMAGE, "sh", "-c", IDLE],
  );
  await world.container("index", host);
  await expectHeadline(world, "index is starting");
  await world.exec("index", host, "touch /warm");
  await allIsWell(world);
  expect(world.receiver.messages.slice(earlier)).toEqual([]);
}

const LOST_VOLUME: Trouble = {
  name: "a volume that was removed",
  kind: "waiting-volume",
  says: ["ledger_db", "ledger_app", "skep volume restore ledger_data"],
  async cause(world) {
    const home = world.hosts.first;
    const services = {
      db: { ...FILES, deploy: { ...on(home), labels: await backupLabels(world) } },
      app: { ...IDLER, depends_on: ["db"] },
    };
    await deploy(world, "ledger", services);
    await world.exec("ledger_db", home, "echo 42 > /data/rows");
    await world.manager.skepOk("volume", "backup", "ledger_data");
    // Without a service that mounts the volume, its removal would mean a fresh start.
    await world.manager.skepOk("stop", "ledger");
    await eventually("the volume is removed", WAIT_MS, async () => {
      await home.engine("container", "prune", "--force");
      return home.engine("volume", "rm", "ledger_data");
    });
    await world.docker("stack", "rm", "ledger");
    const begun = performance.now();
    const { code, output } = await world.up("ledger", services);
    expect(performance.now() - begun, output).toBeLessThan(STALL_MS / 2);
    expect(output).toContain("skep volume restore ledger_data");
    expect(code).not.toBe(0);
  },
  check: async (_, { severity }) => expect(severity).toBe("critical"),
  async heal(world, paste) {
    await paste();
    expect(await world.exec("ledger_db", world.hosts.first, "cat /data/rows")).toBe("42");
  },
};

const ENDED_WORKER: Trouble = {
  name: "a worker that exits with 0",
  kind: "missing-replicas",
  takesMs: STALL_MS,
  says: ["importer has ended", "code 0", "skep service restart importer"],
  async cause(world) {
    const host = world.hosts.first;
    const flags = ["--restart-condition=on-failure", `--constraint=node.hostname==${host.name}`];
    await world.create("importer", ...flags, IMAGE, ...WORKER);
    await world.exec("importer", host, "touch /end");
  },
  async heal(world, paste) {
    await paste();
    await world.manager.skepOk("service", "restart", "importer");
  },
};

const STOPPED_DATABASE: Trouble = {
  name: "a database without ports that somebody stops",
  kind: "missing-replicas",
  says: ["queue_db has ended", "stopped its container"],
  async cause(world) {
    const host = world.hosts.named("host-2");
    const db = { image: "redis:7", command: ["redis-server"], deploy: on(host) };
    await deploy(world, "queue", { db });
    await host.engine("stop", await world.container("queue_db", host));
  },
  heal: (_, paste) => paste(),
};

const DEAF_SITE: Trouble = {
  name: "a site that listens on another port",
  kind: "missing-replicas",
  takesMs: STALL_MS,
  says: ["docs", "does not listen on port 8000", "only on 8080"],
  cause: (world) =>
    world.create(
      ...["docs", "--label=skep.http=docs.test:8000", "--stop-signal=KILL"],
      ...[IMAGE, "httpd", "-f", "-p", "8080"],
    ),
  heal: (world) => world.update("docs", "--label-add=skep.http=docs.test:8080"),
};

/** Starts a move or a restore, and runs `meanwhile` after its checks, while the task stops. */
async function whileItStops(
  world: TroubleWorld,
  [service, home]: readonly [string, Host],
  command: readonly string[],
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  await world.exec(service, home, "touch /hold");
  await world.manager.skepOk("volume", ...command, "--detach");
  await eventually("the task stops", WAIT_MS, () => world.exec(service, home, "test -e /stops"));
  await meanwhile();
  // The container may end before the command does.
  await home.engine("exec", "-d", await world.container(service, home), "rm", "/hold");
}

const STUCK_MOVE: Trouble = {
  name: "a move whose last pass hangs",
  kind: "missing-replicas",
  takesMs: STALL_MS,
  says: ["photos_db", "skep volume move --cancel photos_data"],
  async cause(world) {
    const [home, target] = [world.hosts.first, world.hosts.named("host-2")];
    await deploy(world, "photos", { db: { ...SLOW_TO_STOP, deploy: on(home) } });
    await world.update("photos_db", `--constraint-rm=node.hostname==${home.name}`);
    await world.exec("photos_db", home, "echo 42 > /data/rows");
    // rsync's sandbox has a shell, and hardly any other program.
    const hang = `mv $0 $0.away && printf '#!/usr/bin/sh\\nkill -STOP $$\\n' > $0 && chmod +x $0`;
    await whileItStops(world, ["photos_db", home], ["move", "photos_data", target.name], () =>
      target.runOk("sh", "-c", hang, RSYNC),
    );
  },
  async heal(world, paste) {
    await world.hosts.named("host-2").runOk("mv", `${RSYNC}.away`, RSYNC);
    await paste();
    expect(await world.exec("photos_db", world.hosts.first, "cat /data/rows")).toBe("42");
  },
};

function deadMount(): Trouble {
  let mount: FuseMount | undefined;
  return {
    name: "six tasks on a dead mount",
    kind: "waiting-volume",
    says: ["archive waits for a mount", `${DEAD} on host-1 does not answer`],
    async cause(world) {
      const host = world.hosts.first;
      await host.runOk("mkdir", "-p", DEAD);
      mount = await mountFuse(host, DEAD, "silent");
      await world.create(
        ...["archive", "--replicas=6", `--constraint=node.hostname==${host.name}`],
        ...[`--mount=type=bind,source=${DEAD},target=/data,ro`, IMAGE, "sh", "-c", IDLE],
      );
    },
    heal: async () => mount?.remove(),
  };
}

async function blockedRestore(world: TroubleWorld): Promise<void> {
  const home = world.hosts.first;
  const labels = await backupLabels(world);
  await deploy(world, "notes", { db: { ...SLOW_TO_STOP, deploy: { ...on(home), labels } } });
  await world.exec("notes_db", home, "echo old > /data/rows");
  await world.manager.skepOk("volume", "backup", "notes_data");
  await world.exec("notes_db", home, "echo new > /data/rows");
  const before = await world.container("notes_db", home);
  await whileItStops(world, ["notes_db", home], ["restore", "notes_data"], async () => {
    const reader = ["--name=reader", "--volume=notes_data:/data:ro", IMAGE, "sleep", "1d"];
    await home.engine("run", "-d", ...reader);
    await expectHeadline(world, "notes_db is starting");
  });
  await eventually("another task runs", WAIT_MS, async () => {
    return (await world.container("notes_db", home)) !== before;
  });
  await allIsWell(world);
  expect(await world.exec("notes_db", home, "cat /data/rows")).toBe("new");
  expect(await world.manager.skepOk("volume", "moves")).toMatch(/notes_data.*failed.*container/);
  await home.engine("rm", "-f", "reader");
}

export const SHORTFALLS: Trials = {
  "H1, H2: explains a volume that was removed, and a database that was stopped": (world) =>
    runTrial(world, LOST_VOLUME, STOPPED_DATABASE),
  "H2: says that a service starts, and exits with 0": slowStart,
  "H2: gives up a restore that a container blocks, and says meanwhile what waits": blockedRestore,
  "H2, H11: explains an ended worker, a deaf site, a stuck move and a dead mount": (world) =>
    runTrial(world, ENDED_WORKER, DEAF_SITE, STUCK_MOVE, deadMount()),
};
