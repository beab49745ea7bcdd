/** Decides which files the Debian package and the plain archive have, and where. */
import { createHash } from "node:crypto";
import { posix } from "node:path";
import { gzipSync } from "node:zlib";
import { below, type Entry, type Tree, textOf } from "./archives.ts";
import { type Architecture, INSTALLED, RUNTIME } from "./layout.ts";
import { OLDEST_NODE } from "./node-release.ts";

export const SHELLS = {
  bash: "bash-completion/completions/skep",
  zsh: "zsh/vendor-completions/_skep",
  fish: "fish/vendor_completions.d/skep.fish",
} as const;

export interface Skep {
  readonly version: string;
  /** Those of the npm package. None depends on a platform. */
  readonly files: Tree;
  readonly help: Readonly<Record<"skep" | "skepd", string>>;
  /** By their paths below /usr/share. */
  readonly completions: Tree;
}

export interface Runtime {
  readonly architecture: Architecture;
  /** Only Node's own build has a known version. */
  readonly version?: string;
  /** `bin/node`, `LICENSE`, and in `lib` the libraries that do not come with the system. */
  readonly files: Tree;
}

export interface DebianContents {
  readonly name: string;
  readonly control: Tree;
  readonly data: Tree;
}

const SYSTEM_NODE = { node: "/usr/bin/node", depends: `nodejs (>= ${OLDEST_NODE})` };
/** What Node's own builds are linked to. */
const BUNDLED_NODE = {
  node: INSTALLED.node,
  depends: "libc6 (>= 2.28), libatomic1, libgcc-s1, libstdc++6",
};
const DOC = "usr/share/doc/skep";

const text = (content: string): Entry => ({ data: Buffer.from(content) });
const program = (content: string): Entry => ({ data: Buffer.from(content), isProgram: true });
const compressed = (content: string): Entry => ({ data: gzipSync(content, { level: 9 }) });

/** Without a runtime, the package is for all architectures and depends on the system's Node.js. */
export function debianContents(skep: Skep, runtime: Runtime | undefined): DebianContents {
  const { node, depends } = runtime === undefined ? SYSTEM_NODE : BUNDLED_NODE;
  const data = debianData(skep, runtime, node);
  const files = [...data].flatMap(([path, entry]) => ("data" in entry ? [{ path, ...entry }] : []));
  const values: Readonly<Record<string, string>> = {
    // In Debian's order a release comes after its candidates: 1.0.0~rc.1, 1.0.0.
    VERSION: skep.version.replace("-", "~"),
    ARCHITECTURE: runtime?.architecture ?? "all",
    SIZE: String(files.reduce((sum, file) => sum + Math.ceil(file.data.length / 1024), 0)),
    NODE: node,
    NODE_DEPENDS: depends,
  };
  const control = new Map<string, Entry>();
  for (const path of skep.files.keys()) {
    if (posix.dirname(path) !== "deploy/package/debian") continue;
    const filled = textOf(skep.files, path).replace(/@(\w+)@/g, (all, key) => values[key] ?? all);
    control.set(posix.basename(path), filled.startsWith("#!") ? program(filled) : text(filled));
  }
  const sums = files.map(
    (one) => `${createHash("md5").update(one.data).digest("hex")}  ${one.path}\n`,
  );
  control.set("md5sums", text(sums.join("")));
  return { name: `skep_${values["VERSION"]}_${values["ARCHITECTURE"]}.deb`, control, data };
}

function debianData(skep: Skep, runtime: Runtime | undefined, node: string): Tree {
  const read = (path: string): string => textOf(skep.files, path);
  const root = INSTALLED.root.slice(1);
  // All of Skep's files stay together, so that the installed CLI can package them again.
  const data = new Map([
    ...below(root, skep.files),
    ...below(`${root}/${RUNTIME}`, runtime?.files ?? new Map()),
    ...below(DOC, new Map([...skep.files].filter(([path]) => /^(docs\/|README)/.test(path)))),
    ...below("usr/share", skep.completions),
  ]);
  for (const command of ["skep", "skepd"] as const) {
    const script = `cli/bin/${command}.js`;
    // Not the first `node` on the PATH.
    data.set(`${root}/${script}`, program(read(script).replace(/^.*/, `#!${node}`)));
    data.set(INSTALLED[command].slice(1), { linkTo: `../lib/skep/${script}` });
  }
  const unit = read("deploy/systemd/skepd.service").replace("/usr/bin/env skepd", INSTALLED.skepd);
  for (const engine of ["docker", "libpod"]) {
    const dropIn = `${posix.dirname(INSTALLED.unitFile).slice(1)}/${engine}-.scope.d/skep.conf`;
    data.set(dropIn, text(read("deploy/systemd/container-scope.conf")));
  }
  const licences = ["LICENSE", "dist/licences.txt", "dist/web/licences.txt"].map(read);
  if (runtime !== undefined) licences.push(textOf(runtime.files, "LICENSE"));
  return data
    .set(INSTALLED.unitFile.slice(1), text(unit))
    .set(INSTALLED.config.slice(1), text(read("deploy/systemd/skepd.json")))
    .set("etc/needrestart/conf.d/skep.conf", text(read("deploy/systemd/needrestart.conf")))
    .set("usr/share/man/man1/skep.1.gz", manual(skep, "skep", 1, "services on many machines"))
    .set("usr/share/man/man8/skepd.8.gz", manual(skep, "skepd", 8, "the node agent of Skep"))
    .set(`${DOC}/examples`, { linkTo: "../../../lib/skep/deploy" })
    .set(`${DOC}/changelog.gz`, compressed(read("CHANGELOG.md")))
    .set(`${DOC}/copyright`, text(licences.join("\n")));
}

/** The manual page is the command's own help. */
function manual(skep: Skep, command: "skep" | "skepd", section: number, purpose: string): Entry {
  const help = skep.help[command]
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replace(/^[.']/gm, "\\&$&");
  const title = `.TH ${command} ${section} "" "Skep ${skep.version}"`;
  return compressed(`${title}\n.SH NAME\n${command} \\- ${purpose}\n.SH DESCRIPTION\n.nf\n${help}`);
}

/** One folder that runs wherever it is unpacked. */
export function archiveContents(skep: Skep, runtime: Runtime): Tree {
  const script = (name: string): Entry =>
    program(textOf(skep.files, `deploy/package/archive/${name}.sh`));
  return new Map([...skep.files, ...below(RUNTIME, runtime.files)])
    .set("bin/skep", script("command"))
    .set("bin/skepd", script("command"))
    .set("install", script("install"));
}
