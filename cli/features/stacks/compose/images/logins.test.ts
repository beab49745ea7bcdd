import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loginFor } from "../../../../project/logins-driver.ts";

const folder = mkdtempSync(join(tmpdir(), "skep-logins-"));
afterAll(() => rmSync(folder, { recursive: true }));

const HELPER = `#!/bin/sh
case "$(cat)" in
  known.test) echo '{"Username":"<token>","Secret":"t"}';;
  locked.test) echo the store is locked; exit 1;;
  *) echo credentials not found in native keychain; exit 1;;
esac
`;
writeFileSync(join(folder, "docker-credential-own"), HELPER, { mode: 0o755 });

async function login(image, config) {
  writeFileSync(
    join(folder, "config.json"),
    typeof config === "string" ? config : JSON.stringify(config),
  );
  const env = { DOCKER_CONFIG: folder, PATH: `${folder}${delimiter}${process.env["PATH"]}` };
  const header = await loginFor(image, env, new AbortController().signal);
  return header && JSON.parse(Buffer.from(header, "base64url").toString());
}

test("a registry gets its own login and no other's", async () => {
  const config = { auths: { "https://one.test:5000/v1/": { auth: btoa("me:a:b") } } };
  const expected = { username: "me", password: "a:b", serveraddress: "one.test:5000" };
  expect(await login("one.test:5000/shop:1", config)).toEqual(expected);
  expect(await login("one.test/shop", config)).toBeUndefined();
  expect(await login("one/shop", config)).toBeUndefined();
});

test("a credential helper is asked", async () => {
  const config = { credsStore: "own" };
  expect(await login("known.test/a", config)).toEqual({
    identitytoken: "t",
    serveraddress: "known.test",
  });
  expect(await login("other.test/a", config)).toBeUndefined();
  await expect(login("locked.test/a", config)).rejects.toThrow(
    "docker-credential-own: the store is locked",
  );
});

test("a broken file is named without its text", async () => {
  await expect(login("a", '{"auths": secret')).rejects.toThrow(
    /config\.json: expected JSON, as docker login writes it$/,
  );
});
