import { createCipheriv, createHmac } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { findHidden } from "./hidden.ts";
import { dataKeysOf, decrypt } from "./keys.ts";
import { readHiddenIn } from "./raft-driver.ts";
import { LOGIN, SECRETS } from "./testing.ts";

const KEY_FILE = "certificates/swarm-node.key";

function load(name) {
  const file = readFileSync(new URL(`testdata/${name}.json.gz`, import.meta.url));
  const swarm = JSON.parse(gunzipSync(file).toString());
  for (const path in swarm.files) swarm.files[path] = Buffer.from(swarm.files[path], "base64");
  return { ...swarm, wal: Object.keys(swarm.files).find((path) => path.endsWith(".wal")) };
}

/** Returns what the reader finds, by name. */
function read({ files, unlockKey, wanted }) {
  const folder = mkdtempSync(join(tmpdir(), "skep-swarm-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "raft/snap-v3-encrypted"), { recursive: true });
  for (const [path, bytes] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
  return byName(readHiddenIn(folder, unlockKey, wanted), wanted);
}

function byName({ secrets, logins, problem }, wanted) {
  const named = (objects, found, value) =>
    Object.fromEntries(
      objects.filter(({ ID }) => found.has(ID)).map(({ ID, Name }) => [Name, value(found.get(ID))]),
    );
  return {
    secrets: named(wanted.secrets, secrets, Buffer.from),
    logins: named(wanted.services, logins, String),
    problem,
  };
}

const ALL = { secrets: SECRETS, logins: { private: LOGIN, public: "" } };

test.each(["docker-20", "docker-28", "docker-20-autolock", "docker-28-autolock"])(
  "reads the secrets and logins of %s",
  (name) => expect(read(load(name))).toEqual(ALL),
);

test("needs the snapshot for what was written before the key changed", () => {
  const swarm = load("docker-28-autolock");
  const snapshots = Object.keys(swarm.files).filter((path) => path.endsWith(".snap"));
  expect(snapshots).not.toEqual([]);
  for (const path of snapshots) swarm.files[path] = swarm.files[path].subarray(0, 500);
  expect(read(swarm).secrets).not.toHaveProperty("binary");
});

test("reads with the pending key while the key changes", () => {
  const swarm = load("docker-28");
  const pending = swarm.files[KEY_FILE].toString().replace("raft-dek:", "raft-dek-pending:");
  swarm.files[KEY_FILE] = `${pending}\n${load("docker-20").files[KEY_FILE]}`;
  expect(read(swarm)).toEqual(ALL);
});

test("accepts nothing in another version than the API's", () => {
  const swarm = load("docker-20");
  for (const one of [...swarm.wanted.secrets, ...swarm.wanted.services]) one.Version.Index += 100;
  expect(read(swarm)).toEqual({ secrets: {}, logins: {} });
});

test("names a wrong unlock key and a missing file", () => {
  const swarm = load("docker-20-autolock");
  for (const unlockKey of ["", load("docker-28-autolock").unlockKey]) {
    expect(read({ ...swarm, unlockKey }).problem).toContain("unlock key does not open");
  }
  expect(read({ ...swarm, files: {} }).problem).toMatch(/swarm-node.key: no such file/);
});

test("reads up to a torn tail", () => {
  const swarm = load("docker-28");
  swarm.files[swarm.wal] = swarm.files[swarm.wal].subarray(0, -200);
  const { last: _, ...earlier } = SECRETS;
  expect(read(swarm).secrets).toEqual(earlier);
});

test("gives the right data or none, wherever the log is damaged", async () => {
  const { files, wal, wanted } = load("docker-28");
  const { keys } = dataKeysOf(files[KEY_FILE].toString(), "");
  const place = fc.nat(files[wal].length - 1);
  await fc.assert(
    fc.property(place, place, fc.nat(255), (at, end, byte) => {
      const log = Buffer.from(files[wal]).fill(byte, at, at + 1);
      const logs = [log.subarray(0, Math.max(at, end))];
      const { secrets, logins } = byName(findHidden({ snapshots: [], logs }, keys, wanted), wanted);
      expect(ALL).toMatchObject({ secrets, logins });
    }),
  );
});

test("opens a Fernet record only with its key", () => {
  const [key, iv] = [Buffer.from(Array.from({ length: 32 }, (_, at) => at)), Buffer.alloc(16, 7)];
  const cipher = createCipheriv("aes-128-cbc", key.subarray(16), iv);
  const head = Buffer.concat([Buffer.of(0x80), Buffer.alloc(8), iv]);
  const signed = Buffer.concat([head, cipher.update("hello"), cipher.final()]);
  const signature = createHmac("sha256", key.subarray(0, 16)).update(signed).digest();
  const token = `${Buffer.concat([signed, signature]).toString("base64url")}==`;
  const record = Buffer.concat([Buffer.of(0x08, 2, 0x12, token.length), Buffer.from(token)]);
  expect(String(decrypt(record, [Buffer.alloc(32), key]))).toBe("hello");
  expect(decrypt(record, [Buffer.alloc(32)])).toBeUndefined();
});
