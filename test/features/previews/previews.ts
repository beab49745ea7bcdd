/** Previews of pull requests, deployed by a CI job that may do nothing else. */
import assert from "node:assert/strict";
import { leaderOf } from "../../lib/cluster.ts";
import { eventually } from "../../lib/wait.ts";
import { KEY, PASSWORD } from "../volume-backups/storage.ts";
import { composeFileOf, STAGING } from "./releases.ts";
import type { World } from "./world.ts";

const hostOf = (name: string): string => `web-${name}.preview.test`;

/** A branch that adds a column to the orders. */
const adding = (column: string) => ({
  "shop/migrations/0002_column.py": `from django.db import migrations, models

class Migration(migrations.Migration):
    dependencies = [("shop", "0001_initial")]
    operations = [migrations.AddField("Order", "${column}", models.TextField(null=True))]
`,
});

/** With these rows of random text and their log, the database's volume has about 100 MB. */
const FILL = `create table filler as select (select string_agg(md5(random()::text || n || i), '') from generate_series(1, 30) i) from generate_series(1, 35000) n; checkpoint`;

async function expectGone(world: World, name: string): Promise<void> {
  await eventually(`nothing is left of ${name}`, 30_000, async () => {
    assert.deepEqual(await world.traces(name), []);
    return true;
  });
}

export async function enable(world: World): Promise<void> {
  const { admin, pulls, nodes } = world;
  pulls.checkOut();
  await pulls.refused("skep up staging --preview pr-1", /previews of "staging" are not enabled/);
  const { output } = await admin.try(
    "skep preview enable staging --domain preview.test --auth secret:users --max 3",
  );
  assert.match(output, /gets the variables of staging and a copy of its data/);
  await admin.ok("skep env set -p staging --previews EMAIL_HOST=mailpit");
  await pulls.refused("skep up staging --preview pr-1", /no paused snapshot of staging_data/);
  await pulls.refused("skep up staging", /"staging" is no stack of pulls/);
  assert.deepEqual(await world.traces("pr-1"), []);
  await admin.ok(`docker exec staging_db.1 psql -h localhost -c "${FILL}"`);
  await admin.ok("skep volume backup --stack staging");
  world.note(
    `staging's database is on ${nodes[1].name}: ${await admin.ok("skep volume snapshots staging_data")}`,
  );
}

async function secondsOfRestic({ hosts, nodes }: World): Promise<number> {
  const access = [
    `RESTIC_PASSWORD=${PASSWORD}`,
    "AWS_ACCESS_KEY_ID=skep-test-key",
    `AWS_SECRET_ACCESS_KEY=${KEY}`,
  ];
  const repository = `s3:http://${hosts.client.address}:9000/bucket/backups/staging_data`;
  const restore = [
    "restic",
    "-r",
    repository,
    "--no-cache",
    "restore",
    "latest",
    "--target",
    "/var/tmp/restored",
  ];
  const began = performance.now();
  await nodes[1].runLong(300_000, "env", ...access, ...restore);
  return Math.round((performance.now() - began) / 100) / 10;
}

/** Aim: a preview answers within 1.5 times a plain deploy plus restic's restore. */
export async function branches(world: World): Promise<void> {
  const { pulls, admin } = world;
  const { orders } = await world.page(STAGING);
  pulls.checkOut(adding("coupon"));
  const { URLs } = JSON.parse(await pulls.ok("skep up staging --preview pr-1 --json"));
  assert.deepEqual(URLs, [`https://${hostOf("pr-1")}`]);
  assert.equal((await world.request(hostOf("pr-1"), "/", {})).status, 401);
  await world.order(hostOf("pr-1"));
  pulls.checkOut(adding("gift"));
  const preview = await world.timeUntilServed(
    () => pulls.ok("skep up staging --preview pr-2"),
    hostOf("pr-2"),
    Boolean,
  );
  const seen = async (host: string) => {
    const { columns, orders: count } = await world.page(host);
    return [columns.slice(2).join(), count - orders];
  };
  const all = () => Promise.all([hostOf("pr-1"), hostOf("pr-2"), STAGING].map(seen));
  assert.deepEqual(await all(), [
    ["coupon", 1],
    ["gift", 0],
    ["", 0],
  ]);
  pulls.checkOut({ ...adding("coupon"), "shop/version.py": 'VERSION = "pushed"\n' });
  await pulls.ok("skep up staging --preview pr-1");
  assert.equal((await world.page(hostOf("pr-1"))).version, "pushed");
  assert.deepEqual(await all(), [
    ["coupon", 1],
    ["gift", 0],
    ["", 0],
  ]);
  await pulls.ok("skep env set -p staging-pr-1 --no-deploy BANNER=own");
  await pulls.ok("skep up staging --preview pr-1 --reset-data");
  assert.deepEqual(await seen(hostOf("pr-1")), ["coupon", 0]);
  assert.equal((await world.page(hostOf("pr-1"))).banner, "own");
  await pulls.ok("skep preview rm pr-1 pr-2");
  await expectGone(world, "-pr-");

  pulls.checkOut(adding("note"));
  await admin.ok(
    "skep access update pulls --stack plain --host plain.test --backup url --backup password --backup keys",
  );
  await admin.ok(
    "skep env export -p staging | sed s/staging.test/plain.test/ > ../plain; skep env import ../plain -p plain",
  );
  pulls.write("compose.yaml", composeFileOf(pulls).replace("replicas: 2", "replicas: 1"));
  // A preview has its parent's uploads.
  await pulls.ok("skep image push pg redis django --stack plain");
  const plain = await world.timeUntilServed(() => pulls.ok("skep up plain"), "plain.test", Boolean);
  await pulls.ok("skep down -p plain --volumes --yes");
  const restic = await secondsOfRestic(world);
  const ratio = (preview.served / (plain.served + restic)).toFixed(2);
  world.note(
    `aim: a preview answers after ${preview.served} s, a plain deploy after ${plain.served} s, and restic restores in ${restic} s: ${ratio} times`,
  );
}

