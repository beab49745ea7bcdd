/**
 * Builds the example's image from this machine's Node.js and the server's script, without a
 * registry.
 */
import {
  copyFileSync,
  mkdirSync,
  mkdtempDisposableSync,
  realpathSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { isRefusal } from "../../shared/node/docker-client/answers.ts";
import { BRIEF, runProgramSync } from "../../shared/node/programs/run.ts";
import { startProgram } from "../../shared/node/programs/start.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { ApiClient, targetFrom } from "../connection/api-client.ts";

const ANSWER_TIMEOUT_MS = 2000;

export async function answers(target: string, path: string): Promise<boolean> {
  const signal = AbortSignal.timeout(ANSWER_TIMEOUT_MS);
  try {
    const answer = await new ApiClient(targetFrom(target)).send({ method: "GET", path, signal });
    await text(answer);
    return !isRefusal(answer);
  } catch {
    return false;
  }
}

/** Whether the image is newer than the files in it. */
export async function isImageFresh(
  socketPath: string,
  tag: string,
  script: string,
): Promise<boolean> {
  const engine = new ApiClient(targetFrom(`unix://${socketPath}`));
  const image = await engine.find<{ readonly Created: string }>(`/images/${tag}/json`);
  // A package's files keep their old modification times when they are installed.
  const changes = [process.execPath, script].map((file) => statSync(file).ctimeMs);
  return image !== undefined && Date.parse(image.Created) > Math.max(...changes);
}

export async function buildExampleImage(
  socketPath: string,
  tag: string,
  script: string,
  signal: AbortSignal,
): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "skep-image-"));
  const root = folder.path;
  mkdirSync(join(root, "tmp"), { mode: 0o1777 });
  mkdirSync(join(root, "etc"));
  const node = placeNode(root);
  copyFileSync(script, join(root, "server.mjs"));
  writeFileSync(join(root, "etc/passwd"), "root:x:0:0:root:/:/nologin\n");
  await importTree(socketPath, root, tag, `CMD ["${node}", "/server.mjs"]`, signal);
}

/** @returns the binary's path in the tree */
export function placeNode(root: string): string {
  const node = "/usr/bin/node";
  place(root, realpathSync(process.execPath), node);
  for (const library of linkedLibraries(process.execPath)) place(root, library, library);
  return node;
}

function place(root: string, source: string, target: string): void {
  mkdirSync(join(root, dirname(target)), { recursive: true });
  copyFileSync(source, join(root, target));
}

export function linkedLibraries(binary: string): readonly string[] {
  const listed = runProgramSync(["ldd", binary], BRIEF);
  if (listed.code !== 0) return []; // a static binary
  return [...listed.stdout.matchAll(/(\/\S+)\s+\(0x/g)].map((match) => match[1] ?? "");
}

async function importTree(
  socketPath: string,
  root: string,
  tag: string,
  instruction: string,
  signal: AbortSignal,
): Promise<void> {
  const [repo = tag, version = "latest"] = tag.split(":");
  const tar = startProgram(["tar", "-C", root, "-c", "."], {
    stdio: ["ignore", "pipe", "inherit"],
    isOwned: true,
  });
  tar.on("error", (error) => tar.stdout.destroy(error));
  try {
    const engine = new ApiClient(targetFrom(`unix://${socketPath}`));
    const answer = await engine.stream("/images/create", {
      method: "POST",
      query: { fromSrc: "-", repo, tag: version, changes: instruction },
      headers: { "Content-Type": "application/x-tar" },
      body: tar.stdout,
      signal,
    });
    const told = await text(answer);
    if (told.includes('"error"')) throw new Error(told.trim());
  } catch (error) {
    if (signal.aborted) throw error;
    throw new CliError(EXIT.failed, `the engine refused the example's image: ${messageOf(error)}`);
  } finally {
    // It would wait for a reader, and this process for it.
    tar.kill();
  }
}
