/** Small stand-ins for Skep's build and for Node.js, with the real files of deploy/. */
import { readdirSync, readFileSync } from "node:fs";
import { packageFile } from "../../../../shared/node/package-file.ts";
import type { Runtime, Skep } from "./contents.ts";
import type { Architecture } from "./layout.ts";

const MADE_UP = ["LICENSE", "CHANGELOG.md", "dist/licences.txt", "dist/web/licences.txt"];
const REAL = ["cli/bin", "deploy/package/archive", "deploy/package/debian", "deploy/systemd"];

export function smallSkep(version = "0.4.0", ...more: readonly string[]): Skep {
  const real = REAL.flatMap((folder) =>
    readdirSync(packageFile(folder)).map((name) => `${folder}/${name}`),
  );
  const files = new Map([
    ...real.map((path) => [path, { data: readFileSync(packageFile(path)) }] as const),
    ...[...MADE_UP, ...more].map((path) => [path, { data: Buffer.from(`${path}\n`) }] as const),
  ]);
  const help = { skep: "Usage: skep\n", skepd: "Usage: skepd\n" };
  return { version, files, help, completions: new Map() };
}

/** Its program is only the start of an ELF header. */
export function smallRuntime(architecture: Architecture): Runtime {
  const node = Buffer.alloc(64);
  node.write("\x7fELF", "latin1");
  node.writeUInt16LE(architecture === "amd64" ? 62 : 183, 18);
  const files = new Map([
    ["bin/node", { data: node, isProgram: true }],
    ["LICENSE", { data: Buffer.from("Node's licence\n") }],
  ]);
  return { architecture, files };
}
