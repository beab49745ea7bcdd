import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { placePaths } from "./place-paths-driver.ts";
import { bind, service } from "./testing.ts";

const ANSWERS = {
  "/info": { Swarm: { NodeID: "m1" } },
  "/nodes": [{ ID: "m1", Spec: { Role: "manager" }, Status: {} }],
  "/skep/v1/path": { Kind: "missing", HasContent: false, IsShared: false, Stamp: "" },
};

/** A laptop with the project `app`, and `tls/key.pem` and a link to it beside that. */
function laptop(modes: Record<string, number>) {
  // The folder above those of tempFolder() is private.
  const root = mkdtempSync(join(tmpdir(), "skep-privacy-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of ["app", "tls"]) mkdirSync(join(root, name));
  for (const name of ["app/own", "tls/key.pem"]) writeFileSync(join(root, name), "s3cret");
  symlinkSync("tls/key.pem", join(root, "link"));
  const all = { ".": 0o755, tls: 0o755, "tls/key.pem": 0o644, ...modes };
  for (const [name, mode] of Object.entries(all)) chmodSync(join(root, name), mode);
  const call = async (path: string) => ANSWERS[path.split("?")[0]] ?? [];
  const context = { api: () => ({ call }), signal: new AbortController().signal };
  const folder = join(root, "app");
  const place = (text: string, running = []) => {
    const Services = [service([bind(`${join(folder, text)}:/key:ro`)])];
    const spec = { Networks: [], Secrets: [], Configs: [], Services };
    const sources = [{ name: "compose.yaml", text }];
    return placePaths(context, { stack: "shop", folder, spec, running, sources });
  };
  return { root, place };
}

test.each([
  ["its mode", "../tls/key.pem", { "tls/key.pem": 0o640 }],
  ["its folder", "../tls/key.pem", { tls: 0o700 }],
  ["a folder further up", "../tls/key.pem", { ".": 0o750 }],
  ["the folder that its link leads to", "../link", { tls: 0o700 }],
])("a file outside the project that is private by %s becomes a secret", async (_, path, modes) => {
  const { spec, remarks } = await laptop(modes).place(path);
  expect([spec.Configs, remarks]).toEqual([[], []]);
  expect(spec.Secrets).toMatchObject([{ Data: btoa("s3cret") }]);
  expect(spec.Services[0].TaskTemplate.ContainerSpec).toEqual({
    Image: "app",
    Secrets: [
      { SecretName: spec.Secrets[0].Name, File: expect.objectContaining({ Name: "/key" }) },
    ],
  });
});

test.each([
  ["a public file outside the project", "../tls/key.pem", {}],
  ["a public folder outside the project", "../tls", {}],
  ["a folder beside the project, in a private home", "../tls", { ".": 0o750 }],
  ["the project's own file", "own", { "app/own": 0o600 }],
])("%s becomes a config", async (_, path, modes) => {
  const { spec } = await laptop(modes).place(path);
  expect([spec.Configs.length, spec.Secrets.length]).toEqual([1, 0]);
});

test("a secret stays one where the file has another mode", async () => {
  const { root, place } = laptop({ tls: 0o700 });
  const { spec } = await place("../tls/key.pem");
  chmodSync(join(root, "tls"), 0o755);
  expect((await place("../tls/key.pem", spec.Services)).spec).toEqual(spec);
});

test.each([{ "tls/key.pem": 0o600 }, { tls: 0o700 }])(
  "a folder outside the project is refused with the modes %j",
  async (modes) => {
    const { spec, remarks } = await laptop(modes).place("../tls");
    expect(spec.Configs).toEqual([]);
    expect(remarks).toMatchObject([
      { verdict: "refused", message: expect.stringMatching(/key.pem is private.*secrets:/) },
    ]);
  },
);
