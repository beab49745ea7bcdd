/** `npm run scenario -- NAME [options]` and `npm run bench -- NAME [options]`. See README.md. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { table } from "../../cli/output.ts";
import { runInside } from "../lib/hosts/inside.ts";
import { flag, readOptions } from "../lib/options.ts";
import { CATALOG, type Kind, load } from "./catalog.ts";
import { build, provide } from "./needs.ts";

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
const { needs, nodeFlags = [], options } = await load(kind, name);
const { noBuild } = readOptions(
  `npm run ${kind} -- ${name} [options]\n${name} ${about}.`,
  { ...options, noBuild: flag("uses the build that is there") },
  args,
);
if (needs !== undefined && !noBuild) build();
await provide(needs);

// A new process, since this one has loaded the modules of the build before.
const words = [...nodeFlags, "--import", "tsx", "test/programs/play-main.ts", kind, name];
words.push(...args.filter((one) => one !== "--no-build"));
if (needs === "debian") {
  // The exit removes the Debian, with all that runs in it.
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
  process.exit(await runInside([process.execPath, ...words]));
}
const child = spawn(process.execPath, words, { stdio: "inherit" });
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
const [code] = await once(child, "exit");
process.exit(code ?? 1);
