/** Times the README's first commands in a fresh clone: `npm install`, `npm start` and `npm test`. */
import { join } from "node:path";
import { runCommand } from "../../lib/cluster.ts";
import { flag } from "../../lib/options.ts";
import { Quickstart } from "../../lib/quickstart.ts";
import { commitOf, RELEASES } from "../../lib/release.ts";
import { declare, type Run } from "../../programs/program.ts";
import { BESIDE_OPTIONS, type Figure, runBeside, THIS_BUILD, type Turn } from "../beside.ts";

const METHOD = `
The benchmark clones the checkout's last commit, and gives it an empty cache for npm, so the time of
npm install depends on the way to the registry. npm start has processes as replicas, and is done
when the example service answers. npm test runs without the slow files and the simulations.
`;

const TIMEOUT_MS = 1_800_000;

/** Returns all that the command has printed. */
async function outputOf(command: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(command, args, { timeoutMs: TIMEOUT_MS });
  if (code === 0) return stdout + stderr;
  throw new Error(`${command} ${args.join(" ")} failed:\n${(stdout + stderr).slice(-4000)}`);
}

async function timed<T>(work: () => Promise<T>): Promise<readonly [number, T]> {
  const since = performance.now();
  const result = await work();
  return [(performance.now() - since) / 1000, result];
}

const linesOf = (output: string): number => output.trim().split("\n").length;

async function measure({ build, print }: Turn, run: Run, noTest: boolean): Promise<Figure[]> {
  const home = run.folder();
  const clone = join(home, "skep");
  const release = RELEASES.find((name) => name === build.name);
  const commit = release === undefined ? "HEAD" : commitOf(release);
  await outputOf("git", "clone", "--quiet", "--shared", "--no-checkout", THIS_BUILD.folder, clone);
  await outputOf("git", "-C", clone, "checkout", "--quiet", "--detach", commit);
  // A new user has nothing in npm's cache.
  const npm = ["-C", clone, `npm_config_cache=${join(home, "cache")}`, "npm"];

  const [install, installed] = await timed(() => outputOf("env", ...npm, "install"));
  print(`npm install: ${install.toFixed(1)} s\n${installed}`);

  const place = ["--folder", join(home, "cluster"), "--subnet", String(1 + (process.pid % 250))];
  const cluster = new Quickstart("env", [...npm, "start", "--", "--engine", "none", ...place]);
  run.atEnd(() => cluster.signal("SIGINT"));
  const [start] = await timed(() => cluster.isUp());
  cluster.signal("SIGINT");
  await cluster.ends();
  print(`npm start: ${start.toFixed(1)} s`);
  const toCluster = { name: "from a clone to a cluster, s", value: install + start, aim: 1 / 3 };
  if (noTest) return [toCluster];

  const [test, tested] = await timed(() => outputOf("env", ...npm, "test"));
  print(`npm test: ${test.toFixed(1)} s, ${tested.trim().split("\n").at(-1)}`);
  return [
    toCluster,
    { name: "npm test, s", value: test, aim: 1 / 2 },
    { name: "npm test, lines of output", value: linesOf(tested) },
  ];
}

export const program = declare({
  method: METHOD,
  options: { ...BESIDE_OPTIONS, noTest: flag("leaves `npm test` out") },
  run: (options, run) => runBeside(options, (turn) => measure(turn, run, options.noTest)),
});
