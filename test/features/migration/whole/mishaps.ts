/** What may go wrong on the way. It begins and ends with all services in the Swarm. */
import assert from "node:assert/strict";
import { eventually } from "../../../lib/wait.ts";
import type { Scene } from "./run.ts";
import { ONLY_ON } from "./stacks.ts";
import type { Cluster } from "./witness.ts";

export async function tryMishaps(
  scene: Scene,
  checkAll: (cluster: Cluster, when: string) => Promise<void>,
): Promise<void> {
  await failInSkep(scene);
  await killMidway(scene);
  await checkAll("Swarm", "after the mishaps");
  const ofShop = () => scene.records.running().filter(({ service }) => service !== "front_site");
  const before = ofShop();
  await tryRefusals(scene);
  assert.deepEqual(ofShop(), before);
}

async function tryRefusals({ hosts, migrator }: Scene): Promise<void> {
  assert.match(await migrator.fails("move", "notes"), /Add --yes/);
  await hosts.first.engine("service", "update", "--detach", "--label-add", "new=yes", "front_site");
  assert.match(await migrator.fails("move", "--yes"), /front_site has changed in the Swarm/);
  assert.doesNotMatch(await migrator.succeeds("import"), /service shop_/);
  const last = hosts.node(hosts.nodes.length - 1);
  await last.stop();
  assert.match(
    await migrator.fails("move", "--yes"),
    new RegExp(`${last.name} (is down|does not)`),
  );
  await last.start();
  await eventually("the node is back", 60_000, async () => {
    const state = ["node", "inspect", "--format", "{{.Status.State}}", last.name];
    return (await hosts.first.dockerOk(...state)) === "ready";
  });
}

/** While that run waits for health, a second one is refused. */
async function failInSkep({ witness, migrator }: Scene): Promise<void> {
  const [{ host } = assert.fail("the service runs")] = await witness.running("notes_keeper");
  const swarmId = await host.engine("info", "--format", "{{.Swarm.NodeID}}");
  await host.runOk("sh", "-c", `echo ${swarmId} >${ONLY_ON}`);
  let second: Promise<string> | undefined;
  const { code, output } = await migrator.run(["move", "--yes", "notes"], (line) => {
    if (line.includes("starting notes_keeper in Skep")) second ??= migrator.fails("back", "--yes");
  });
  assert.equal(code, 1);
  assert.match(output, /notes did not move, and runs in the Swarm: .*exited with code 7/);
  assert.match(output, /notes_keeper \| not here/);
  assert.match((await second) ?? "", /another `skep migrate` is running/);
  await host.runOk("rm", ONLY_ON);
}

async function killMidway({ migrator }: Scene): Promise<void> {
  const [move, back] = [
    ["move", "--yes", "shop"],
    ["back", "--yes", "shop"],
  ];
  await migrator.killedAt(/stopping .*shop_db.* in the Swarm/, ...move);
  await migrator.killedAt(/waiting for health in Skep/, ...move);
  assert.match(await migrator.succeeds("status"), /shop_db +on its way to Skep/);
  await migrator.killedAt(/starting shop_shards.2/, ...back);
  await migrator.killedAt(/late failures/, ...move);
  await migrator.killedAt(/waiting for health in the Swarm/, ...back);
  await migrator.succeeds(...back);
}
