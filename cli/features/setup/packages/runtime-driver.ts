/** Reads the Node.js that a package brings: Node's own build, or one from a folder. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { CliError, EXIT } from "../../../base/exit.ts";
import { decodeTar, type Entry, type Tree } from "./archives.ts";
import type { Runtime } from "./contents.ts";
import { nodeArchive, type Surroundings } from "./download-driver.ts";
import type { Architecture } from "./layout.ts";
import { buildName, NODE_RELEASE, type NodeRelease, OLDEST_NODE } from "./node-release.ts";

const NODE = "bin/node";
/** npm and the headers stay out. */
const NEEDED = [NODE, "LICENSE"];
/** Node's program or its library has its version after these bytes, for the inspector. */
const VERSION_MARK = "node.js/v";
/** By the field e_machine of an ELF header. */
const MACHINES: Readonly<Record<number, Architecture>> = { 62: "amd64", 183: "arm64" };

export async function officialRuntime(
  architecture: Architecture,
  surroundings: Surroundings,
  release: NodeRelease = NODE_RELEASE,
): Promise<Runtime> {
  const folder = buildName(release, architecture);
  const tar = await promisify(gunzip)(await nodeArchive(release, architecture, surroundings));
  const inner = (path: string): string => path.slice(folder.length + 1);
  const files = await decodeTar(tar, (path) => NEEDED.includes(inner(path)));
  const tree = new Map([...files].map(([path, entry]) => [inner(path), entry]));
  return { ...parseRuntime(folder, tree), version: release.version };
}

/** A Node.js that is linked dynamically finds its libraries in the folder's `lib`. */
export function readRuntime(folder: string): Runtime {
  const lib = join(folder, "lib");
  const libraries = existsSync(lib) ? readdirSync(lib).filter((name) => /\.so\b/.test(name)) : [];
  const paths = [...NEEDED, ...libraries.sort().map((name) => `lib/${name}`)].filter(
    (path) => existsSync(join(folder, path)) && statSync(join(folder, path)).isFile(),
  );
  const files = new Map(paths.map((path) => [path, { data: readFileSync(join(folder, path)) }]));
  return parseRuntime(folder, files);
}

function parseRuntime(source: string, files: Tree): Runtime {
  const refusal = (reason: string): CliError =>
    new CliError(EXIT.failed, `${source} is no runtime for a package: ${reason}`);
  const missing = NEEDED.find((path) => !files.has(path));
  const node = files.get(NODE);
  if (missing !== undefined || node === undefined || !("data" in node)) {
    throw refusal(`it lacks ${missing}`);
  }
  const isElf = node.data.length >= 20 && node.data.toString("latin1", 0, 4) === "\x7fELF";
  const architecture = isElf ? MACHINES[node.data.readUInt16LE(18)] : undefined;
  if (architecture === undefined) throw refusal(`${NODE} is not for Linux on amd64 or arm64`);
  const version = versionIn(files);
  if (version !== undefined && version.localeCompare(OLDEST_NODE, "en", { numeric: true }) < 0) {
    throw refusal(`it is Node.js ${version}, and Skep starts only with ${OLDEST_NODE} or later`);
  }
  const program: Entry = { data: node.data, isProgram: true };
  return { architecture, files: new Map(files).set(NODE, program) };
}

/** Searches the files, because the program may be for another architecture. */
function versionIn(files: Tree): string | undefined {
  for (const entry of files.values()) {
    if (!("data" in entry)) continue;
    const at = entry.data.indexOf(VERSION_MARK);
    if (at < 0) continue;
    const start = at + VERSION_MARK.length;
    return /^\d+\.\d+\.\d+/.exec(entry.data.toString("latin1", start, start + 20))?.[0];
  }
  return undefined;
}
