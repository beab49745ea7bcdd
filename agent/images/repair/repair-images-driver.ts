/** Removes what interrupted pulls, loads and builds may have torn, so that the engine unpacks it again. */
import { createReadStream, createWriteStream } from "node:fs";
import { readdir, rename, rm, stat } from "node:fs/promises";
import { devNull } from "node:os";
import { basename, join } from "node:path";
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { readFileIfAny, syncDirectory, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { EngineError } from "../../engine/client-driver.ts";
import { imagePath, parseImageReference } from "../../engine/image-reference.ts";
import { flushEngine, hasContainerdStore } from "../../engine/storage-driver.ts";
import type { Repair } from "../../engine/writes/engine-writes-driver.ts";
import { isSuspect, makesImages } from "../../engine/writes/write-note.ts";
import { referencesOf } from "../brought.ts";
import { listImages, removeNames } from "../brought-driver.ts";
import type { EngineImage } from "../record-origins.ts";
import { emptyFilledVolumes } from "./filled-volumes-driver.ts";
import { loadArchive, removeLooseLayers } from "./loose-layers-driver.ts";

/** An export's errors for a layer that lacks data. Others, such as a full disk, say nothing about the image. */
const TORN_LAYER =
  /checksum failed|could not verify|digest did not match|unexpected EOF|overlay.*(no such file|invalid argument|too many levels)/i;

/** Exports take minutes, in which a build at the engine's socket may take an image's tag. */
async function currentImage(
  { engine, signal }: Repair,
  id: string,
): Promise<EngineImage | undefined> {
  return (await listImages(engine, signal)).find(({ Id }) => Id === id);
}

/** May be called again after a crash at any point. */
export async function repairImages(repair: Repair): Promise<void> {
  await emptyFilledVolumes(repair);
  const notes = repair.notes.filter(({ write }) => makesImages(write));
  if (notes.length === 0) return;
  repair.logger.warn(
    { calls: notes.map(({ write }) => write) },
    "checking images after a power cut",
  );
  try {
    await removeTorn({ ...repair, notes });
  } finally {
    await reloadArchives(repair);
  }
}

/** An archive holds no tags, because its load would take them from an image that is newer. */
async function reloadArchives({ engine, info, folder, signal }: Repair): Promise<void> {
  const names = (await readdir(folder)).filter((name) => name.endsWith(".tar"));
  const files = names.map((name) => join(folder, name));
  const dated = await Promise.all(
    files.map(async (file) => ({ file, at: (await stat(file)).mtimeMs })),
  );
  for (const { file } of dated.sort((a, b) => b.at - a.at)) {
    await loadArchive(engine, createReadStream(file), signal);
    for (const name of await savedTags(file)) {
      if ((await listImages(engine, signal)).flatMap(tagsOf).includes(name)) continue;
      const colon = name.lastIndexOf(":");
      const query = { repo: name.slice(0, colon), tag: name.slice(colon + 1) };
      await engine.call("POST", `${imagePath(basename(file, ".tar"))}/tag`, { query }, signal);
    }
    await flushEngine(info);
    await rm(file);
    await rm(`${file}.tags`, { force: true });
  }
}

async function savedTags(archive: string): Promise<readonly string[]> {
  return (await readFileIfAny(`${archive}.tags`))?.match(/\S+/g) ?? [];
}

function tagsOf(image: EngineImage): readonly string[] {
  return referencesOf({ ...image, RepoDigests: [] }).filter((name) => !name.includes("@"));
}

async function removeTorn(repair: Repair): Promise<void> {
  const { engine, notes, signal } = repair;
  await removeSuspects(repair);
  if (notes.some(({ earlierImages }) => earlierImages === undefined))
    repair.report("the images of an interrupted call were not checked");
  if (notes.some(({ write }) => write.kind === "build")) {
    // BuildKit would make new layers of torn files, with checksums that fit. Podman has no such cache.
    const request = { query: { all: true }, expected: [404], timeoutMs: 0 };
    await engine.call("POST", "/build/prune", request, signal);
  }
  await removeLooseLayers(repair, Math.min(...notes.map(({ sinceMs }) => sinceMs)));
}

async function removeSuspects(repair: Repair): Promise<void> {
  const { engine, notes, logger, signal } = repair;
  type Containers = readonly { readonly Id: string; readonly ImageID: string }[];
  const request = { query: { all: true } };
  const containers = await engine.call<Containers>("GET", "/containers/json", request, signal);
  const suspects = (await listImages(engine, signal)).filter(({ Id }) => isSuspect(Id, notes));
  const kept: string[] = [];
  for (const { Id: id } of suspects) {
    const image = await currentImage(repair, id);
    if (image === undefined) continue;
    const container = containers.find(({ ImageID }) => ImageID === id);
    if (container !== undefined) {
      await checkUsed(repair, image, container.Id);
      continue;
    }
    if (!(await prepareRemoval(repair, image))) continue;
    const left = await currentImage(repair, id);
    if (left === undefined) continue;
    const lost = (await comesBack(repair, left)) ? [] : tagsOf(left);
    if (!(await removeNames(engine, id, referencesOf(left), logger, signal))) kept.push(id);
    for (const name of lost)
      repair.report(`removed the damaged image ${name}; build or load it again`);
  }
  // A parent goes only with its last child.
  const torn = (await listImages(engine, signal)).find(({ Id }) => kept.includes(Id));
  if (torn !== undefined) throw new Error(`the engine does not remove the image ${torn.Id}`);
}

/** True if an archive or a registry has the image. Podman gives digests to local builds too. */
async function comesBack(repair: Repair, image: EngineImage): Promise<boolean> {
  if (hasContainerdStore(repair.info)) return true;
  if (await repair.engine.isPodman(repair.signal)) return isPulled(repair, image);
  return referencesOf(image).some((name) => name.includes("@"));
}

/** skepd flushes before each container that it sees, but the engine and its builder make others. */
async function checkUsed(repair: Repair, image: EngineImage, containerId: string): Promise<void> {
  const [name = image.Id] = referencesOf(image);
  const report = (state: string): void => repair.report(`${name} has a container, and ${state}`);
  if (hasContainerdStore(repair.info)) return report("containerd can't check its files");
  try {
    const cause = repair.notes.find((note) => isSuspect(image.Id, [note]));
    if (cause !== undefined && (await isTorn(repair, image)))
      repair.keep({ ...cause, write: { kind: "damaged", imageId: image.Id, name, containerId } });
  } catch (error) {
    report(`its check failed: ${messageOf(error)}`);
  }
}

/** Returns false for an image that is whole, and stays. */
async function prepareRemoval(repair: Repair, image: EngineImage): Promise<boolean> {
  // Docker's classic store and Podman check each unpacked file while they export it.
  if (!hasContainerdStore(repair.info)) return isTorn(repair, image);
  // containerd exports the packed layers, which it has synced, and can't check the unpacked ones.
  if (await isPulled(repair, image)) return true;
  const archive = join(repair.folder, `${image.Id}.tar`);
  const part = join(repair.folder, "image.part");
  const open = (): Writable => createWriteStream(part, { mode: 0o600, flush: true });
  try {
    await exportImage(repair, image.Id, open);
    const tags = tagsOf((await currentImage(repair, image.Id)) ?? image);
    // An earlier attempt may have removed some of the tags.
    const all = new Set([...(await savedTags(archive)), ...tags]);
    await writeFileAtomic(`${archive}.tags`, [...all].join("\n"), 0o600);
    await rename(part, archive);
  } finally {
    await rm(part, { force: true });
  }
  await syncDirectory(repair.folder);
  return true;
}

/** True if an interrupted pull for a task has brought the image. The next task pulls it again. */
async function isPulled({ engine, notes, signal }: Repair, { Id }: EngineImage): Promise<boolean> {
  for (const note of notes) {
    if (note.write.kind !== "pull" || !isSuspect(Id, [note])) continue;
    // A tag may name a local build by now, of which there is no other copy.
    if (parseImageReference(note.write.image).digest === null) continue;
    const path = `${imagePath(note.write.image)}/json`;
    const request = { expected: [400, 404] };
    const found = await engine.call<EngineImage | undefined>("GET", path, request, signal);
    if (found?.Id === Id) return true;
  }
  return false;
}

/** Also true for an image that has gone with its child. */
async function isTorn(repair: Repair, { Id: id }: EngineImage): Promise<boolean> {
  try {
    await exportImage(repair, id, () => createWriteStream(devNull));
    return false;
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    if (error.status !== 404 && !TORN_LAYER.test(error.message)) throw error;
    repair.logger.warn({ id, error: error.message }, "a power cut has damaged an image");
    return true;
  }
}

async function exportImage(
  { engine, signal }: Repair,
  id: string,
  open: () => Writable,
): Promise<void> {
  const request = { query: { names: id }, timeoutMs: 0 };
  const archive = await engine.stream("GET", "/images/get", request, signal);
  await pipeline(archive, open());
}
