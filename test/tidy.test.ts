/** Checks the project's coding rules. */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { projectFiles } from "./lib/project-files.ts";

const root = fileURLToPath(new URL("..", import.meta.url));
const files = projectFiles(root);

const sources = files.filter((file) => /\.tsx?$/.test(file) && !file.includes("/gen/"));
const product = sources.filter(
  (file) => !file.startsWith("test/") && !/\/testing(\/|\.ts$)/.test(file) && !isTest(file),
);
const read = (file: string): string => readFileSync(join(root, file), "utf8");

function isTest(file: string): boolean {
  return /\.((prop|sim)\.)?test\.ts$/.test(file);
}

/** Files with side effects may hold clients, timers and the clock. */
function isShell(file: string): boolean {
  return (
    /(^|-)(loop|server|main|driver)\.ts$/.test(basename(file)) ||
    (file.startsWith("web/") && /(-client\.ts|\.tsx)$/.test(file)) ||
    file.includes("/adapters/") ||
    file.startsWith("shared/node/") ||
    file.startsWith("cli/")
  );
}

/** Returns the imports of values and of types, also those that stand inside an expression. */
function importsOf(file: string): readonly string[] {
  const statement = /(?:^|\n)\s*(?:import|export)\s(?:[^;]*?\sfrom\s)?["']([^"']+)["']/g;
  const inline = /\bimport\(\s*["']([^"']+)["']/g;
  const text = read(file);
  return [...text.matchAll(statement), ...text.matchAll(inline)].map((match) => match[1] ?? "");
}

/** Types have no effect at run time. */
function valueImportsOf(file: string): readonly string[] {
  const pattern = /(?:^|\n)import\s(?!type\s)(?:[^;]*?\sfrom\s)?["']([^"']+)["']/g;
  return [...read(file).matchAll(pattern)].map((match) => match[1] ?? "");
}

/** Like "manager" or "shared/raft-ts". */
function layerOf(path: string): string {
  const [first = "", second = ""] = path.split("/");
  return first === "shared" && (second === "raft-ts" || second === "node")
    ? `${first}/${second}`
    : first;
}

const ALLOWED: Readonly<Record<string, readonly string[]>> = {
  proto: ["proto"],
  "shared/raft-ts": ["shared/raft-ts"],
  shared: ["shared", "proto"],
  "shared/node": ["shared/node", "shared", "proto"],
  manager: ["manager", "shared", "shared/node", "proto"],
  agent: ["agent", "shared", "shared/node", "proto"],
  cli: ["cli", "shared", "shared/node", "proto"],
  web: ["web", "shared"],
};

test("layers import only the layers below them", () => {
  const wrong: string[] = [];
  for (const file of product) {
    const layer = ALLOWED[layerOf(file)];
    if (layer === undefined) continue;
    // The local cluster uses the agent's code to clean up after a killed skepd.
    const allowed = file.startsWith("cli/local/") ? [...layer, "agent"] : layer;
    for (const specifier of importsOf(file).filter((one) => one.startsWith("."))) {
      const target = relative(root, resolve(root, dirname(file), specifier));
      if (!allowed.includes(layerOf(target))) wrong.push(`${file} imports ${target}`);
    }
  }
  expect(wrong).toEqual([]);
});

/**
 * Each program's folders, from the bottom up. A folder imports values and types only from the rows
 * before its own. The programs' READMEs have the same tables.
 */
const LAYERS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  manager: [
    ["raft", "topics"],
    ["store"],
    ["judge"],
    ["ca", "allocator", "volumes"],
    ["scheduler"],
    ["orchestrator"],
    ["task-limit"],
    ["consistency", "checks"],
    ["api"],
    ["image-volumes", "protections"],
    ["telemetry", "control"],
    ["dispatcher", "task-streams"],
    ["gateway", "duties"],
    ["features"],
    ["process"],
    ["main.ts"],
  ],
  agent: [
    ["programs"],
    ["paths"],
    ["config", "engine", "health", "http", "membership", "sockets", "supervisor"],
    ["runtime"],
    ["network"],
    ["task"],
    ["session"],
    ["node"],
    ["beside-swarm", "capability"],
    ["volumes"],
    ["attachments", "images", "name-server", "stats", "task-needs"],
    ["page", "task-api"],
    ["engine-proxy"],
    ["features"],
    ["daemon"],
    ["main.ts"],
  ],
  cli: [
    ["base"],
    ["connection"],
    ["context", "page"],
    ["api", "completion", "flags"],
    ["errors", "local", "project", "waiting"],
    ["features"],
    ["commands"],
    ["program"],
    ["daily.ts", "skep.ts"],
  ],
  shared: [["raft-ts", "util"], ["domain"], ["features"], ["contract"], ["node"]],
};

