import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { currentContext, type DockerEndpoint, readContext } from "./docker-context.ts";

/** Writes what `docker context create prod` does. */
function configWith(docker: object, files: readonly string[]): { DOCKER_CONFIG: string } {
  const folder = mkdtempSync(join(tmpdir(), "skep-context-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const id = createHash("sha256").update("prod").digest("hex");
  const [meta, tls] = [
    join(folder, "contexts/meta", id),
    join(folder, "contexts/tls", id, "docker"),
  ];
  mkdirSync(meta, { recursive: true });
  writeFileSync(join(meta, "meta.json"), JSON.stringify({ Name: "prod", Endpoints: { docker } }));
  if (files.length > 0) mkdirSync(tls, { recursive: true });
  for (const file of files) writeFileSync(join(tls, file), "");
  return { DOCKER_CONFIG: folder };
}

test.each<[string, object, readonly string[], Partial<DockerEndpoint>]>([
  ["ssh", { Host: "ssh://ops@box" }, [], { host: "ssh://ops@box" }],
  [
    "TLS without verification",
    { Host: "tcp://box:2376", SkipTLSVerify: true },
    [],
    { host: "tcp://box:2376", tls: true },
  ],
  [
    "client certificates",
    { Host: "tcp://box:2376", SkipTLSVerify: false },
    ["ca.pem", "cert.pem", "key.pem"],
    {
      host: "tcp://box:2376",
      tlsverify: true,
      tlscacert: expect.stringMatching(/ca\.pem$/),
      tlscert: expect.stringMatching(/cert\.pem$/),
      tlskey: expect.stringMatching(/key\.pem$/),
    },
  ],
])("reads a context with %s", (_name, docker, files, endpoint) => {
  expect(readContext("prod", configWith(docker, files))).toEqual(endpoint);
});

test("finds the current context, and says what is wrong with one", () => {
  const env = configWith({}, []);
  expect(currentContext(env)).toBe("default");
  expect(readContext("default", env)).toEqual({ host: "unix:///run/skep/skep.sock" });
  writeFileSync(join(env.DOCKER_CONFIG, "config.json"), '{"currentContext":"prod"}');
  expect(currentContext(env)).toBe("prod");
  expect(() => readContext("prod", env)).toThrow('context "prod" has no docker host');
  expect(() => readContext("other", env)).toThrow('context "other" not found');
  writeFileSync(join(env.DOCKER_CONFIG, "config.json"), "{");
  expect(() => currentContext(env)).toThrow("config.json: ");
});
