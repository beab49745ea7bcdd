/** `npm run package`: builds Skep's packages in a checkout, and prints their paths. */

import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { text as readText } from "node:stream/consumers";
import { Command, InvalidArgumentError } from "commander";
import { packageFile } from "../../../../shared/node/package-file.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { asCliError, CliError, EXIT } from "../../../base/exit.ts";
import { writeArchive, writeDebian } from "./build-driver.ts";
import { debianContents } from "./contents.ts";
import { type Architecture, architectureOf } from "./layout.ts";
import { readOwnFiles } from "./own-files-driver.ts";
import { officialRuntime, readRuntime } from "./runtime-driver.ts";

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

async function lastLineOf(...words: readonly string[]): Promise<string> {
  const child = startProgram(words, { stdio: ["ignore", "pipe", "inherit"], isOwned: true });
  const [[code], output] = await Promise.all([once(child, "close"), readText(child.stdout)]);
  if (code !== 0) throw new CliError(EXIT.failed, `Command failed: ${words.join(" ")}`);
  return output.trim().split("\n").at(-1) ?? "";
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
  const note = (text: string): void => void process.stderr.write(text);
  const surroundings = { env: process.env, note, signal: new AbortController().signal };
  for (const one of arch) runtimes.push(await officialRuntime(one, surroundings));

  const out = resolve(folder);
  mkdirSync(out, { recursive: true });
  // npm builds Skep before it packs.
  console.log(join(out, await lastLineOf("npm", "pack", "--silent", "--pack-destination", out)));
  const skep = await readOwnFiles();
  const deb = await writeDebian(debianContents(skep, undefined), out, mtime);
  console.log(deb);
  for (const one of runtimes) {
    console.log(await writeDebian(debianContents(skep, one), out, mtime));
    console.log(await writeArchive(skep, one, out, mtime));
  }
  if (process.env["WITHOUT_IMAGE"]) return;
  if (process.platform !== "linux") return note("The image can be built only on Linux.\n");
  console.log(await lastLineOf(packageFile("deploy/package/image.sh"), deb, out));
}

try {
  await new Command("npm run package --")
    .description("Build Skep's packages. WITHOUT_IMAGE=1 leaves out the image, which takes longest")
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
