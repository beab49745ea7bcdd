/** A day with Gitea. A step gives the same command to Skep and to Compose, and compares what happens. */
import assert from "node:assert/strict";
import { eventually } from "../../lib/wait.ts";
import { type Side, WAIT_MS, type World } from "./world.ts";

export type Step = (world: World, options: { readonly deploys: number }) => Promise<void>;

const GITEA = "gitea -c /etc/app.ini";
const MARKER = "order-1234";

/** Both sides must give `expected`. */
async function both<T>({ skep, compose }: World, expected: T, act: (side: Side) => Promise<T>) {
  const results = await Promise.allSettled([skep, compose].map(act));
  const [ours, theirs] = results.map((one) => ("value" in one ? one.value : String(one.reason)));
  assert.deepEqual({ skep: ours, compose: theirs }, { skep: expected, compose: expected });
}

async function api(side: Side, path: string, body?: object) {
  const data = body ? `--json '${JSON.stringify(body)}'` : "";
  const url = `http://${side.hosts[0].address}:3000/api/v1/${path}`;
  return JSON.parse(
    await side.sh(`curl -sS --fail-with-body -m 60 -u ada:only-a-test ${data} ${url}`),
  );
}

const addIssue = (side: Side, title: string) => api(side, "repos/ada/notes/issues", { title });

/** `docker compose start` returns before Gitea answers. */
async function issues(side: Side): Promise<string[]> {
  const ask = () => api(side, "repos/ada/notes/issues");
  const all = await (side.program === "skep" ? ask() : eventually("Gitea answers", WAIT_MS, ask));
  return all.map(({ title }) => title).sort();
}

async function volumes(side: Side): Promise<string[]> {
  const names = await side.engines("volume", "ls", "--quiet");
  return names.filter((name) => ["forge_db", "forge_data", "shared"].includes(name)).sort();
}

const up: Step = (world) =>
  both(
    world,
    [
      ["db", "migrate", "gitea"],
      ["db", "gitea"],
    ],
    async (side) => [await side.order("start", "$C up -d --wait"), await side.running()],
  );

const names: Step = async (world) => {
  const user = "--username ada --password only-a-test --email ada@example.com --admin";
  await both(world, ["first"], async (side) => {
    await side.sh(`$C exec gitea ${GITEA} admin user create ${user} </dev/null`);
    await api(side, "user/repos", { name: "notes" });
    await addIssue(side, "first");
    return issues(side);
  });
  await both(world, true, async (side) => /ready to accept/.test(await side.sh("$C logs db")));
  await both(world, [true, false], async (side) => {
    const listed = await side.sh("$C ps db");
    return [/forge.db/.test(listed), listed.includes("gitea")];
  });
  const { skep } = world;
  assert.equal(await skep.sh("skep exec forge-web ls /etc/app.ini </dev/null"), "/etc/app.ini");
  assert.match(await skep.sh("skep why forge-db-1"), /forge_db\.1 is on host-2/);
  const forward = "timeout 20 skep forward gitea 13000:3000 >/dev/null 2>&1 &";
  const ask =
    "curl -s --retry 15 --retry-delay 1 --retry-connrefused 127.0.0.1:13000/api/v1/version";
  assert.match(await skep.sh(`${forward} ${ask}; kill $!`), /"version"/);
  // A service that is really called db wins in exec, and makes stop refuse.
  await skep.sh("skep service create -d --name db --replicas 0 pg");
  assert.match((await skep.try("skep exec db true")).stderr, /service db has no running task/);
  assert.match(
    (await skep.try("skep stop db")).stderr,
    /db could mean the service db, .* or the project's/,
  );
  await skep.sh("skep service rm db");
};

const runs: Step = async (world) => {
  await both(world, 0, async (side) => {
    const psql = side.terminal("$C run --rm db psql -h db -P pager=off");
    await psql.until("the prompt", () => psql.text.includes("postgres=#"));
    psql.type(`select 'hello ' || name from "user";\n`);
    await psql.until("the answer", () => psql.text.includes("hello ada"));
    psql.type("\\q\n");
    return psql.ends();
  });
  await both(world, 7, async (side) => (await side.try("$C run --rm db sh -c 'exit 7'")).code);
  await both(world, true, async (side) =>
    /ada@example.com/.test(await side.sh(`$C run --rm --no-deps gitea ${GITEA} admin user list`)),
  );
};

