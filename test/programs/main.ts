/** `npm run scenario -- NAME [options]` and `npm run bench -- NAME [options]`. See README.md. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { table } from "../../cli/base/output.ts";
import { runInside } from "../lib/hosts/inside.ts";
import { flag, readOptions } from "../lib/options.ts";
import { CATALOG, type Kind, load } from "./catalog.ts";
import { build, provide } from "./needs.ts";
import { play } from "./play.ts";

const [kind, name = "--help", ...args] = process.argv.slice(2) as [Kind, ...string[]];
const names = Object.keys(CATALOG[kind]);

if (name === "--help" || name === "-h") {
  const rows = Object.entries(CATALOG[kind]).map(([one, [, about]]) => ({ one, about }));
  console.log(`npm run ${kind} -- NAME [options], or NAME --help\n`);
  console.log(table(rows, { one: "NAME", about: "WHAT IT DOES" }));
  process.exit(0);
}
if (!names.includes(name)) {
  console.error(
    `There is no ${kind === "bench" ? "benchmark" : kind} "${name}". There are: ${names.join(", ")}`,
  );
  process.exit(2);
}

const [, about] = CATALOG[kind][name];
const program = await load(kind, name);
const { needs, nodeFlags = [], method, options } = program;
const summary = `npm run ${kind} -- ${name} [options]\n${name} ${about}.`;
const { noBuild } = readOptions(
  method === undefined ? summary : `${summary}\n\n${method.trim()}`,
  { ...options, noBuild: flag("uses the build that is there") },
  args,
);
const own = args.filter((one) => one !== "--no-build");

async function playHere(): Promise<number> {
  // The listeners stay, so that a second signal does not interrupt the cleanup.
  const interrupted = new Promise((end) => process.on("SIGINT", end).on("SIGTERM", end));
  return play(name, program, own, { print: console.log, interrupted });
}

async function playInNewProcess(): Promise<number> {
  const main = ["--conditions=raft-source", "test/programs/main.ts", kind, name];
  const words = ["SKEP_TEST_PREPARED=1", process.execPath, ...nodeFlags, ...main, ...own];
  if (needs === "debian") {
    // The exit removes the Debian, with all that runs in it.
    for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
    return runInside(words);
  }
  const child = spawn("env", words, { stdio: "inherit" });
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, "exit");
  return code ?? 1;
}

if (process.env["SKEP_TEST_PREPARED"] === "1") process.exit(await playHere());
const builds = needs !== undefined && !noBuild;
if (builds) build();
await provide(needs);
// After a build, this process has outdated modules of it.
const isFit = !builds && needs !== "debian" && nodeFlags.length === 0;
process.exit(await (isFit ? playHere() : playInNewProcess()));
