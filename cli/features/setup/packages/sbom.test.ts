import { expect, test } from "vitest";
import { sha256Of } from "./cache-driver.ts";
import { releaseSbom } from "./sbom.ts";
import { smallRuntime } from "./testing.ts";

const DATE = new Date(0);
const fromNpm = (id: string) => ({
  "bom-ref": id,
  scope: "optional",
  properties: [{ name: "cdx:npm:package:development", value: "true" }],
  externalReferences: [{ type: "distribution", url: "https://mirror.example.com/a.tgz" }],
});
const CHECKOUT = {
  bomFormat: "CycloneDX",
  serialNumber: "urn:uuid:random",
  metadata: { timestamp: "now", component: { "bom-ref": "skep@1.0.0", name: "my-clone" } },
  components: ["pino@1.0.0", "split@1.0.0", "split@2.0.0", "vitest@1.0.0"].map(fromNpm),
  dependencies: [
    { ref: "skep@1.0.0", dependsOn: ["pino@1.0.0", "vitest@1.0.0"] },
    { ref: "pino@1.0.0", dependsOn: ["split@2.0.0", "vitest@1.0.0"] },
    { ref: "vitest@1.0.0", dependsOn: ["split@1.0.0"] },
  ],
};

test("lists each bundled package once, and nothing of the machine that built it", () => {
  expect(releaseSbom(CHECKOUT, ["split@2.0.0", "pino@1.0.0", "split@2.0.0"], [], DATE)).toEqual({
    bomFormat: "CycloneDX",
    metadata: {
      timestamp: "1970-01-01T00:00:00.000Z",
      lifecycles: [{ phase: "build" }],
      component: { "bom-ref": "skep@1.0.0", name: "skep" },
    },
    components: [
      { "bom-ref": "pino@1.0.0", scope: "required" },
      { "bom-ref": "split@2.0.0", scope: "required" },
    ],
    dependencies: [
      { ref: "skep@1.0.0", dependsOn: ["pino@1.0.0", "split@2.0.0"] },
      { ref: "pino@1.0.0", dependsOn: ["split@2.0.0"] },
    ],
  });
});

test("lists each runtime with its checksum, and with its version if that is known", () => {
  const runtimes = [{ ...smallRuntime("amd64"), version: "24.1.0" }, smallRuntime("arm64")];
  const { components, dependencies } = releaseSbom(CHECKOUT, [], runtimes, DATE);
  expect(components).toMatchObject(
    runtimes.map(({ files }) => ({ hashes: [{ content: sha256Of(files.get("bin/node").data) }] })),
  );
  expect(components.map(({ purl }) => purl)).toEqual([
    "pkg:generic/node@24.1.0?arch=amd64",
    undefined,
  ]);
  expect(dependencies).toEqual([{ ref: "skep@1.0.0", dependsOn: ["node-amd64", "node-arm64"] }]);
});

test("refuses a build with a package that the lock file lacks", () => {
  expect(() => releaseSbom(CHECKOUT, ["pino@1.0.1"], [], DATE)).toThrow("has pino@1.0.1, but");
});