/** The imports that run upward, each with its reason. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "manager/raft imports manager/store/format.ts":
    "Raft's thread checks entries and snapshots, and a thread can't be given functions",
  "manager/orchestrator imports manager/features/cron/labels.ts":
    "a scheduled job has other rules for restarts and failover",
  "manager/orchestrator imports manager/features/cron/schedule.ts":
    "a new spec and its schedule are one write",
  "manager/orchestrator imports manager/features/cron/scheduled-job.ts":
    "one plan starts a run and makes its tasks, so that no new leader starts it twice",
  "manager/gateway imports manager/features/cron/render-schedule.ts":
    "the docker CLI would wait for a scheduled job unless its update status says when it runs",
};

/**
 * The files of shared/features that code outside the features may import, each with its reason. The
 * page, the CLI's commands and the API's contract are no core: they put features together.
 */
const FOR_THE_CORE: Readonly<Record<string, string>> = {
  "access/api.ts": "skepd's page takes logins, and the CLI asks what its login may do",
  "access/port-topic.ts": "a port of the features' interface carries these reports",
  "access/ui-tokens.ts": "the gateway keeps the tokens that skepd's page takes",
  "access/uploads.ts": "the agent's store of images keeps each team's apart",
  "audit/api.ts": "skepd notes the commands that its proxy passes to the engine",
  "autoscale/count.ts": "a new spec and its number of replicas are one write",
  "autoscale/queues.ts": "the leader and skepd read the queues with one client",
  "autoscale/scale-report.ts": "a part of the report of `skep why`",
  "autoscale/secret-labels.ts": "a Compose project sends the secrets that labels name",
  "autoscale/signals-topic.ts": "managers and nodes share the clients that answer its questions",
  "cluster-backups/coverage.ts": "a part of the list of problems",
  "cluster-backups/local-backup.ts": "managers and skepd share the code that keeps these files",
  "cluster-backups/recovery.ts": "skepd's proxy passes this route to the feature",
  "live/activity.ts": "telemetry counts the requests that the page shows",
  "live/protocol.ts": "telemetry sums up the usage that the page shows",
  "live/usage-lines.ts": "telemetry draws the charts that the page shows",
  "logs/search.ts": "the default of an option of skepd",
  "migration/api.ts": "skepd's proxy passes these routes to the feature",
  "migration/swarm-volumes.ts": "no task and no copy may touch a volume that Swarm still uses",
  "notify/receiver-report.ts": "the shell completes the names of receivers",
  "plan/loss.ts": "a part of the list of problems, and an answer of the gateway's plans",
  "previews/open-hosts.ts": "the name server lets a preview find only these hosts",
  "sites/exception-labels.ts": "the end of a site's password removes its exceptions",
  "sites/floating/address-report.ts":
    "a plan of a node's loss is told which edges hold the addresses",
  "sites/labels.ts": "a service with routes gets addresses, and other rules for its updates",
  "sites/route-text.ts": "a deploy ends with the addresses of its sites",
  "sites/rule-labels.ts": "no update or rollback may open a site that its rules protect",
  "volume-backups/backup-report.ts": "a volume's report names its last backup",
  "volume-backups/backup-secrets.ts": "a volume's record and a Compose project name these secrets",
  "volume-backups/backups-topic.ts": "advice on a lost volume names its snapshot",
  "volume-backups/repository.ts": "backups, moves and recoveries open a volume's repository",
  "volume-backups/size-drop.ts": "advice on a lost volume warns of a snapshot that shrank",
  "volume-copies/copies-topic.ts": "a volume's record changes when a node has deleted a copy",
  "volume-copies/copy-report.ts": "a volume's report lists its copies",
  "volume-moves/transfer-topic.ts": "moves and restores fill a volume in the same way",
};

