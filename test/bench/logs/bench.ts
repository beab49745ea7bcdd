/** Times `skep logs --grep` over the kept logs of two nodes, beside `zgrep`. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { whole } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";

const METHOD = `
Jobs on two nodes print a web server's log, and are removed. skep logs --grep is then timed from its
start to its exit, in turns with zgrep -E on both nodes at once. zgrep reads the same compressed
bytes, as one file on each node. Both must find the same number of lines. A ratio is the median of
the rounds' ratios.
`;

const AIM = 1.5;
const TASK_MB = 20;
const TASK_TIMEOUT_MS = 120_000;
/** Both programs read these alike. */
const SEARCHES = [
  ["plain text", ["order 1234 "]],
  ["in any case", ["-i", "ORDER 1234 "]],
  ["one of two texts", ["(timeout|order 1234 )"]],
  ["an expression with some plain text", ["status=50[0-9] .*order 12[0-9]{2} "]],
  ["an expression without", ["[5][0][3][ ][a-z]+[=][9]{3}[^0-9]"]],
] as const;

/** A web server's log, which gzip shrinks to about an eighth. */
function sampleLog(): string {
  let seed = 1;
  const below = (limit: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % limit;
  };
  const paths = ["/cart", "/products", "/api/v1/checkout", "/static/app.js", "/account/orders"];
  const lines: string[] = [];
  for (let bytes = 0; bytes < TASK_MB * 1e6; bytes += (lines.at(-1)?.length ?? 0) + 1) {
    const request = `client=10.0.${below(8)}.${below(250)} GET ${paths[below(paths.length)]}`;
    const answer = `status=${below(100) === 0 ? 503 : 200} ms=${below(1000)}`;
    lines.push(`level=info ${request} ${answer} msg="served order ${below(50_000)} to a customer"`);
  }
  return `${lines.join("\n")}\n`;
}

/** Lets jobs print the log, and removes them. Returns the number of tasks. */
async function fill(hosts: Hosts, mb: number): Promise<number> {
  const file = join(hosts.folder, "sample.log");
  writeFileSync(file, sampleLog());
  const each = Math.ceil(mb / TASK_MB / hosts.nodes.length);
  const fillNode = async (host: Host): Promise<void> => {
    await hosts.first.dockerOk(
      ...["service", "create", "-d", "--name", host.name, "--no-resolve-image"],
      ...["--mode=replicated-job", `--replicas=${each}`, "--max-concurrent=1"],
      ...["--label=com.docker.stack.namespace=shop", `--constraint=node.hostname==${host.name}`],
      ...["--log-driver=json-file", "--log-opt=max-size=100m"],
      ...[`--mount=type=bind,src=${file},dst=${file},readonly`],
      ...["host", "cat", file],
    );
    const root = join(host.plan.dataRoot, "logs");
    await eventually(`${host.name} has kept all logs`, each * TASK_TIMEOUT_MS, () => {
      const names = readdirSync(root, { recursive: true });
      return names.filter((name) => name.endsWith(".json")).length === each;
    });
    await hosts.first.dockerOk("service", "rm", host.name);
    await host.runOk("sh", "-c", `cat ${root}/*/*.gz > ${host.folder}/all.gz`);
  };
  await Promise.all(hosts.nodes.map(fillNode));
  return each * hosts.nodes.length;
}

async function timed(search: () => Promise<string>) {
  const from = performance.now();
  const found = (await search()).split("\n").filter(Boolean).length;
  return { seconds: (performance.now() - from) / 1000, found };
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: {
    mb: whole("the size of all logs, before compression", 1000),
    rounds: whole("how often each search runs", 3),
  },
  async run({ mb, rounds }, run) {
    const flags = ["--kept-logs-size", `${mb + 100}m`];
    const hosts = run.keep(await startHosts({ count: 2, engine: "none", flags }));
    await hosts.init();
    const tasks = await fill(hosts, mb);
    console.log(
      `\n${tasks * TASK_MB} MB of ${tasks} removed tasks, medians of ${rounds} rounds:\n`,
    );
    console.log("| pattern | lines | Skep | zgrep | ratio | aim |\n|---|---|---|---|---|---|");
    for (const [title, words] of SEARCHES) {
      const [pattern = "", ...options] = words.toReversed();
      const skep = () => hosts.first.skepOk("logs", "shop", ...options, "--grep", pattern);
      const zgrepOn = (host: Host) =>
        host.runLong(TASK_TIMEOUT_MS, "zgrep", "-E", ...words, `${host.folder}/all.gz`);
      const zgrep = async () => (await Promise.all(hosts.nodes.map(zgrepOn))).join("\n");
      const pairs = [];
      for (let round = 0; round < rounds; round++) {
        pairs.push([await timed(skep), await timed(zgrep)]);
      }
      const [own, peer] = pairs[0];
      if (own.found !== peer.found) {
        run.fault(`${title}: Skep has found ${own.found} lines, and zgrep ${peer.found}`);
      }
      const times = [0, 1].map((side) => median(pairs.map((pair) => pair[side].seconds)));
      const ratio = median(pairs.map(([a, b]) => a.seconds / b.seconds));
      const cells = [title, own.found, ...times.map((one) => `${one.toFixed(2)} s`)];
      const aim = `${AIM}: ${ratio <= AIM ? "met" : "missed"}`;
      console.log(`| ${[...cells, ratio.toFixed(2), aim].join(" | ")} |`);
    }
  },
});
