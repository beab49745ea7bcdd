/**
 * Removes unpacked layers that belong to no image. The next pull would take them for whole. The
 * engine itself decides which layers are unused.
 */
import { createHash } from "node:crypto";
import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { packTar } from "modern-tar";
import { readFileIfAny } from "../../../shared/node/atomic-file.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { unlessMissing } from "../../../shared/node/optional-files.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type EngineClient, EngineError, jsonLines } from "../../engine/client-driver.ts";
import type { EnginePullLine } from "../../engine/engine-types.ts";
import { imagePath } from "../../engine/image-reference.ts";
import { hasContainerdStore } from "../../engine/storage-driver.ts";
import type { Repair } from "../../engine/writes/engine-writes-driver.ts";

/** Covers a correction of the clock during the call. A layer that an image uses stays anyway. */
const CLOCK_MARGIN_MS = 10 * 60_000;
const UNCHECKED = "the layers of an interrupted pull, load or build were not checked";

export async function removeLooseLayers(repair: Repair, sinceMs: Instant): Promise<void> {
  const { engine, info, report, signal } = repair;
  if (await engine.isPodman(signal)) return removeFromPodman(repair);
  if (hasContainerdStore(info)) {
    // Every prune ends the leases by which interrupted pulls hold layers. No image has this label.
    const query = { filters: JSON.stringify({ label: ["skep.no-such-label"] }) };
    return engine.call("POST", "/images/prune", { query, timeoutMs: 0 }, signal);
  }
  const records = `${hostRoot()}${info.DockerRootDir}/image/${info.Driver}/layerdb/sha256`;
  const unlessForbidden = (error: NodeJS.ErrnoException): [] => {
    if (error.code !== "EACCES") throw error;
    report(`${UNCHECKED}, because skepd may not read ${records}`);
    return [];
  };
  const chains = await chainsSince(records, sinceMs - CLOCK_MARGIN_MS).catch(unlessForbidden);
  for (const chain of chains) await releaseChain(engine, chain, signal);
}

/** Podman's repair would also delete each image that it finds damaged, so this looks first. */
async function removeFromPodman({ engine, report, signal }: Repair): Promise<void> {
  const check = (repair: boolean): Promise<{ readonly Images?: object | null } | undefined> => {
    const query = { quick: true, repair, unreferenced_layer_max_age: "0s" };
    const request = { query, expected: [404], timeoutMs: 0 };
    return engine.call("POST", "/libpod/system/check", request, signal);
  };
  const found = await check(false);
  if (found === undefined) return report(`${UNCHECKED}, because that needs Podman 5.2`);
  const [damaged] = Object.keys(found.Images ?? {});
  if (damaged !== undefined) throw new Error(`the image ${damaged} is damaged`);
  await check(true);
}

/** Returns the digests of each new top layer and of those below it, the lowest first. */
async function chainsSince(records: string, sinceMs: Instant): Promise<readonly string[][]> {
  // Docker makes the folder with its first layer.
  const ids = (await readdir(records).catch(unlessMissing)) ?? [];
  const chains = new Map<string, string[]>();
  const parents = new Set<string | undefined>();
  for (const top of ids.filter((id) => /^[0-9a-f]{64}$/.test(id))) {
    if ((await stat(join(records, top))).mtimeMs < sinceMs) continue;
    const chain: string[] = [];
    for (let id: string | undefined = top; id !== undefined;) {
      chain.unshift(await readFile(join(records, id, "diff"), "utf8"));
      id = (await readFileIfAny(join(records, id, "parent")))?.replace("sha256:", "");
      parents.add(id);
    }
    chains.set(top, chain);
  }
  return [...chains].filter(([id]) => !parents.has(id)).map(([, chain]) => chain);
}

/**
 * Docker's classic store deletes a layer only with its last image. So this loads an image of these
 * layers, which needs none of their content, and removes it.
 */
async function releaseChain(
  engine: EngineClient,
  chain: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const rootfs = { type: "layers", diff_ids: chain };
  const config = JSON.stringify({ os: "linux", comment: "Skep's repair", config: {}, rootfs });
  const manifest = JSON.stringify([{ Config: "config.json", Layers: chain.map(() => "absent") }]);
  const files = Object.entries({ "config.json": config, "manifest.json": manifest });
  const entries = files.map(([name, body]) => ({ header: { name, size: body.length }, body }));
  await loadArchive(engine, await packTar(entries), signal);
  const id = `sha256:${createHash("sha256").update(config).digest("hex")}`;
  await engine.call("DELETE", imagePath(id), { timeoutMs: 0 }, signal);
}

export async function loadArchive(
  engine: EngineClient,
  archive: Uint8Array | Readable,
  signal: AbortSignal,
): Promise<void> {
  const request = { archive, headers: { "Content-Type": "application/x-tar" }, timeoutMs: 0 };
  const answer = await engine.stream("POST", "/images/load", request, signal);
  for await (const line of jsonLines<EnginePullLine>(answer)) {
    const error = line.errorDetail?.message ?? line.error;
    if (error !== undefined) throw new EngineError(500, error);
  }
}
