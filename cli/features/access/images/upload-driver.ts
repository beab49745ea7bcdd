/** Uploads an image of an engine to a team's stack: only the layers that the stack lacks. */
import { once } from "node:events";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import {
  parseUploadName,
  type StackUploads,
  UPLOADS_PATH,
  type Upload,
  type UploadAnswer,
  type UploadRequest,
} from "../../../../shared/features/access/uploads.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { megabytesOf } from "../../../../shared/util/size.ts";
import { NEW_IMAGE_TIMEOUT_MS } from "../../../api/stack-api.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { type CliContext, warn } from "../../../context/context.ts";
import { progressPrinter } from "../../../context/follow-progress.ts";
import type { EngineImage } from "../../../project/build-driver.ts";
import { runDocker } from "../../../project/docker-driver.ts";
import { imageArchitectureOf, type OwnEngine, orNothing } from "./own-engine.ts";
import { gzipOf, readSavedImage, type SavedImage } from "./saved-image.ts";

export interface Destination {
  readonly stack: string;
  /** The architecture of each node, as its kernel names it. */
  readonly architectures: readonly string[];
}

/** The manager forgets the layers of an unfinished upload after an hour, and when it restarts. */
const MAX_ROUNDS = 3;

export function uploadsPath(stack: string): `${typeof UPLOADS_PATH}/${string}` {
  return `${UPLOADS_PATH}/${encodeURIComponent(stack)}`;
}

/** Returns undefined for a stack of no team. */
export async function readUploads(
  context: CliContext,
  stack: string,
): Promise<StackUploads | undefined> {
  const path = `${UPLOADS_PATH}?${new URLSearchParams({ stack })}` as const;
  return (await context.api().find(path))?.[0];
}

/** Returns undefined if the engine lacks the image. */
export async function inspectImage(
  context: CliContext,
  engine: OwnEngine["run"],
  image: string,
): Promise<EngineImage | undefined> {
  const args = ["image", "inspect", "--format", "{{json .}}", "--", image];
  const json = await runDocker(context, args, { ...engine, failure: "" }).catch(orNothing(context));
  if (json === undefined) return undefined;
  const found: EngineImage = JSON.parse(json);
  // Podman's id has no prefix.
  return { ...found, Id: `sha256:${found.Id.replace(/^sha256:/, "")}` };
}

/** @param id of a build that a deploy has just made. By default, the image that has the name now */
export async function uploadImage(
  context: CliContext,
  engine: OwnEngine["run"],
  image: string,
  to: Destination,
  id?: string,
): Promise<Upload> {
  const Name = parseUploadName(image);
  const EngineID = id ?? (await inspectImage(context, engine, Name))?.Id;
  if (EngineID === undefined) {
    throw new CliError(
      EXIT.notFound,
      `this machine's engine has no image ${Name}. Build or pull it first`,
    );
  }
  const ask = async (more: Pick<UploadRequest, "Config">): Promise<UploadAnswer> => {
    const answer = await context.api().call(uploadsPath(to.stack), {
      method: "POST",
      body: { Name, EngineID, Built: id !== undefined, ...more },
      signal: context.signal,
      timeoutMs: NEW_IMAGE_TIMEOUT_MS,
    });
    for (const warning of answer.Warnings) warn(context, warning);
    return answer;
  };
  const { Image: known } = await ask({});
  if (known !== undefined) return known;
  await using scratch = await mkdtempDisposable(join(tmpdir(), "skep-upload-"));
  const folder = scratch.path;
  // By id, because the name may move meanwhile.
  const saved = await save(context, engine, EngineID, folder);
  checkPlatform(Name, saved.platform, to.architectures);
  for (let round = 0; ; round++) {
    const { Image, Missing } = await ask({ Config: saved.config.toString("base64") });
    if (Image !== undefined) return Image;
    if (round === MAX_ROUNDS) {
      throw new CliError(
        EXIT.failed,
        `${Name}: the manager keeps losing its layers. Does the address lead to several managers?`,
      );
    }
    await sendLayers(context, to.stack, Name, saved, Missing);
  }
}

/** Gives the name to the stack's upload with this digest, unless another one has taken it from `own`. */
export async function yieldUpload(
  context: CliContext,
  stack: string,
  own: Upload,
  digest: string,
): Promise<void> {
  const { Uploads = [] } = (await readUploads(context, stack)) ?? {};
  const named = Uploads.filter(({ Name }) => Name === own.Name);
  const winner = named.find(({ Digest }) => Digest === digest);
  if (winner === undefined || winner === named[0] || named[0]?.Digest !== own.Digest) return;
  const body = { Name: own.Name, EngineID: winner.EngineID };
  await context.api().call(uploadsPath(stack), { method: "POST", body });
}

/** Goes through the docker CLI, which reaches an engine in a virtual machine too. */
async function save(
  { signal }: CliContext,
  { flags, env }: OwnEngine["run"],
  id: string,
  folder: string,
): Promise<SavedImage> {
  const docker = startProgram(["docker", ...flags, "save", id], {
    env,
    signal,
    killSignal: "SIGTERM",
    stdio: ["ignore", "pipe", "pipe"],
  });
  const reading = readSavedImage(docker.stdout, folder);
  // Otherwise docker would wait for a reader.
  reading.catch(() => docker.stdout.destroy());
  const [read, ended, said] = await Promise.allSettled([
    reading,
    once(docker, "close"),
    text(docker.stderr),
  ]);
  if (signal.aborted) throw new CliError(EXIT.interrupted, "interrupted");
  const isDone = ended.status === "fulfilled" && ended.value[0] === 0;
  if (isDone && read.status === "fulfilled") return read.value;
  const reasons = [
    said.status === "fulfilled" && said.value.trim(),
    read.status === "rejected" && messageOf(read.reason),
  ];
  throw new CliError(
    EXIT.failed,
    `docker save into ${tmpdir()} failed: ${reasons.filter(Boolean).join(": ")}`,
  );
}

function checkPlatform(name: string, platform: string, architectures: readonly string[]): void {
  const wanted = [
    ...new Set(architectures.filter(Boolean).map((one) => `linux/${imageArchitectureOf(one)}`)),
  ];
  if (wanted.length === 0 || wanted.includes(platform)) return;
  const remedy = `Build it with --platform ${wanted[0]}, or set that as the service's platform`;
  throw new CliError(
    EXIT.failed,
    `${name} is for ${platform}: expected ${wanted.join(" or ")}, as the nodes have. ${remedy}`,
  );
}

async function sendLayers(
  context: CliContext,
  stack: string,
  name: string,
  { layers }: SavedImage,
  missing: readonly string[],
): Promise<void> {
  const files = [...layers].filter(([digest]) => missing.includes(digest));
  const size = files.reduce((sum, [, file]) => sum + file.size, 0);
  const what = `Uploading ${name}, ${files.length} of ${layers.size} layers`;
  const print = progressPrinter(context);
  let bytes = 0;
  const onBytes = (count: number): void => {
    bytes += count;
    print(name, `${what}: ${megabytesOf(bytes, size)}`);
  };
  try {
    for (const [digest, file] of files) {
      const body = await gzipOf(file, onBytes);
      const headers = { "Content-Type": "application/gzip" };
      await context
        .api()
        .call(`${uploadsPath(stack)}/layers/${digest}`, {
          method: "PUT",
          headers,
          body,
          signal: context.signal,
        })
        .finally(() => body.destroy());
    }
  } finally {
    print("", "");
  }
}