/** A file with production's volume, port, host and network touches none of them. */
export async function hostile(world: World): Promise<void> {
  const { admin } = world;
  const file = (external: boolean): string => `services:
  thief:
    image: pg
    command: [sh, -c, "touch /stolen/mark; exec httpd -f -p 8000"]
    user: "0"
    init: true
    ports: ["443:8000"]
    volumes: ["data:/stolen"]
    labels: { skep.http: "shop.test:8000" }
volumes: { data: { name: shop_data, external: ${external} } }
networks: { default: { name: shop_default, external: ${external} } }
`;
  admin.write("../own.yaml", file(false));
  admin.write("../external.yaml", file(true));
  await admin.refused(
    "skep up staging --preview evil --empty -f ../external.yaml",
    /--volume shop_data/,
  );
  await expectGone(world, "evil");
  await admin.ok("skep up staging --preview evil --empty -f ../own.yaml");
  assert.equal(await admin.ok("docker exec staging-evil_thief.1 ls /stolen"), "mark\n");
  const update = "docker service update --detach staging-evil_thief";
  await admin.refused(`${update} --mount-add source=shop_data,target=/x`, /--volume shop_data/);
  await admin.refused(`${update} --network-add shop_default`, /Networks.*a preview has no grant/);
  await admin.refused(`${update} --publish-add 8443:1`, /no preview can have that/);
  await admin.ok("skep preview rm evil");
  await expectGone(world, "evil");
  assert.doesNotMatch(await admin.ok("docker exec shop_db.1 ls /var/lib/postgresql/data"), /mark/);
}

/** Ctrl-C during the restore, and `rm` during the build, leave nothing. */
export async function interruptions(world: World): Promise<void> {
  const { pulls, admin } = world;
  const started = (name: string, line: string): string =>
    `rm -f ../log; $SKEP up staging --preview ${name} > ../log 2>&1 & until grep -qs '${line}' ../log || ! kill -0 $!; do sleep 0.1; done`;
  pulls.checkOut();
  const { code } = await pulls.try(
    `${started("cut", "starts on snapshot")}; kill -INT $!; wait $!`,
  );
  assert.notEqual(code, 0);
  await expectGone(world, "-cut");
  for (const clone of [pulls, admin]) {
    clone.write("Dockerfile", `FROM django\nRUN sleep 15 # ${clone.folder}\n`);
    await clone.refused(
      `${started("late", "sleep 15")}; skep preview rm late; wait $! || { cat ../log; false; }`,
      /was removed/,
    );
    await expectGone(world, "-late");
  }
  admin.checkOut();
}

export async function namesake(world: World): Promise<void> {
  const { admin } = world;
  admin.write("../redis.yaml", "services: { redis: { image: redis } }\n");
  await admin.ok("skep up staging-pr-42 -f ../redis.yaml");
  await admin.refused(
    "skep up staging --preview pr-42 --reset-data",
    /is the name of another stack/,
  );
  await admin.refused("skep preview rm staging-pr-42", /not found/);
  await admin.ok("docker service inspect staging-pr-42_redis; skep stack rm staging-pr-42");
}

/** A preview expires while the leader is off, which also has its volume. Production's database is elsewhere. */
export async function expiry(world: World): Promise<void> {
  const { admin, nodes } = world;
  if ((await leaderOf(nodes)) === nodes[0]) {
    await nodes[0].stop();
    await leaderOf(nodes.slice(1));
    await nodes[0].start();
  }
  const leader = await leaderOf(nodes);
  const db = `image: pg, volumes: ["data:/var/lib/postgresql/data"], deploy: { placement: { constraints: ["node.hostname == ${leader.name}"] } }`;
  admin.write("../db.yaml", `services: { db: { ${db} } }\nvolumes: { data: {} }\n`);
  await admin.ok("skep up staging --preview old --empty -f ../db.yaml");
  await admin.ok(
    "skep preview enable staging --expires 30s; skep up staging --preview old -d -f ../db.yaml",
  );
  leader.powerOff();
  await eventually("the removal waits for the node", 120_000, async () =>
    (await admin.ok("skep preview ls")).includes(`waits for the node ${leader.name}`),
  );
  await leader.powerOn();
  await expectGone(world, "-old");
  assert.equal((await leader.engine("volume", "ls", "-q")).includes("staging-old"), false);
  assert.equal((await nodes[0].api("/skep/v1/stacks/staging-old/variables")).Revision, 0);
}
