/** `npm run package`: builds the files of a release in a checkout, and prints the packages' paths. */

import { once } from "node:events";
import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { text as readText } from "node:stream/consumers";
import { Command, InvalidArgumentError } from "commander";
import { SKEP_VERSION } from "../../../../shared/domain/version.ts";
import { packageFile } from "../../../../shared/node/package-file.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { asCliError, CliError, EXIT } from "../../../base/exit.ts";
import { writeArchive, writeDebian } from "./build-driver.ts";
import { sha256Of } from "./cache-driver.ts";
import { debianContents, type Runtime } from "./contents.ts";
import type { Surroundings } from "./download-driver.ts";
import { type Architecture, architectureOf } from "./layout.ts";
import { readOwnFiles } from "./own-files-driver.ts";
import { officialRuntime, readRuntime } from "./runtime-driver.ts";
import { releaseSbom } from "./sbom.ts";

const SUMS = "SHA256SUMS";
const SBOM = `skep-${SKEP_VERSION}.cdx.json`;
/** The build writes these lists. */
const BUNDLED = ["dist/bundled/programs.json", "dist/bundled/page.json"];
/** Skep's bundled packages are all among its devDependencies. */
const NPM_SBOM =
  "npm sbom --sbom-format=cyclonedx --sbom-type=application --package-lock-only --include=dev";

interface Options {
  readonly arch?: readonly Architecture[];
  readonly runtime?: readonly string[];
}

function addArchitectures(list: string, others: readonly Architecture[] = []): Architecture[] {
  const named = list.split(",").map((word) => {
    const architecture = architectureOf(word.trim());
    if (architecture === undefined) throw new InvalidArgumentError("Expected amd64 or arm64.");
    return architecture;
  });
  return [...new Set([...others, ...named])];
}

function note(text: string): void {
  process.stderr.write(text);
}

async function printedBy(words: readonly string[]): Promise<string> {
  const child = startProgram(words, { stdio: ["ignore", "pipe", "inherit"], isOwned: true });
  const [[code], output] = await Promise.all([once(child, "close"), readText(child.stdout)]);
  if (code !== 0) throw new CliError(EXIT.failed, `Command failed: ${words.join(" ")}`);
  return output;
}

async function lastLineOf(...words: readonly string[]): Promise<string> {
  return (await printedBy(words)).trim().split("\n").at(-1) ?? "";
}

/** The date of all files, so that two builds of a commit are equal. */
async function sourceDate(): Promise<Date> {
  process.env["SOURCE_DATE_EPOCH"] ||= await lastLineOf("git", "log", "-1", "--format=%ct");
  const seconds = process.env["SOURCE_DATE_EPOCH"];
  if (/^\d{1,10}$/.test(seconds)) return new Date(Number(seconds) * 1000);
  throw new CliError(EXIT.usage, `SOURCE_DATE_EPOCH is "${seconds}", expected seconds since 1970`);
}

async function build(folder: string, { arch = [], runtime = [] }: Options): Promise<void> {
  const mtime = await sourceDate();
  const runtimes = runtime.map(readRuntime);
  const all = [...arch, ...runtimes.map((one) => one.architecture)];
  const twice = all.find((one, at) => all.indexOf(one) !== at);
  if (twice !== undefined) throw new CliError(EXIT.usage, `two runtimes are for ${twice}`);
  const surroundings = { env: process.env, note, signal: new AbortController().signal };
  for (const one of arch) runtimes.push(await officialRuntime(one, surroundings));
  const ofImage = await imageRuntime(runtimes, surroundings);

  const out = resolve(folder);
  mkdirSync(out, { recursive: true });
  rmSync(join(out, SUMS), { force: true });
  // npm builds Skep before it packs.
  const tarball = join(out, await lastLineOf("npm", "pack", "--silent", "--pack-destination", out));
  // Scripts read the packages' paths by their lines' numbers, so no other file is named.
  console.log(tarball);
  const included = new Set(ofImage === undefined ? runtimes : [...runtimes, ofImage]);
  const files = [tarball, await writeSbom([...included], join(out, SBOM), mtime)];
  for await (const file of writePackages(runtimes, ofImage, out, mtime)) {
    files.push(file);
    console.log(file);
  }
  const sums = files.map((file) => `${sha256Of(readFileSync(file))}  ${basename(file)}\n`);
  writeFileSync(join(out, SUMS), sums.join(""));
}

/** The image is for this machine's architecture. Returns nothing if no image is to be built. */
async function imageRuntime(
  runtimes: readonly Runtime[],
  surroundings: Surroundings,
): Promise<Runtime | undefined> {
  if (process.env["WITHOUT_IMAGE"]) return undefined;
  const own = architectureOf(process.arch);
  if (process.platform !== "linux" || own === undefined) {
    note("The image can be built only on Linux, on amd64 or arm64.\n");
    return undefined;
  }
  return runtimes.find((one) => one.architecture === own) ?? officialRuntime(own, surroundings);
}

/** Yields the path of each file as soon as the file is complete. */
async function* writePackages(
  runtimes: readonly Runtime[],
  ofImage: Runtime | undefined,
  out: string,
  mtime: Date,
): AsyncIterable<string> {
  const skep = await readOwnFiles();
  yield await writeDebian(debianContents(skep, undefined), out, mtime);
  for (const one of runtimes) {
    yield await writeDebian(debianContents(skep, one), out, mtime);
    yield await writeArchive(skep, one, out, mtime);
  }
  if (ofImage === undefined) return;
  using folder = mkdtempDisposableSync(join(tmpdir(), "skep-image-"));
  const deb = await writeDebian(debianContents(skep, ofImage), folder.path, mtime);
  yield await lastLineOf(packageFile("deploy/package/image.sh"), deb, out);
}

async function writeSbom(runtimes: readonly Runtime[], file: string, date: Date): Promise<string> {
  const ofCheckout = JSON.parse(await printedBy(NPM_SBOM.split(" ")));
  const bundled = BUNDLED.flatMap((list) => JSON.parse(readFileSync(packageFile(list), "utf8")));
  const sbom = releaseSbom(ofCheckout, bundled, runtimes, date);
  writeFileSync(file, `${JSON.stringify(sbom, undefined, 2)}\n`);
  return file;
}

try {
  await new Command("npm run package --")
    .description(
      "Build Skep's packages, an SBOM and checksums. WITHOUT_IMAGE=1 leaves out the image",
    )
    .argument("[folder]", "Where to write them", "build")
    .option("--arch <list>", "Also packages with Node's own build: amd64, arm64", addArchitectures)
    .option(
      "--runtime <folder>",
      "Also packages with the Node.js in this folder",
      (folder: string, others: readonly string[] = []) => [...others, folder],
    )
    .action(build)
    .parseAsync();
} catch (error) {
  const known = asCliError(error);
  if (known === undefined) throw error;
  console.error(known.message);
  process.exitCode = known.exitCode;
}
