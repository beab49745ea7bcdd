/** Loses the home of two volumes in the data model's cluster, whose ledger judges every start and deletion. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { withReboot } from "../../../shared/domain/nodes/node-reboot.ts";
import { rebootAt } from "../../lib/reboot.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import type { DataCluster } from "../volumes/data-model/data-cluster.ts";
import type { Host } from "../volumes/data-model/host.ts";
import { Operator, SERVICE } from "../volumes/data-model/operator.ts";

let operator: Operator;
let cluster: DataCluster;
let [a, b, c]: Host[] = [];

beforeEach(async () => {
  operator = await Operator.start("restore-on-loss");
  ({ cluster } = operator);
  [a, b, c] = cluster.hosts;
  cluster.judgeProblems();
  // A restore then goes to host-c, which a test can lose too.
  await cluster.setAvailability(a.nodeId, "pause");
  await cluster.run(15);
});

afterEach(() => expect(cluster.ledger.violations).toEqual([]));

const runners = (service = SERVICE) =>
  cluster.hosts.flatMap(({ machine, letter }) => (machine.running.includes(service) ? letter : []));
const restores = () => cluster.store.view((tx) => [...tx.all("volumeMove")]);
const status = () => JSON.stringify(cluster.problems.list());
const forecast = async () =>
  JSON.stringify(await operator.terminal.api.call("/skep/v1/nodes/host-b/loss"));
const problems = () =>
  cluster.problems.list().problems.map(({ title, cause }) => `${title}. ${cause}`);
const notices = () =>
  (cluster.problems.list().notices ?? []).filter(({ kind }) => kind === "restored-volumes");
const update = async (flags: string) =>
  expect(await operator.type(`skep service update -d ${flags} ${SERVICE}`)).toMatchObject({
    exitCode: 0,
  });

async function until(isReached: () => unknown): Promise<void> {
  for (let halves = 0; !isReached(); halves++) {
    if (halves === 200) throw new Error(`${isReached} does not come true: ${status()}`);
    await cluster.run(0.5);
  }
}

const untilStep = (step: string) => until(() => restores().at(-1)?.step === step);

const leaveRebootAt = (step: string) =>
  cluster.store.update((tx) => {
    const node = tx.get("node", b.nodeId);
    tx.update("node", { ...node, spec: withReboot(node.spec, rebootAt(step, { untilMs: 1 })) });
  });

describe("a home that is lost", () => {
  test("after a reboot that nobody has finished gets its volumes restored", async () => {
    await leaveRebootAt("postponed");
    await b.powerOff();
    await cluster.run(30);
    expect(runners()).toEqual(["c"]);
  });

  test("gets its volumes restored together, and the status tells of that before and after", async () => {
    expect(problems()).toEqual([]);
    const costs = await forecast();
    expect(costs).toContain("can lose host-b, but not its latest writes");
    expect(costs).toMatch(
      /it would be restored on host-c, after 10 s, and the writes of the last \d+ s/,
    );
    await b.loseDisk();
    await cluster.run(11);
    expect(status()).toMatch(/Unless host-b returns by .*, Skep restores volumes data and logs/);
    expect(status()).toContain("unless their node returns. You need to act only if that fails.");
    expect(restores()).toEqual([]);
    await cluster.run(15);
    expect([runners(), restores().length, cluster.ledger.automaticRestores]).toEqual([["c"], 1, 2]);
    expect(problems()).toContainEqual(
      expect.stringMatching(/has restored .* up to 1 minute of writes/),
    );
    expect(status()).toContain("You need to act only if the lost writes matter.");
    await operator.type(`skep node rm ${b.nodeId}`);
    await cluster.setAvailability(a.nodeId, "active");
    await cluster.run(70);
    expect(problems()).toEqual([]);
    expect(status()).toMatch(/up to 1 minute of writes were lost.*Skep can't stop a lost machine/);
  });

  test("needs a person only for the volumes that are not restored", async () => {
    await cluster.setAvailability(c.nodeId, "pause");
    await cluster.create("wiki", mounting(["pages"]));
    await cluster.run(8);
    await cluster.setAvailability(c.nodeId, "active");
    await cluster.run(8);
    await b.loseDisk();
    await cluster.run(11);
    const [{ impact, next }] = cluster.problems.list().problems;
    expect(impact.outlook).toContain("You need to act for wiki.");
    expect(next.text).toContain("Skep has no backup of volume pages.");
    expect(JSON.stringify(next)).not.toMatch(/volume (forget|restore) (data|logs)/);
  });

  test("gets its volumes restored for all replicas that share them", async () => {
    cluster.ledger.allowsWriters = true;
    await update("--label-add skep.volume=shared --replicas 2");
    await cluster.run(15);
    expect(b.machine.running).toEqual([SERVICE, SERVICE]);
    await b.loseDisk();
    await cluster.run(30);
    expect([c.machine.running, restores().length]).toEqual([[SERVICE, SERVICE], 1]);
  });

  test("is waited for five minutes by default", async () => {
    await update("--label-rm skep.failover");
    await b.powerOff();
    await cluster.run(295);
    expect(restores()).toEqual([]);
    await cluster.run(20);
    expect(runners()).toEqual(["c"]);
  });

  test.each(["probing", "copying", "adopting", "keeping"])(
    "is restored once if the leader changes in %s",
    async (step) => {
      await b.powerOff();
      await untilStep(step);
      cluster.failOver();
      await cluster.run(20);
      expect([runners(), restores().length]).toEqual([["c"], 1]);
    },
  );

  test("is restored when it is removed, with the age that its backup had at the loss", async () => {
    await update("--label-add skep.failover=1h");
    await b.powerOff();
    await cluster.run(60);
    await operator.type(`skep node rm ${b.nodeId}`);
    await cluster.run(15);
    expect(runners()).toEqual(["c"]);
  });

  test("gets back a volume that its service only reads", async () => {
    await update("--mount-add type=volume,src=seed,dst=/seed,readonly");
    await cluster.run(30);
    expect(problems()).toEqual([]);
    await b.powerOff();
    await cluster.run(30);
    expect([runners(), restores()[0].volumes.length]).toEqual([["c"], 3]);
  });

  test("is restored elsewhere if the target is lost too", async () => {
    await b.powerOff();
    await untilStep("copying");
    await c.powerOff();
    await cluster.setAvailability(a.nodeId, "active");
    await cluster.run(60);
    expect(runners()).toEqual(["a"]);
  });

  test("can be lost again before the first backup of the new home", async () => {
    await update("--label-add skep.backup=@yearly");
    await b.loseDisk();
    await until(() => runners().includes("c"));
    await cluster.setAvailability(a.nodeId, "active");
    await cluster.run(3);
    await c.loseDisk();
    await cluster.run(50);
    expect([runners(), cluster.ledger.automaticRestores]).toEqual([["a"], 4]);
  });

  test("keeps its snapshots, whatever the new home's backups remove", async () => {
    await b.loseDisk();
    const left = cluster.programs.snapshots;
    await cluster.run(70);
    expect(cluster.programs.snapshots).toEqual(expect.arrayContaining([...left]));
    expect(cluster.programs.snapshots.length).toBe(left.length + 4);
  });

  test("takes along the services that share a volume, with one backup of all", async () => {
    const [{ spec }] = cluster.store.view((tx) => [...tx.all("service")]);
    await cluster.create("worker", mounting(["logs", "queue"], { Labels: spec.Labels }));
    // The ledger knows one writer for each volume.
    cluster.writeOnce = () => {};
    await cluster.run(30);
    expect(problems()).toEqual([]);
    await b.powerOff();
    await cluster.run(30);
    expect([runners(), runners("worker"), restores().length]).toEqual([["c"], ["c"], 1]);
  });
});

describe("a home that was only cut off", () => {
  test("keeps its very task if it returns before the switch", async () => {
    const containers = [...b.machine.containers.keys()];
    b.isCutOff = true;
    await untilStep("adopting");
    await cluster.setState(b.nodeId, "ready");
    b.isCutOff = false;
    await cluster.run(30);
    expect(restores()).toMatchObject([{ step: "failed", error: "host-b has returned" }]);
    expect([runners(), [...b.machine.containers.keys()]]).toEqual([["b"], containers]);
    expect([problems(), notices()]).toEqual([[], []]);
  });

  test("has an old copy afterwards, with a notice, until a person deletes it", async () => {
    b.isCutOff = true;
    await cluster.run(30);
    expect(runners()).toEqual(["b", "c"]);
    b.isCutOff = false;
    await cluster.run(30);
    expect(runners()).toEqual(["c"]);
    cluster.clock.freeze(30 * 24 * 3_600_000);
    await cluster.run(20);
    for (const volume of operator.volumes) {
      expect((await operator.copiesOf(volume)).map(({ Role }) => Role)).toContain("old");
      const [command] = /skep volume discard [^`]+/.exec(notices()[0].text);
      expect((await operator.type(`${command} --yes`)).exitCode).toBe(0);
      await cluster.run(5);
    }
    expect([runners(), notices()]).toEqual([["c"], []]);
  });

  test("has lost the writes up to its old copy's last one", async () => {
    b.isCutOff = true;
    await cluster.run(140);
    expect(notices()[0].text).toContain("up to 1 minute of writes were lost");
    b.isCutOff = false;
    await cluster.run(30);
    expect(notices()[0].text).toMatch(
      /up to 3 minutes of writes.*host-b took writes after it was lost/,
    );
  });

  test("is not restored while another node reaches it, and is waited for afterwards", async () => {
    await update("--label-add skep.backup.restore=5m");
    cluster.ledger.restoreOnLoss.maxAgeMs = 300_000;
    Object.assign(b, { isCutOff: true, staysReachable: true });
    await cluster.run(60);
    expect(status()).toContain("the machine of host-b still answers host-a and host-c");
    await b.powerOff();
    await cluster.run(10);
    expect(restores()).toEqual([]);
    await cluster.run(15);
    expect(runners()).toEqual(["c"]);
    expect(notices()[0].text).toMatch(/up to 2 minutes of writes.*only its skepd had failed/);
  });

  test.each([
    ["the machine dies", () => {}],
    ["the leader changes as the machine dies", () => cluster.failOver()],
    ["its node is removed", () => operator.type(`skep node rm --force ${b.nodeId}`)],
  ])("waits for a person if it has written on for too long, and %s", async (_, act) => {
    await b.killSkepd();
    b.staysReachable = true;
    await cluster.run(60);
    await b.powerOff();
    await act();
    await cluster.run(30);
    cluster.failOver();
    await cluster.run(60);
    expect([runners(), restores()]).toEqual([[], []]);
    expect(status()).toContain("allows an age of 30s");
  });

  test("keeps its service if another node reaches it again during the restore", async () => {
    b.isCutOff = true;
    await untilStep("probing");
    b.staysReachable = true;
    await cluster.run(30);
    expect([runners(), restores()]).toMatchObject([["b"], [{ step: "failed" }]]);
  });
});

describe("nothing is restored", () => {
  async function expectNoRestore(reason: string): Promise<void> {
    await b.powerOff();
    await cluster.run(60);
    expect([runners(), restores()]).toEqual([[], []]);
    expect(status()).toContain(reason);
  }

  async function expectProblem(cause: string): Promise<void> {
    await cluster.run(50);
    expect(problems()).toEqual([expect.stringContaining(cause)]);
    expect(await forecast()).toContain("it would not be restored automatically");
  }

  test("with skep.failover=never", async () => {
    await update("--label-add skep.failover=never");
    await expectNoRestore("because skep.failover is never");
  });

  test("during a planned reboot", async () => {
    await leaveRebootAt("rebooting");
    await expectNoRestore("host-b");
  });

  test("after a restore of the cluster", async () => {
    const backup = cluster.backUp();
    await b.powerOff();
    await cluster.restore(backup);
    await expectNoRestore("the cluster was restored after the last backup");
  });

  test("from a backup that is too old", async () => {
    await update("--label-add skep.backup=@yearly");
    await expectProblem("skep.backup.restore allows an age of 30s");
    await expectNoRestore("allows an age of 30s");
  });

  test("after backups that a lock has failed, and the advice names the lock", async () => {
    cluster.programs.backupError = "another restic has locked the repository";
    await cluster.run(50);
    const advice = cluster.problems.list().problems.map(({ next }) => next.text);
    expect(advice).toContainEqual(expect.stringMatching(/last backup failed.*has locked/));
    await expectNoRestore("allows an age of 30s");
  });

  test("from a folder that only the home has", async () => {
    cluster.sharesFolders = false;
    await expectProblem("The backups are stored on host-b: host-c does not see them");
    await expectNoRestore("the backups are stored on host-b");
  });

  test("for a service that can run nowhere else", async () => {
    await update("--constraint-add node.hostname==host-b");
    await expectProblem("No other node can take over");
    await expectNoRestore("no other node can take over");
  });

  test("from the backup of data that a person has replaced since", async () => {
    await update("--label-add skep.backup=manual");
    const [{ snapshot }] = cluster.programs.snapshots;
    await operator.type(`skep volume restore data --snapshot ${snapshot.id.slice(0, 8)}`);
    await b.powerOff();
    await cluster.run(40);
    expect(status()).toContain("no backup with a pause has the present data of data");
  });

  test("again after a person has cancelled the restore", async () => {
    await b.powerOff();
    await untilStep("probing");
    await operator.type("skep volume move --cancel data");
    await cluster.run(10);
    cluster.clock.freeze(3 * 24 * 3_600_000);
    await cluster.run(40);
    expect([runners(), restores().length]).toEqual([[], 1]);
    expect(status()).toContain("the restore was cancelled");
  });
});

test("a repository at the home's own address is a problem", async () => {
  const body = { Name: "own", Data: btoa("rest:http://192.0.2.2:8000/") };
  await operator.terminal.api.call("/secrets/create", { method: "POST", body });
  await update("--label-add skep.backup.repository=own");
  await cluster.run(40);
  expect(problems()).toEqual([expect.stringContaining("the repository has that node's address")]);
});
