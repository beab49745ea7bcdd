/** Puts the built images that services use into the cluster's repository. */

import { createHash } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ClusterBackupOrder } from "../../../shared/features/cluster-backups/backups-topic.ts";
import {
  IMAGES_FOLDER,
  IMAGES_INDEX,
  type SavedImage,
} from "../../../shared/features/cluster-backups/layout.ts";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Digest } from "../../../shared/util/ids.ts";
import { parseImageReference } from "../../engine/image-reference.ts";
import { byDigest } from "../../images/image-names.ts";
import type { Images } from "../../images/images-driver.ts";
import { HOST_IMAGE } from "../../runtime/process/process-plan.ts";
import { refusal } from "../../volumes/volume-store-driver.ts";
import { SHORT_CALL } from "../volume-backups/restic-driver.ts";
import type { OnBytes, Series } from "../volume-backups/series-driver.ts";
import type { UsedImages } from "./manager-driver.ts";
import { clusterSnapshots, type ImagesSnapshot, partTags, reusableImages } from "./snapshots.ts";

export type ImageSource = Pick<Images, "kept" | "has" | "contentsOf" | "store">;

export interface ImagesJob {
  readonly images: ImageSource;
  readonly used: UsedImages;
  readonly series: Series;
  readonly order: ClusterBackupOrder;
  readonly onBytes: OnBytes;
}

interface Found {
  readonly index: readonly SavedImage[];
  /** The size of each manifest, config and layer. */
  readonly contents: ReadonlyMap<Digest, number>;
  readonly warnings: readonly string[];
}

export interface SavedImages extends Pick<Found, "warnings"> {
  /** Undefined if no service uses a built image. */
  readonly snapshot: ImagesSnapshot | undefined;
  readonly bytes: number;
}

const DEPLOY_AGAIN = "Build it and deploy its service again";

export async function saveImages(job: ImagesJob, signal: AbortSignal): Promise<SavedImages> {
  const { series, order } = job;
  const found = await findImages(job, signal);
  const { index, contents } = found;
  const warnings = [...found.warnings, ...unpinnedWarnings(job.used)];
  const bytes = [...contents.values()].reduce((sum, size) => sum + size, 0);
  const files = [index.map(({ digest }) => digest), [...contents.keys()].sort()];
  const hash = createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 32);
  const reused = reusableImages(series.snapshots, order.series, hash);
  if (reused !== undefined) return { snapshot: reused, bytes, warnings };
  warnings.push(...(await refuseLoss(job, index, signal)));
  if (index.length === 0) return { snapshot: undefined, bytes, warnings };
  return { snapshot: { id: await copy(job, found, signal), hash }, bytes, warnings };
}

/** Skep resolves a name to a digest if a registry or the cluster has the image. */
function unpinnedWarnings({ current }: UsedImages): readonly string[] {
  const names = [...new Set(current)].filter((image) => {
    const { name, digest } = parseImageReference(image);
    return !digest && name !== HOST_IMAGE;
  });
  const what = "images without a digest are left out, and must come from a registry";
  return names.length === 0 ? [] : [`${what}: ${names.join(", ")}`];
}

/** An image that no manager keeps comes from a registry. */
async function findImages({ images, used }: ImagesJob, signal: AbortSignal): Promise<Found> {
  const current = byDigest(used.current);
  const index: SavedImage[] = [];
  const contents = new Map<Digest, number>();
  const warnings: string[] = [];
  for (const [digest, name] of byDigest([...used.all, ...used.current].sort())) {
    if (!(await images.has(name, signal))) continue;
    const source = images.kept.find((image) => image.digest === digest)?.source ?? "";
    try {
      for (const [part, size] of await images.contentsOf({ digest, name }, signal))
        contents.set(part, size);
      index.push({ digest, name, source });
    } catch (error) {
      signal.throwIfAborted();
      const fault = `the image ${name} is not whole: ${messageOf(error)}`;
      if (current.has(digest)) throw refusal(`${fault}. ${DEPLOY_AGAIN}`);
      warnings.push(`an earlier version of a service is left out, because ${fault}`);
    }
  }
  return { index, contents, warnings };
}

/**
 * Managers may lack an image after a restore. A backup without it would count as the newest, and
 * in time push out the only copy.
 *
 * @returns a warning if the last backup can't be read, which must not end all later ones
 */
async function refuseLoss(
  { series, order, used }: ImagesJob,
  index: readonly SavedImage[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const all = clusterSnapshots(series.snapshots);
  const last =
    all.findLast((one) => one.series === order.series) ??
    all.findLast(({ clusterId }) => clusterId === order.clusterId);
  const imagesId = last?.images?.id;
  if (!last || !imagesId || !series.snapshots.some(({ id }) => id.startsWith(imagesId))) return [];
  let text = "";
  const onLine = (line: string): boolean => {
    text += line;
    return true;
  };
  const args = ["dump", "--quiet", "--no-lock", imagesId, `/${IMAGES_FOLDER}/${IMAGES_INDEX}`];
  try {
    await series.restic.run(args, { ...SHORT_CALL, onLine }, signal);
  } catch (error) {
    signal.throwIfAborted();
    return [
      `the images of snapshot ${shortSnapshotId(last.id)} can't be read: ${messageOf(error)}`,
    ];
  }
  const current = byDigest(used.current);
  const lost = (JSON.parse(text) as readonly SavedImage[]).find(
    ({ digest }) => current.has(digest) && !index.some((image) => image.digest === digest),
  );
  if (lost === undefined) return [];
  const held = `which snapshot ${shortSnapshotId(last.id)} holds`;
  throw refusal(`no manager has the image ${lost.name}, ${held}. ${DEPLOY_AGAIN}`);
}

/** Hard links take no space, and keep the content while `skep image prune` runs. */
async function copy(
  { images, series, order, onBytes }: ImagesJob,
  { index, contents }: Found,
  signal: AbortSignal,
): Promise<string> {
  const cwd = await images.store.scratch();
  try {
    const folder = join(cwd, IMAGES_FOLDER);
    await images.store.linkInto(folder, contents.keys());
    await writeFile(join(folder, IMAGES_INDEX), `${JSON.stringify(index)}\n`);
    const args = ["--force", "--tag", partTags("images", order.series), IMAGES_FOLDER];
    return (await series.pass({ args, cwd, onBytes }, signal)).id;
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}
