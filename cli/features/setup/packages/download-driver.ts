/** Downloads Node's own build once, and uses it only if it has the pinned checksum. */
import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { writeFileAtomic } from "../../../../shared/node/atomic-file.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { reasonOf } from "../../../base/system-errors.ts";
import { cacheFolder, sha256Of } from "./cache-driver.ts";
import type { Architecture } from "./layout.ts";
import { buildName, type NodeRelease } from "./node-release.ts";

const OFFICIAL = "https://nodejs.org/dist";
/** An archive has about 60 MB. */
const MAX_BYTES = 256 * 2 ** 20;
const SILENCE_MS = 60_000;

export interface Surroundings {
  readonly env: NodeJS.ProcessEnv;
  /** Gets a line, with its end, before each slow step. */
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Returns the `.tar.gz`. */
export async function nodeArchive(
  release: NodeRelease,
  architecture: Architecture,
  { env, note, signal }: Surroundings,
  silenceMs: number = SILENCE_MS,
): Promise<Buffer> {
  const name = `${buildName(release, architecture)}.tar.gz`;
  const file = join(cacheFolder(env), name);
  const expected = release.sha256[architecture];
  const cached = existsSync(file) ? await readFile(file) : undefined;
  if (cached !== undefined && sha256Of(cached) === expected) return cached;

  const url = `${mirrorOf(env)}/v${release.version}/${name}`;
  const refusal = (reason: string): CliError =>
    new CliError(
      EXIT.failed,
      `cannot get Node.js from ${url}: ${reason}.\nTry again, name another mirror with ` +
        `SKEP_NODE_MIRROR, or download the file yourself to ${file}`,
    );
  if (cached !== undefined) note(`${file} has the wrong checksum, and is not used.\n`);
  await mkdir(dirname(file), { recursive: true });
  note(`Downloading ${url}\n`);
  const archive = await download(url, signal, silenceMs).catch((error: unknown) => {
    if (signal.aborted) throw new CliError(EXIT.interrupted, "");
    throw refusal(reasonOf(error instanceof Error ? (error.cause ?? error) : error));
  });
  const actual = sha256Of(archive);
  if (actual !== expected) throw refusal(`its SHA-256 is ${actual}, expected ${expected}`);
  await writeFileAtomic(file, archive, 0o644);
  return archive;
}

function mirrorOf(env: NodeJS.ProcessEnv): string {
  const mirror = env["SKEP_NODE_MIRROR"] || OFFICIAL;
  if (URL.canParse(mirror) && /^https?:\/\/[^@?#]+$/i.test(mirror))
    return mirror.replace(/\/+$/, "");
  const shown = JSON.stringify(mirror.replace(/\/\/.*@/, "//…@"));
  const expected = `a URL such as ${OFFICIAL}, without a password or a query`;
  throw new CliError(EXIT.usage, `SKEP_NODE_MIRROR is ${shown}, expected ${expected}`);
}

async function download(url: string, signal: AbortSignal, silenceMs: number): Promise<Buffer> {
  const stop = new AbortController();
  const silence = setTimeout(
    () => stop.abort(new Error(`nothing came for ${silenceMs / 1000} s`)),
    silenceMs,
  );
  try {
    const response = await fetch(url, {
      signal: AbortSignal.any([signal, stop.signal]),
      // fetch would unpack what a mirror calls gzip, and the checksum is of the packed file.
      headers: { "accept-encoding": "identity" },
    });
    if (!response.ok) throw new Error(`the answer is ${response.status} ${response.statusText}`);
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of response.body ?? []) {
      silence.refresh();
      chunks.push(chunk);
      size += chunk.length;
      if (size > MAX_BYTES) throw new Error(`the file has more than ${MAX_BYTES / 2 ** 20} MiB`);
    }
    return Buffer.concat(chunks);
  } finally {
    clearTimeout(silence);
    stop.abort();
  }
}
