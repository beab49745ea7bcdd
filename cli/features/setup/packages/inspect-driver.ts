/** Finds out what a Debian package of Skep is for, and refuses any other file. */

import { once } from "node:events";
import { readFile, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { gunzip, zstdDecompress } from "node:zlib";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { reasonOf } from "../../../base/system-errors.ts";
import { decodeAr, decodeTar, type Tree, textOf } from "./archives.ts";
import { sha256Of } from "./cache-driver.ts";
import { ARCHITECTURES, type Architecture, INSTALLED } from "./layout.ts";

/** Skep's files take a fifth of it. */
const MAX_BYTES = 2 ** 30;
const UNPACK_TIMEOUT_MS = 120_000;
const START_OF_SKEPD = `${INSTALLED.root.slice(1)}/cli/bin/skepd.js`;

export interface ServerPackage {
  /** An absolute path. */
  readonly file: string;
  /** As `skep --version` prints it. */
  readonly version: string;
  /** The package for "all" has no runtime, and needs the system's Node.js. */
  readonly architecture: Architecture | "all";
  readonly sha256: string;
}

/** Says why a file that is not damaged can't be unpacked. */
class Unusable extends Error {}

export async function inspectPackage(file: string): Promise<ServerPackage> {
  const refusal = (reason: string): CliError =>
    new CliError(EXIT.failed, `cannot use the package ${file}: ${reason}`);
  const bytes = await read(file).catch((error: unknown) => {
    throw refusal(reasonOf(error));
  });
  const parts = await unpack(bytes).catch((error: unknown) => {
    if (error instanceof Unusable) throw refusal(error.message);
    throw refusal(`it is damaged (${reasonOf(error)}). Copy or build it again`);
  });
  const field = (name: string): string =>
    new RegExp(`^${name}:[ \\t]*(.*?)\\s*$`, "im").exec(parts.control)?.[1] ?? "";
  const wrong = (name: string, expected: string): CliError =>
    refusal(`its field ${name} is ${JSON.stringify(field(name))}, expected ${expected}`);

  if (field("Package") !== "skep") throw wrong("Package", '"skep"');
  if (!parts.data.has(START_OF_SKEPD)) throw refusal(`it lacks /${START_OF_SKEPD}`);
  const debianVersion = field("Version");
  if (!/^\d[A-Za-z0-9.+~-]*$/.test(debianVersion)) throw wrong("Version", "one such as 0.7.0");
  const architecture = [...ARCHITECTURES, "all" as const].find(
    (one) => one === field("Architecture"),
  );
  if (architecture === undefined) throw wrong("Architecture", "amd64, arm64 or all");
  const version = debianVersion.replace("~", "-");
  return { file: resolve(file), version, architecture, sha256: sha256Of(bytes) };
}

async function read(file: string): Promise<Buffer> {
  const found = await stat(file);
  // A pipe could be read only once.
  if (!found.isFile()) throw new Error("it is not a regular file");
  if (found.size > MAX_BYTES) throw new Error("it has more than 1 GiB");
  return readFile(file);
}

/** Unpacks all of it, so that the compression's checksums show any damage. */
async function unpack(bytes: Buffer): Promise<{ readonly control: string; readonly data: Tree }> {
  const members = decodeAr(bytes);
  if (members === undefined || !members.has("debian-binary")) {
    throw new Unusable(
      "it is not a Debian package. Expected a file such as skep_VERSION_amd64.deb",
    );
  }
  const part = async (start: string, wanted: string): Promise<Tree> => {
    const [name, packed] = [...members].find(([one]) => one.startsWith(start)) ?? [];
    if (name === undefined || packed === undefined) throw new Error(`it lacks ${start}`);
    const tar = await decompress(packed, name.slice(start.length + 1));
    return decodeTar(tar, (path) => path === wanted);
  };
  const control = textOf(await part("control.tar", "control"), "control");
  return { control, data: await part("data.tar", START_OF_SKEPD) };
}

async function decompress(packed: Buffer, ending: string): Promise<Buffer> {
  if (ending === "") return packed;
  if (ending === "gz") return promisify(gunzip)(packed, { maxOutputLength: MAX_BYTES });
  if (ending === "zst") return promisify(zstdDecompress)(packed, { maxOutputLength: MAX_BYTES });
  if (ending === "xz") return decompressXz(packed);
  throw new Unusable(`it is compressed as ${ending}, expected gz, xz or zst`);
}

/** dpkg-deb compresses with xz by default, which Node.js cannot read. */
async function decompressXz(packed: Buffer): Promise<Buffer> {
  const child = startProgram(["xz", "--decompress", "--stdout"], {
    stdio: ["pipe", "pipe", "ignore"],
    limitMs: UNPACK_TIMEOUT_MS,
  });
  // It may end before it has read everything; its exit code says why.
  child.stdin.on("error", () => {}).end(packed);
  const parts: Buffer[] = [];
  let bytes = 0;
  child.stdout.on("data", (part: Buffer) => {
    bytes += part.length;
    if (bytes > MAX_BYTES) child.kill("SIGKILL");
    else parts.push(part);
  });
  const [code] = await once(child, "close").catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") return [];
    throw new Unusable("it is compressed with xz. Install xz on this machine");
  });
  if (code !== 0 || bytes > MAX_BYTES) throw new Error("xz cannot unpack it");
  return Buffer.concat(parts);
}
