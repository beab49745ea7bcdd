import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { withFileIds } from "../../../shared/domain/specs/spec-parts.ts";
import { convertProject } from "../testing.ts";
import { configFilesOf } from "./declared-configs.ts";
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
  for (const name of ["app", "app/certs", "tls"]) mkdirSync(join(root, name));
  for (const name of ["app/own", "app/certs/key.pem", "tls/key.pem"])
    writeFileSync(join(root, name), "s3cret");
  for (const name of ["app/compose.yaml", "app/certs/cert.pem"])
    writeFileSync(join(root, name), "open");
  symlinkSync("tls/key.pem", join(root, "link"));
  const all = { ".": 0o755, tls: 0o755, "tls/key.pem": 0o644, ...modes };
  for (const [name, mode] of Object.entries(all)) chmodSync(join(root, name), mode);
  const stored = new Map();
  const call = async (path: string) => stored.get(path) ?? ANSWERS[path.split("?")[0]] ?? [];
  const context = { api: () => ({ call }), signal: new AbortController().signal };
  const folder = join(root, "app");
  const place = (text: string, running = []) => {
    const Services = [service([bind(`${join(folder, text)}:/key:ro`)])];
    const spec = { Networks: [], Secrets: [], Configs: [], Services };
    const sources = [{ name: "compose.yaml", text }];
    return placePaths(context, { stack: "shop", folder, spec, running, sources });
  };
  /** The file is under `configs:`. */
  const declare = (name: string, running = []) => {
    const path = join(folder, name);
    const project = {
      name: "shop",
      services: { app: { image: "app", configs: [{ source: "key" }] } },
      configs: { key: { file: path } },
    };
    const files = new Map([[path, { data: readFileSync(path), isExecutable: false }]]);
    const { spec } = convertProject(project, { files });
    const configFiles = configFilesOf(project);
    return placePaths(context, { stack: "shop", folder, spec, running, configFiles });
  };
  /** Stores the configs, and returns the services as the cluster would. */
  const deploy = ({ spec }) => {
    for (const Spec of spec.Configs) stored.set(`/configs/${Spec.Name}`, { Spec });
    return spec.Services.map((one) => withFileIds(one, ({ name }) => name));
  };
  return { root, place, declare, deploy };
}

const containerOf = ({ spec }) => spec.Services[0].TaskTemplate.ContainerSpec;

/** Returns all that `docker config inspect` tells. */
function configsText({ spec }): string {
  const data = spec.Configs.map(({ Data }) => Buffer.from(Data, "base64"));
  return data.map((bytes) => (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes)).join();
}

test.each([
  ["its mode", "../tls/key.pem", { "tls/key.pem": 0o640 }],
  ["its folder", "../tls/key.pem", { tls: 0o700 }],
  ["a folder further up", "../tls/key.pem", { ".": 0o750 }],
  ["the folder that its link leads to", "../link", { tls: 0o700 }],
  ["its mode, inside the project", "own", { "app/own": 0o600 }],
  ["its folder inside the project", "certs/key.pem", { "app/certs": 0o700 }],
])("a file that is private by %s becomes a secret", async (_, path, modes) => {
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
  ["the project's own public file, in a private project", "own", { app: 0o700 }],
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

test.each([
  ["../tls", { "tls/key.pem": 0o600 }],
  ["../tls", { tls: 0o700 }],
  ["certs", { "app/certs/key.pem": 0o600 }],
])("a private file in the folder %s is a secret inside its copy: %j", async (path, modes) => {
  const { place, deploy } = laptop(modes);
  const placed = await place(path);
  expect(placed.remarks).toEqual([]);
  expect(configsText(placed)).toContain("key.pem");
  expect(configsText(placed)).not.toContain("s3cret");
  expect(placed.spec.Secrets).toMatchObject([{ Data: btoa("s3cret") }]);
  expect(containerOf(placed).Secrets).toMatchObject([{ File: { Name: "/key/key.pem" } }]);
  expect((await place(path, deploy(placed))).spec).toEqual(placed.spec);
});

test("a checkout that lacks the folder keeps its copy and its secrets", async () => {
  const { root, place, deploy } = laptop({ "app/certs/key.pem": 0o600 });
  const placed = await place("certs");
  rmSync(join(root, "app/certs"), { recursive: true });
  const again = await place("certs", deploy(placed));
  expect([again.spec.Secrets, containerOf(again)]).toEqual([[], containerOf(placed)]);
});

test("a private file under configs: is a secret at the same path, in every checkout", async () => {
  const { root, declare, deploy } = laptop({ "app/own": 0o600 });
  const placed = await declare("own");
  expect(placed.spec.Configs).toEqual([]);
  expect(placed.spec.Secrets).toMatchObject([{ Data: btoa("s3cret") }]);
  expect(containerOf(placed).Configs).toBeUndefined();
  expect(containerOf(placed).Secrets).toEqual([
    {
      SecretName: placed.spec.Secrets[0].Name,
      File: { Name: "/key", UID: "0", GID: "0", Mode: 0o444 },
    },
  ]);
  chmodSync(join(root, "app/own"), 0o644);
  expect((await declare("own", deploy(placed))).spec).toEqual(placed.spec);
});

test.each([
  ["place", "certs/key.pem"],
  ["declare", "certs/key.pem"],
])("a private file that runs as a config stays one until it changes: %s", async (way, path) => {
  const machine = laptop({});
  const first = await machine[way](path);
  const running = machine.deploy(first);
  chmodSync(join(machine.root, "app/certs"), 0o700);
  expect((await machine[way](path, running)).spec).toEqual(first.spec);
  writeFileSync(join(machine.root, "app/certs/key.pem"), "renewed");
  const { spec } = await machine[way](path, running);
  expect([spec.Configs, spec.Secrets]).toMatchObject([[], [{ Data: btoa("renewed") }]]);
});

test("a folder whose private files run in configs stays there until it changes", async () => {
  const { root, place, deploy } = laptop({});
  const first = await place("certs");
  const running = deploy(first);
  chmodSync(join(root, "app/certs"), 0o700);
  expect((await place("certs", running)).spec).toEqual(first.spec);
  writeFileSync(join(root, "app/certs/cert.pem"), "renewed");
  expect(configsText(await place("certs", running))).not.toContain("s3cret");
});

test.each([
  ["place", "certs/key.pem"],
  ["place", "certs"],
  ["declare", "certs/key.pem"],
])(
  "what is too large for a secret is a config only under a private umask: %s %s",
  async (way, path) => {
    const machine = laptop({ "app/certs/key.pem": 0o600 });
    writeFileSync(join(machine.root, "app/certs/key.pem"), new Uint8Array(600_000));
    expect((await machine[way](path)).remarks).toMatchObject([{ verdict: "refused" }]);
    for (const name of ["own", "compose.yaml", "certs"])
      chmodSync(join(machine.root, "app", name), 0o700);
    const { spec, remarks } = await machine[way](path);
    expect([spec.Configs.length, remarks]).toEqual([1, []]);
  },
);
