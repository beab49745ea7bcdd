import { mkdirSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { unpackTar } from "modern-tar";
import { expect, test } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { packFolders } from "./pack-driver.ts";
import { bind, plan, service } from "./testing.ts";

function checkout(files: Record<string, number>): string {
  const folder = tempFolder();
  for (const [name, mode] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, "html", name)), { recursive: true });
    writeFileSync(join(folder, "html", name), name, { mode });
  }
  return folder;
}

/** @param stored the archive that the service has */
async function pack(folder: string, { stored, isBare, mounts = [], paths = new Map() } = {}) {
  const source = join(folder, "html");
  const Services = [service([bind(`${source}:/srv:ro`), ...mounts])];
  const folders = new Map([[source, { data: stored, uid: 0, gid: 0 }]]);
  const laptop = { folder, folders, seesProject: false };
  const running = stored ? plan(Services, laptop).spec.Services : [];
  const call = async () => ({ Spec: { Data: stored.toString("base64") } });
  const bareFolders = new Set(isBare ? [source] : []);
  const facts = {
    stack: "shop",
    homes: [],
    bareFolders,
    folder,
    spec: { Services },
    running,
    paths,
    files: new Map(),
  };
  return (await packFolders({ api: () => ({ call }) }, facts, [source])).get(source);
}

test("packs modes and links, and leaves out .git and what a service writes", async () => {
  const folder = checkout({ key: 0o600, run: 0o705, "up/x": 0o644, ".git/HEAD": 0o644 });
  symlinkSync("/etc/passwd", join(folder, "html/link"));
  const mounts = ["up", "new/db"].map((path) => bind(`${folder}/html/${path}:/${path}`));
  const { data, uid, secrets } = await pack(folder, { mounts });
  expect(secrets).toEqual([{ path: "key", mode: 0o600, data: Buffer.from("key") }]);
  const entries = (await unpackTar(gunzipSync(data))).map(
    ({ header }) =>
      `${header.name.replace(/\/$/, "")} ${header.linkname || header.mode.toString(8)}`,
  );
  expect(entries.join()).toBe("key 600,link /etc/passwd,new 755,new/db 755,run 755,up 755");
  expect(uid).toBe(process.getuid());
});

test("another checkout keeps the stored bytes, also if it lacks the folder", async () => {
  const { data } = await pack(checkout({ a: 0o644 }));
  const stored = gzipSync(gunzipSync(data), { level: 1 });
  expect((await pack(checkout({ a: 0o604 }), { stored })).data).toEqual(stored);
  expect((await pack(checkout({ b: 0o644 }), { stored })).data).not.toEqual(stored);
  const bare = checkout({ ".gitkeep": 0o644 });
  expect((await pack(bare, { stored, isBare: true })).data).toEqual(stored);
  const folder = checkout({});
  const paths = new Map([[join(folder, "html"), { Kind: "missing" }]]);
  expect((await pack(folder, { stored, paths })).data).toEqual(stored);
});

test("names the limit of a folder that is too large", async () => {
  const folder = checkout({ large: 0o644 });
  truncateSync(join(folder, "html/large"), 16_000_001);
  expect(await pack(folder)).toEqual({ why: "it has more than 16 MB or 5000 files" });
});