const ownImportsOf = (file: string): readonly string[] =>
  importsOf(file)
    .filter((specifier) => specifier.startsWith("."))
    .map((specifier) => join(dirname(file), specifier));

test("the core imports only the listed files of shared/features", () => {
  const imported = product
    .filter((file) => !/\/features\/|^web\/|^cli\/commands\/|^shared\/contract\//.test(file))
    .flatMap(ownImportsOf)
    .flatMap((target) => /^shared\/features\/(.+)/.exec(target)?.[1] ?? []);
  expect([...new Set(imported)].sort()).toEqual(Object.keys(FOR_THE_CORE).sort());
});

describe.each(Object.entries(LAYERS))("the folders of %s", (program, rows) => {
  const own = product.filter((file) => file.startsWith(`${program}/`));
  const folderOf = (path: string): string => path.split("/")[1] ?? "";
  const rowOf = (path: string): number => rows.findIndex((names) => names.includes(folderOf(path)));
  const imports = own.flatMap((file) =>
    ownImportsOf(file)
      .map((target) => ({ file, target }))
      .filter(({ target }) => target.startsWith(`${program}/`)),
  );

  test("each have a layer, as do the files beside them", () => {
    expect([...new Set(own.map(folderOf))].sort()).toEqual(rows.flat().sort());
  });

  test("import values and types only from the layers below them", () => {
    const upwards = imports
      .filter(({ file, target }) => folderOf(target) !== folderOf(file))
      .filter(({ file, target }) => rowOf(target) >= rowOf(file))
      .filter(({ target }) => !(target.replace("shared/features/", "") in FOR_THE_CORE))
      .map(({ file, target }) => `${program}/${folderOf(file)} imports ${target}`);
    const excused = Object.keys(EXCEPTIONS).filter((one) => one.startsWith(`${program}/`));
    expect([...new Set(upwards)].sort()).toEqual(excused.sort());
  });

  test("have features that import each other in one direction", () => {
    const featureOf = (path: string): string | undefined => /\/features\/([^/]+)/.exec(path)?.[1];
    const edges = imports
      .map((one) => ({ ...one, from: featureOf(one.file), to: featureOf(one.target) }))
      .filter(({ from, to }) => from !== undefined && to !== undefined && from !== to);
    const inCycle = edges.filter((edge) => {
      // The loop also visits what it adds to the set.
      const reached = new Set([edge.to]);
      for (const feature of reached) {
        for (const { from, to } of edges) if (from === feature) reached.add(to);
      }
      return reached.has(edge.from);
    });
    expect(inCycle.map(({ file, target }) => `${file} imports ${target}`)).toEqual([]);
  });
});

test("the architecture lists each feature by the name of its folders", () => {
  const names = new Set(files.flatMap((file) => /^\w+\/features\/([^/]+)/.exec(file)?.[1] ?? []));
  const table = read("docs/design/architecture.md").split("| feature | is |")[1] ?? "";
  const listed = [...table.matchAll(/^\| `([a-z-]+)` \|/gm)].map((match) => match[1]);
  expect(listed.sort()).toEqual([...names].sort());
});

const CLIENTS = [
  "@grpc/grpc-js",
  "ioredis",
  "dockerode",
  "prom-client",
  "pino",
  "node:child_process",
  "node:cluster",
  "node:dgram",
  "node:fs",
  "node:fs/promises",
  "node:http",
  "node:https",
  "node:net",
  "node:tls",
  "node:worker_threads",
];

test("only files named for side effects import clients of other systems", () => {
  const wrong = product
    .filter((file) => !isShell(file))
    .flatMap((file) =>
      valueImportsOf(file)
        .filter((specifier) => CLIENTS.includes(specifier) || specifier.includes("/node/owned/"))
        .map((specifier) => `${file} imports ${specifier}`),
    );
  expect(wrong).toEqual([]);
});

test("programs are started only through shared/node/programs, which asks for a bound", () => {
  const starters = product.filter((file) =>
    importsOf(file).some((one) => /^(node:)?child_process$/.test(one)),
  );
  expect(starters).toEqual(["shared/node/programs/run.ts", "shared/node/programs/start.ts"]);
});

describe("the daemons' errors have an owner: see shared/node/owned", () => {
  const daemons = product.filter((file) => /^(agent|manager|shared)\//.test(file));
  const matching = (pattern: RegExp) => daemons.filter((file) => pattern.test(read(file)));

  test("sockets are opened in few places", () => {
    const opener = /\b(connect|create(Connection|Socket|(Secure)?Server)|get|request)\b|^[^{]/;
    const imports = /^import (?!type )([^;]+) from "(?:node:)?(?:net|tls|https?|http2|dgram)"/gm;
    const opening = daemons.filter((file) =>
      [...read(file).matchAll(imports)].some(([, names]) => opener.test(names)),
    );
    expect(opening.filter((file) => !file.startsWith("shared/node/owned/"))).toEqual([
      "shared/node/grpc/server.ts",
    ]);
    expect(matching(/new (Net|TLS)?Socket\(/)).toEqual([
      // A broken pipe ends this child, and skepd reports that the search has ended early.
      "agent/features/logs/search/main.ts",
      "agent/runtime/process/shim/main.ts",
    ]);
  });

  test("threads are started in few places", () => {
    expect(matching(/new Worker\(/)).toEqual([
      "agent/page/page-thread-driver.ts",
      "manager/features/live/live-thread-driver.ts",
      "manager/features/plan/plans-driver.ts",
      "manager/raft/host/thread-driver.ts",
    ]);
  });

  test("a class of streams owns its errors", () => {
    const classes = matching(/\bclass \w+ extends (Duplex|Readable|Writable|Transform)\b/);
    expect(classes.filter((file) => !read(file).includes("ownErrors(this)"))).toEqual([]);
  });

  test("only the handlers that end the process hear of uncaught errors", () => {
    expect(matching(/uncaughtException|unhandledRejection/i)).toEqual([
      "agent/main.ts",
      "agent/name-server/main.ts",
      "manager/process/process-driver.ts",
    ]);
  });
});

test("the CLI pauses only in poll(), which knows deadlines and Ctrl-C", () => {
  const pausing = product
    .filter((file) => file.startsWith("cli/"))
    .filter((file) => /timers\/promises"|\/sleep\.ts"|\bsetInterval\(/.test(read(file)));
  expect(pausing).toEqual([
    "cli/base/poll.ts",
    // It gives the pause to a loop that also runs on virtual time, with a limit for each step.
    "cli/features/migration/move/travel-driver.ts",
    // It gives a container's last output some time, and asks nothing.
    "cli/features/run/attach-driver.ts",
  ]);
});

test("the units of time and the objects of Docker's API are declared once", () => {
  const declaring = (pattern: RegExp) => product.filter((file) => pattern.test(read(file)));
  const unit = /\bconst ((SECOND|MINUTE|HOUR|DAY)_(MS|SECONDS)|SECOND_NS|N(ANO)?S_(PER|A)_MS)\b/;
  expect(declaring(unit)).toEqual(["shared/util/time-units.ts"]);
  const object =
    /^(export )?(interface|type) Api(Node|Service|Task|File|Network|Volume|Swarm|Info)\b/m;
  expect(declaring(object)).toEqual(["shared/domain/api/api-types.ts"]);
});

test("cores read no clock and no random source", () => {
  const wrong = product
    .filter((file) => !isShell(file))
    .filter((file) =>
      /\bDate\.now\(|\bMath\.random\(|\bsetTimeout\(|\bsetInterval\(/.test(read(file)),
    );
  expect(wrong).toEqual([]);
});

test("no daemon uses AbortSignal.any, which leaks: see abort-with.ts", () => {
  const daemons = product.filter((file) => /^(agent|manager|shared)\//.test(file));
  expect(daemons.filter((file) => read(file).includes("AbortSignal.any("))).toEqual([]);
});

test("no script for a host says `sync FILE`, which syncs all file systems on Ubuntu 26.04", () => {
  const bare = /(?:^|&&|\|\||[;=`'"])[ \t]*sync +(?!-[df] )["$/\w-]/m;
  expect(product.filter((file) => bare.test(read(file)))).toEqual([]);
});

test("modules find other files with packageFile(), which works in a bundle too", () => {
  const wrong = product.filter((file) => read(file).includes("import.meta."));
  expect(wrong).toEqual(["shared/node/package-file.ts", "vitest.config.ts"]);
});

describe("every file", () => {
  test("is named in kebab-case", () => {
    const names = sources.filter(
      (file) =>
        !/^[a-z0-9]+(-[a-z0-9]+)*(\.((prop|sim)\.)?test|\.config|\.d)?\.tsx?$/.test(basename(file)),
    );
    expect(names).toEqual([]);
  });

  test("has at most 500 lines", () => {
    const long = sources.filter((file) => read(file).split("\n").length > 501);
    expect(long).toEqual([]);
  });

  test("has lines of at most 100 characters, unless they cannot be broken", () => {
    const long = product.flatMap((file) =>
      read(file)
        .split("\n")
        .filter((line) => line.length > 100 && !/["'`/]|^ \* \|/.test(line))
        .map((line) => `${file}: ${line.trim()}`),
    );
    expect(long).toEqual([]);
  });

  test("gives a reason where it disables a check", () => {
    const silent = sources.filter((file) =>
      /(biome-ignore \S+:?\s*$|@ts-ignore|@ts-nocheck|@ts-expect-error\s*$)/m.test(
        read(file).replaceAll(/\/\(biome-ignore.*$/gm, ""),
      ),
    );
    expect(silent).toEqual([]);
  });
});

describe("tests", () => {
  const tests = sources.filter(isTest);

  test("do not mock our own modules", () => {
    const needle = ["vi", "mock("].join(".");
    expect(tests.filter((file) => read(file).includes(needle))).toEqual([]);
  });

  test("are skipped only on a condition, and never focused", () => {
    const needle = new RegExp(["\\b(test|it|describe)\\.(only|skip|todo)", "\\("].join(""));
    expect(tests.filter((file) => needle.test(read(file)))).toEqual([]);
  });
});

test("every core's folder has a README of at most two screens", () => {
  const cores = [
    "shared/raft-ts",
    ...[
      "raft",
      "store",
      "orchestrator",
      "allocator",
      "scheduler",
      "dispatcher",
      "ca",
      "control",
    ].map((name) => `manager/${name}`),
    ...["gateway", "telemetry"].map((name) => `manager/${name}`),
    ...["node", "session", "task", "runtime", "engine-proxy"].map((name) => `agent/${name}`),
  ];
  const missing = cores.filter((folder) => !existsSync(join(root, folder, "README.md")));
  expect(missing).toEqual([]);
  const long = cores
    .filter((folder) => folder !== "shared/raft-ts")
    .filter((folder) => read(`${folder}/README.md`).split("\n").length > 100);
  expect(long).toEqual([]);
});

test("the top level has only the expected folders", () => {
  const folders = new Set(
    files.filter((file) => file.includes("/")).map((file) => file.split("/")[0]),
  );
  expect([...folders].sort()).toEqual(
    [
      ".ci",
      ".github",
      "agent",
      "cli",
      "deploy",
      "docs",
      "manager",
      "proto",
      "shared",
      "test",
      "web",
    ].sort(),
  );
});

test("no file names a package registry's host or a path of one machine", () => {
  const needles = [
    ["registry", "npmjs", "org"].join("."),
    ["deb", "debian", "org"].join("."),
    `/${"work"}/`,
  ];
  const texts = files.filter((file) => !/\.(png|svg|tgz)$/.test(file));
  const wrong = texts.filter((file) => needles.some((needle) => read(file).includes(needle)));
  expect(wrong).toEqual([]);
});

test("no test skips by its own look for a program or for root, which CI would let pass", () => {
  const look = /\b(?:runIf|skipIf)\(.*\b(?:findCommand\(|existsSync\("\/|isRoot\(|getuid\b)/;
  expect(sources.filter((file) => look.test(read(file)))).toEqual([]);
});
