/** Troubles with what Skep looks after beside the tasks: edges, certificates, backups and schedules. */
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { selfSigned } from "../../lib/self-signed.ts";
import { eventually } from "../../lib/wait.ts";
import { backupLabels, on, WORKER } from "./shortfalls.ts";
import { allIsWell, runTrial, type Trials } from "./trial.ts";
import { IDLE, IMAGE, type Trouble } from "./troubles.ts";
import { type TroubleWorld, WAIT_MS } from "./world.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const SHIFT_DATE = fileURLToPath(new URL("../volumes/sequences/shift-date.cjs", import.meta.url));
const HAPROXY = "/usr/sbin/haproxy";

const BROKEN_EDGE: Trouble = {
  name: "an edge without HAProxy",
  kind: "edge",
  says: ["host-2", /haproxy/i],
  async cause(world) {
    const host = world.hosts.named("host-2");
    await world.docker("node", "update", "--label-add=skep.edge=off", host.name);
    await eventually("its HAProxy has ended", WAIT_MS, async () => {
      return (await host.run("pidof", "haproxy")).code === 1;
    });
    await host.runOk("mv", HAPROXY, `${HAPROXY}.away`);
    await world.docker("node", "update", "--label-rm=skep.edge", host.name);
  },
  async heal({ hosts }, paste) {
    const edges = await paste();
    const host = hosts.named("host-2");
    await host.runOk("mv", `${HAPROXY}.away`, HAPROXY);
    expect(edges).toMatch(/host-2.*haproxy/i);
    await eventually("the edge serves again", WAIT_MS, () =>
      hosts.client.curl("https://shop.test/", "-k", "--resolve", `shop.test:443:${host.address}`),
    );
  },
};

async function certificateOf(host: string, validMs: number): Promise<string> {
  const { certificatePem, keyPem } = await selfSigned(host, { names: [host], validMs });
  return `${certificatePem.trim()}\n${keyPem}`;
}

function ownCertificate(name: string, validMs: number, what: string): Trouble {
  const host = `${name}.example.com`;
  return {
    name: `a certificate that ${what}`,
    kind: "certificate",
    says: [`${host} ${what}`, `skep secret set ${name}`],
    async cause(world) {
      await world.setSecret(name, await certificateOf(host, validMs));
      const labels = [`--label=skep.http=${host}:8080`, `--label=skep.http.tls=secret:${name}`];
      await world.create(name, ...labels, IMAGE, "httpd", "-f", "-p", "8080");
    },
    async heal(world, paste) {
      expect(await paste()).toContain(host);
      await world.setSecret(name, await certificateOf(host, 90 * DAY_MS));
    },
  };
}

/** Restarts every skepd with a later `Date`, as if the managers had been off. Tasks keep running. */
async function hoursPass({ hosts, manager }: TroubleWorld, hours: number): Promise<void> {
  await Promise.all(hosts.nodes.map((host) => host.stop()));
  const environment = [`NODE_OPTIONS=--require=${SHIFT_DATE}`, `SHIFT_DATE_MS=${hours * HOUR_MS}`];
  for (const host of hosts.nodes) host.environment = environment;
  await Promise.all(hosts.nodes.map((host) => host.start()));
  await eventually("there is a leader", WAIT_MS, () => manager.dockerOk("node", "ls"));
}

async function afterAnOutage(world: TroubleWorld): Promise<void> {
  const host = world.hosts.first;
  const soon = new Date(Date.now() + HOUR_MS / 2);
  const daily = `${soon.getUTCMinutes()} ${soon.getUTCHours()} * * *`;
  const labels = {
    ...(await backupLabels(world)),
    "skep.backup": daily,
    "skep.backup.command": "while [ -e /hold ]; do sleep 1; done; echo rows > /data/dump",
  };
  const files = { image: IMAGE, command: ["sh", "-c", IDLE], volumes: ["data:/data"] };
  const deployed = await world.up("office", {
    files: { ...files, deploy: { ...on(host), labels } },
    worker: { image: IMAGE, command: WORKER, deploy: on(host) },
    invoices: {
      image: IMAGE,
      command: ["true"],
      deploy: { mode: "replicated-job", labels: { "skep.cron": daily } },
    },
  });
  expect(deployed).toMatchObject({ code: 0 });
  await world.manager.skepOk("volume", "backup", "office_data");
  await world.exec("office_files", host, "touch /hold");
  await allIsWell(world);
  let outage: Promise<void> | undefined;
  const later = () => (outage ??= hoursPass(world, 3));
  await runTrial(
    world,
    {
      name: "a missed run",
      kind: "failed-job",
      says: ["office_invoices has missed a run"],
      cause: later,
      heal: (_, paste) => paste(),
    },
    {
      name: "an overdue backup",
      kind: "failed-backup",
      says: ["office_data is overdue", "The last good backup"],
      async cause() {
        await later();
        await eventually("the backup that makes up for it is cancelled", WAIT_MS, () =>
          world.manager.skepOk("volume", "backup", "--cancel", "office_data"),
        );
      },
      async heal(_, paste) {
        await world.exec("office_files", host, "rm /hold");
        await paste();
      },
    },
    {
      name: "a stack's worker that exits with 0 after hours",
      kind: "missing-replicas",
      says: ["office_worker has ended", "code 0"],
      async cause() {
        await later();
        await world.exec("office_worker", host, "touch /end");
      },
      async heal(_, paste) {
        await paste();
        await world.manager.skepOk("service", "restart", "office_worker");
      },
    },
  );
}

export const UPKEEP: Trials = {
  "explains a broken edge, and certificates that expire": (world) =>
    runTrial(
      world,
      BROKEN_EDGE,
      ownCertificate("wiki", 10 * DAY_MS, "expires soon"),
      ownCertificate("mail", 20_000, "has expired"),
    ),
  "H2: explains an ended worker, a missed run and an overdue backup, hours later": afterAnOutage,
};
