import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { constants, gunzipSync, zstdCompressSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { decodeAr, encodeAr, textOf } from "./archives.ts";
import { ensureDebian, writeDebian } from "./build-driver.ts";
import { debianContents } from "./contents.ts";
import type { Architecture } from "./layout.ts";
import { serverPackages } from "./server-packages-driver.ts";
import { smallRuntime, smallSkep } from "./testing.ts";

/** @param edit changes the control file */
function deb(kind: Architecture | "all", version = "0.4.0", edit = (text: string) => text) {
  const runtime = kind === "all" ? undefined : smallRuntime(kind);
  const contents = debianContents(smallSkep(version), runtime);
  const data = Buffer.from(edit(textOf(contents.control, "control")));
  const control = new Map(contents.control).set("control", { data });
  return writeDebian({ ...contents, control }, tempFolder(), new Date(0));
}

function choose(architectures: Architecture[], files: string[], env = {}) {
  return serverPackages({ architectures, files, env, note() {}, signal: AbortSignal.abort() });
}

describe("of the user's packages", () => {
  test("each architecture gets its own, or else the one for all", async () => {
    const [all, arm] = [await deb("all", "1.0.0-rc.1"), await deb("arm64", "1.0.0-rc.1")];
    const chosen = await choose(["amd64", "arm64", "amd64"], [all, arm, arm]);
    expect([...chosen]).toMatchObject([
      ["amd64", { file: all, architecture: "all" }],
      ["arm64", { file: arm, version: "1.0.0-rc.1" }],
    ]);
  });

  test("the flag's go before the variable's", async () => {
    const [one, other] = [await deb("amd64"), await deb("amd64")];
    const env = { SKEP_PACKAGE: `${await deb("arm64")}:${one}` };
    expect((await choose(["amd64"], [], env)).get("amd64")?.file).toBe(one);
    expect((await choose(["amd64"], [other], env)).get("amd64")?.file).toBe(other);
  });

  const changed = async (change: (bytes: Buffer) => Uint8Array | string): Promise<string> => {
    const file = await deb("amd64");
    writeFileSync(file, change(readFileSync(file)));
    return file;
  };
  const edited = (from: string, to: string) =>
    deb("amd64", "0.4.0", (all) => all.replace(from, to));

  const withZstd = (change = (packed: Buffer): Uint8Array => packed): Promise<string> =>
    changed((all) => {
      const params = { [constants.ZSTD_c_checksumFlag]: 1 };
      const members = [...decodeAr(all)].map(([name, bytes]) =>
        name.endsWith(".gz")
          ? [name.replace(".gz", ".zst"), change(zstdCompressSync(gunzipSync(bytes), { params }))]
          : [name, bytes],
      );
      return encodeAr(new Map(members), new Date(0));
    });

  test("one that is compressed with zstd is read too", async () => {
    const chosen = await choose(["amd64"], [await withZstd()]);
    expect(chosen.get("amd64")).toMatchObject({ version: "0.4.0" });
  });

  test.each<[string, () => (string | Promise<string>)[], RegExp]>([
    ["another architecture", () => [deb("arm64")], /no package is for amd64.* is for arm64/],
    ["two versions", () => [deb("amd64"), deb("arm64", "0.5.0")], /versions 0.4.0 and 0.5.0/],
    ["two builds", () => [deb("amd64"), edited("admin", "misc")], /are both for amd64/],
    ["a missing file", () => ["/no/such.deb"], /such.deb: no such file/],
    ["a folder", () => [tempFolder()], /not a regular file/],
    ["an empty file", () => [changed(() => "")], /not a Debian package/],
    ["a page of text", () => [changed(() => "<html>")], /not a Debian package/],
    ["a cut file", () => [changed((all) => all.subarray(0, -100))], /damaged \(it ends too early/],
    [
      "a changed byte",
      () => [changed((all) => all.map((byte, at) => (at === all.length - 200 ? ~byte : byte)))],
      /it is damaged/,
    ],
    ["a cut zstd stream", () => [withZstd((all) => all.subarray(0, -2))], /it is damaged/],
    ["another program", () => [edited(": skep", ": vim")], /Package is "vim", expected "skep"/],
    ["i386", () => [edited("amd64", "i386")], /Architecture is "i386", expected amd64/],
    ["a command as the version", () => [edited("0.4.0", "1;id")], /Version is "1;id"/],
  ])("%s is refused", async (_name, files, reason) => {
    await expect(choose(["amd64"], await Promise.all(files()))).rejects.toThrow(reason);
  });
});

test("equal files give an equal package", async () => {
  expect(readFileSync(await deb("amd64"))).toEqual(readFileSync(await deb("amd64")));
});

test("a package with a runtime needs no other, and has its licence", () => {
  const { control, data } = debianContents(smallSkep(), smallRuntime("arm64"));
  const node = "/usr/lib/skep/runtime/bin/node";
  expect(textOf(control, "control")).not.toMatch(/nodejs|@[A-Z_]+@/);
  expect(textOf(control, "control")).toMatch(/^Depends: .*\blibatomic1\b/m);
  expect(textOf(control, "postinst")).toContain(`\n${node} -e`);
  expect(textOf(data, "usr/lib/skep/cli/bin/skepd.js").split("\n")[0]).toBe(`#!${node}`);
  expect(data.get(node.slice(1))).toMatchObject({ isProgram: true });
  expect(textOf(data, "usr/share/doc/skep/copyright")).toContain("Node's licence");
});

test("the cache builds again only for other contents, and drops what is long unused", async () => {
  const cache = tempFolder();
  const ensure = (...more: string[]) =>
    ensureDebian(smallSkep("0.4.0", ...more), smallRuntime("amd64"), cache, () => {});
  const first = await ensure();
  const { ino } = statSync(first);
  const second = await ensure("dist/new.js");
  expect(second).not.toBe(first);
  expect(statSync(await ensure()).ino).toBe(ino);
  utimesSync(dirname(first), 0, 0);
  const third = await ensure("dist/newer.js");
  const kept = readdirSync(cache).map((name) => join(cache, name));
  expect(kept.sort()).toEqual([dirname(second), dirname(third)].sort());
});
