/** Turns npm's CycloneDX document on a checkout into the bill of materials of a release. */
import { CliError, EXIT } from "../../../base/exit.ts";
import { sha256Of } from "./cache-driver.ts";
import type { Runtime } from "./contents.ts";

interface Component {
  /** npm writes `name@version`. */
  readonly "bom-ref": string;
  readonly [field: string]: unknown;
}

export interface Sbom {
  readonly serialNumber?: string;
  readonly metadata: { readonly component: Component; readonly [field: string]: unknown };
  readonly components: readonly Component[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

/**
 * To npm, the packages in Skep's bundles are tools for development like the test runner. So this
 * keeps only those that the bundler has read, and adds the runtimes. The result has no random
 * serial number and no time of its own, so that two builds of a commit are equal.
 * @param bundled each package as `name@version`
 */
export function releaseSbom(
  { serialNumber: _random, ...ofCheckout }: Sbom,
  bundled: readonly string[],
  runtimes: readonly Runtime[],
  date: Date,
): Sbom {
  const libraries = [...new Set(bundled)].sort().map((id) => libraryOf(ofCheckout, id));
  const components = [...libraries, ...runtimes.map(nodeOf)];
  // npm names the project after the checkout's folder.
  const skep = { ...ofCheckout.metadata.component, name: "skep" };
  const isBundled = (id: string): boolean => bundled.includes(id);
  return {
    ...ofCheckout,
    metadata: {
      ...ofCheckout.metadata,
      timestamp: date.toISOString(),
      lifecycles: [{ phase: "build" }],
      component: skep,
    },
    components,
    dependencies: [
      { ref: skep["bom-ref"], dependsOn: components.map((component) => component["bom-ref"]) },
      ...ofCheckout.dependencies
        .filter(({ ref }) => isBundled(ref))
        .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter(isBundled) })),
    ],
  };
}

function libraryOf({ components }: Sbom, id: string): Component {
  const found = components.find((component) => component["bom-ref"] === id);
  if (found === undefined) {
    throw new CliError(
      EXIT.failed,
      `the build has ${id}, but package-lock.json does not. Run npm ci`,
    );
  }
  // The properties mark it as a tool for development, and the references may name a private mirror.
  const { properties: _properties, externalReferences: _references, ...library } = found;
  return { ...library, scope: "required" };
}

function nodeOf({ architecture, version, files }: Runtime): Component {
  const program = files.get("bin/node");
  if (program === undefined || !("data" in program)) throw new Error("the runtime lacks bin/node");
  return {
    "bom-ref": `node-${architecture}`,
    type: "platform",
    name: "node",
    description: `Node.js, in the Debian package and the archive for ${architecture}`,
    hashes: [{ alg: "SHA-256", content: sha256Of(program.data) }],
    licenses: [{ license: { id: "MIT" } }],
    ...(version !== undefined && {
      version,
      purl: `pkg:generic/node@${version}?arch=${architecture}`,
      cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
    }),
  };
}
