import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { needing } from "../../test/lib/later.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { fingerprintsOf, newSshKey, publicKeyOf } from "./ssh-keys.ts";

test("OpenSSH reads a new key, and agrees on its fingerprint", needing("ssh-keygen"), () => {
  const [file, key] = [join(tempFolder(), "key"), newSshKey()];
  writeFileSync(file, key, { mode: 0o600 });
  const keygen = (flag) => execFileSync("ssh-keygen", [flag, "-f", file], { encoding: "utf8" });
  expect(keygen("-y").trim()).toBe(publicKeyOf(key));
  const hash = keygen("-l").split(" ")[1];
  const hosts = `# a comment\n[store]:22 ${publicKeyOf(key)}\n`;
  expect(fingerprintsOf(hosts)).toEqual([`ssh-ed25519 ${hash}`]);
});

test("a key in another format, or a torn one, has no public key", () => {
  expect(publicKeyOf(newSshKey())).toMatch(/^ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI\S{43}$/);
  for (const text of ["", "-----BEGIN RSA PRIVATE KEY-----\nMIIB\n", newSshKey().slice(0, 70)])
    expect(publicKeyOf(text)).toBeUndefined();
});
