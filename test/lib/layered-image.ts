/** Images whose files show a lost write, and a power cut in the middle of their last layer. */
import { execFileSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packTar } from "modern-tar";
import { layOutBusybox } from "./engine.ts";
import type { Host } from "./hosts.ts";

export interface LayeredImage {
  readonly name: string;
  /** The path of a file for `docker load`. */
  readonly archive: string;
  /** The name and the content of a file in the second layer. */
  readonly payload: string;
}

/** An engine needs about a second to unpack so many. */
export const MANY_FILES = 10_000;

function pack(files: Readonly<Record<string, string | Uint8Array>>): Promise<Uint8Array> {
  const entries = Object.entries(files);
  return packTar(
    entries.map(([name, body]) => ({ header: { name, size: body.length, mode: 0o644 }, body })),
  );
}

export async function layeredImage(folder: string, lastFiles = 1): Promise<LayeredImage> {
  const payload = randomUUID();
  const name = `layered:${payload}`;
  const root = layOutBusybox(mkdtempSync(join(folder, "image-")));
  const last = Array.from({ length: lastFiles }, (_, at) => [`last-${payload}/${at}`, "x"]);
  const layers = {
    "base.tar": execFileSync("tar", ["-C", root, "-c", "."], { maxBuffer: 64 << 20 }),
    "payload.tar": await pack({ [payload]: payload }),
    "last.tar": await pack(Object.fromEntries(last)),
  };
  const digests = Object.values(layers).map(
    (layer) => `sha256:${createHash("sha256").update(layer).digest("hex")}`,
  );
  const config = JSON.stringify({
    os: "linux",
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    config: { Cmd: ["sleep", "1d"], StopSignal: "SIGKILL" },
    rootfs: { type: "layers", diff_ids: digests },
  });
  const manifest = [
    { Config: "config.json", RepoTags: [`docker.io/library/${name}`], Layers: Object.keys(layers) },
  ];
  const files = { ...layers, "config.json": config, "manifest.json": JSON.stringify(manifest) };
  const archive = `${root}.tar`;
  writeFileSync(archive, await pack(files));
  return { name, archive, payload };
}

/** The sync of another file commits the journal, as any database on that disk would. */
const AWAIT_FILES = `
root=$1
shift
for name; do
  until [ -n "$(find "$root" -name "$name" -print -quit -o -name 'last-*' -prune)" ]; do sleep 0.02; done
done
echo | dd of="$root/commit" conv=fsync`;

/** Cuts the power once the engine has made these files, and boots without engine and skepd. */
export async function cutAt(host: Host, ...names: readonly string[]): Promise<void> {
  await host.runOk("sh", "-c", AWAIT_FILES, "sh", host.engineRoot, ...names);
  host.powerOff();
  await host.boot();
}

/** Returns the sizes of the engine's files with this name. */
export function sizesOf(host: Host, name: string): Promise<string> {
  return host.runOk("find", host.engineRoot, "-name", name, "-printf", "%s ");
}