const dump: Step = (world) =>
  both(world, [["first", "second"], ["db"], ["first"]], async (side) => {
    await side.sh("$C run --rm -T db pg_dump -h db --clean | gzip >dump.gz");
    await addIssue(side, "second");
    const before = await issues(side);
    await side.sh("$C stop gitea");
    const running = await side.running();
    await side.sh("gunzip <dump.gz | $C run --rm -T db psql -h db -q -1 -v ON_ERROR_STOP=1");
    await side.sh("$C start gitea");
    return [before, running, await issues(side)];
  });

const stopAndStart: Step = async (world) => {
  const { skep, compose } = world;
  await both(world, [["gitea", "db"], []], async (side) => [
    await side.order("die", "$C stop"),
    await side.running(),
  ]);
  assert.match(
    await skep.sh("skep status"),
    /^! .* no backup off [\s\S]*Stopped.*forge_db, forge_gitea/,
  );
  await both(world, true, async (side) => /shut down/.test(await side.sh("$C logs db")));
  const [ours, theirs] = await Promise.all(
    [skep, compose].map((x) => x.order("start", "$C start")),
  );
  // This differs on purpose: Skep runs a migration again only if it is named.
  assert.deepEqual({ ours, theirs }, { ours: ["db", "gitea"], theirs: ["db", "migrate", "gitea"] });
  await both(world, ["first"], issues);
};

const restart: Step = async (world) => {
  await both(world, ["gitea"], (side) => side.order("start", "$C restart gitea"));
  await both(world, ["first"], issues);
};

/** Compose has no backups. The two services' volumes have different homes. */
const backups: Step = async ({ skep }) => {
  const said = await skep.sh("skep volume backup --stack");
  assert.equal(said.match(/^Backed up/gm)?.length, 2, said);
  assert.equal((await skep.sh("skep volume snapshots -q shared")).split("\n").length, 1);
  await addIssue(skep, "lost");
  await api(skep, "user/repos", { name: "lost" });
  await skep.sh("skep volume restore --stack");
  assert.deepEqual(await issues(skep), ["first"]);
  const listed = await skep.sh("skep exec gitea find /data -name '*.git' </dev/null");
  assert.match(listed, /^\S+notes\.git$/);
  assert.notEqual(await skep.sh("skep volume snapshots -q db"), "");
};

const oldLogs: Step = async (world, { deploys }) => {
  const { skep, compose } = world;
  const deploy = async (side: Side, revision: number): Promise<void> => {
    side.write(".env", `REVISION=${revision}\n`);
    await side.sh("$C up -d");
    await eventually(`revision ${revision} runs`, WAIT_MS, async () => {
      return (await side.running("-f", `label=revision=${revision}`)).length > 0;
    });
  };
  const finds = async (side: Side) => (await side.sh("$C logs gitea")).includes(MARKER);
  await both(world, true, async (side) => {
    await side.sh(`curl -s -o /dev/null http://${side.hosts[0].address}:3000/${MARKER}`);
    return eventually("the line is logged", 30_000, () => finds(side));
  });
  await deploy(compose, 1);
  assert.equal(await finds(compose), false, "Compose has lost the line with one deploy");
  for (let revision = 1; revision <= deploys; revision++) await deploy(skep, revision);
  await skep.sh("skep up");
  assert.match(await skep.sh(`skep logs forge --since 2h --grep ${MARKER}`), /forge_gitea.*404/);
};

const down: Step = async (world) => {
  const { skep, compose } = world;
  assert.match((await skep.try("yes | skep down -v")).stderr, /without a terminal, add --yes/);
  const question = skep.terminal("skep down --volumes");
  await question.until("the question", () => question.text.includes("[y/N]"));
  question.type("n\n");
  assert.equal(await question.ends(), 1);
  assert.match(question.text, /forge_data on host-1\n {2}forge_db on host-2\n/);
  const yes = (side: Side) => (side === compose ? "" : "--yes");
  const all = ["forge_data", "forge_db", "shared"];
  await both(world, [["gitea", "db"], [], all], async (side) => [
    await side.order("die", `$C down ${yes(side)} >down.txt`),
    await side.running(),
    await volumes(side),
  ]);
  assert.match(
    await skep.sh("cat down.txt"),
    /Kept volume forge_db on host-2\n[\s\S]*shared on host-1: it is external/,
  );
  assert.match(await skep.sh(`skep logs gitea --since 2h --grep ${MARKER}`), /404/);
  await both(world, ["shared"], async (side) => {
    await side.sh(`$C down --volumes ${yes(side)}`);
    return volumes(side);
  });
  assert.match(await skep.sh("ls $(cat backup-url)"), /forge_db/);
};

export const GITEA_STEPS = {
  up,
  names,
  console: runs,
  dump,
  "stop-and-start": stopAndStart,
  restart,
  backups,
  "old-logs": oldLogs,
  down,
};
