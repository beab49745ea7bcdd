// npm runs this script after `npm install` in a checkout, before it packs, and in the temporary
// clone from which it installs a git URL. The script builds Skep if the build's tools are there,
// and keeps the existing build if they are not (`npm install --omit=dev`, or the installed package).
//
// A global install from a git URL needs two more steps. npm runs `npm install` in the clone to get
// the build's tools, but that inner command inherits `--global`. It therefore installs no tools,
// and it replaces the package's global folder by a link to the clone. The outer command then
// unpacks the package through that link, and deletes the clone.
import { spawnSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = realpathSync(fileURLToPath(new URL("../..", import.meta.url)));
const {
  npm_config_global: globalOption,
  npm_config_location: locationOption,
  ...localEnvironment
} = process.env;
const isGlobal = globalOption === "true" || locationOption === "global";
const isTemporaryClone = root.includes("/_cacache/tmp/");
const hasTools = existsSync(join(root, "node_modules/esbuild"));
const isBuilt = existsSync(join(root, "dist/cli/skep.js"));

/** Runs npm on this folder, also during a global install. A failure ends the script. */
function npm(...args) {
  const options = { cwd: root, env: localEnvironment, stdio: "inherit" };
  const { status, error } = spawnSync("npm", args, options);
  if (status === 0) return;
  const reason = error === undefined ? "" : ` (${error.message})`;
  console.error(`Skep was not built: \`npm ${args.join(" ")}\` failed${reason}.`);
  process.exit(status ?? 1);
}

/** Puts back the empty folder into which the outer command unpacks the package. */
function removeGlobalLinkToClone() {
  const folder = join(process.env.npm_config_global_prefix, "lib/node_modules/skep");
  const isLink = existsSync(folder) && lstatSync(folder).isSymbolicLink();
  if (!isLink || realpathSync(folder) !== root) return;
  unlinkSync(folder);
  mkdirSync(folder);
}

// A global install and a git URL must yield working commands, with or without the tools.
const mustBuild = !isBuilt && (isGlobal || isTemporaryClone);
if (mustBuild && !hasTools) {
  npm("ci", "--include=dev", "--include=optional", "--ignore-scripts", "--no-audit", "--no-fund");
}
// npm runs this script twice in its clone, where one build is enough.
if (mustBuild || (hasTools && !isTemporaryClone)) npm("run", "--silent", "build");
if (isGlobal && isTemporaryClone) removeGlobalLinkToClone();
