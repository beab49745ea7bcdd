/** Makes an image of programs from Debian's packages, with only the files that they need. */
import { chownSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../cluster.ts";
import { layOutBusybox } from "../engine.ts";
import { type DebianRelease, debianRoot } from "./debian.ts";
import { SERVERS } from "./engines.ts";
import type { Host } from "./host.ts";
import { outputOf } from "./lan.ts";

export interface DebianImage {
  /** `SERVERS` by default. */
  readonly system?: DebianRelease;
  /** Paths in that system of programs and their plugins. The image also gets their libraries. */
  readonly programs: readonly string[];
  /** Other files and folders of that system. */
  readonly files?: readonly string[];
  /** Leaves out the paths in those folders that match. */
  readonly without?: RegExp;
  /** Files of this machine, by their paths in the image. */
  readonly copies?: Readonly<Record<string, string>>;
  /** Scripts for /bin, by name. */
  readonly scripts?: Readonly<Record<string, string>>;
  /** Empty folders, each with the id of its owner. */
  readonly folders?: Readonly<Record<string, number>>;
  /** Dockerfile instructions. */
  readonly changes: readonly string[];
}

export type WithEngine = Pick<Host, "folder" | "file" | "engine">;

export async function loadDebianImage(
  hosts: readonly WithEngine[],
  name: string,
  { system = SERVERS, programs, changes, ...more }: DebianImage,
): Promise<void> {
  const { files = [], copies = {}, scripts = {}, folders = {}, without } = more;
  const filter = (path: string): boolean => !without?.test(path);
  const [first] = hosts;
  if (first === undefined) return;
  const debian = await debianRoot(system);
  const folder = mkdtempSync(join(first.folder, "image-"));
  const root = layOutBusybox(folder, first.file("/bin/busybox"));
  const linked = await mustRun("chroot", debian, "ldd", ...programs);
  const libraries = [...linked.matchAll(/(\/\S+) \(0x/g)].map(([, path = ""]) => path);
  const paths = [...new Set([...programs, ...libraries, ...files])];
  // Links are resolved in that root, where they may be absolute.
  const reals = (await mustRun("chroot", debian, "realpath", ...paths)).split("\n");
  for (const [at, path] of paths.entries()) {
    cpSync(join(debian, reals[at] ?? path), join(root, path), { recursive: true, filter });
  }
  for (const [path, source] of Object.entries(copies)) cpSync(source, join(root, path));
  for (const [script, text] of Object.entries(scripts)) {
    writeFileSync(join(root, "bin", script), text, { mode: 0o755 });
  }
  for (const [path, owner] of Object.entries(folders)) {
    mkdirSync(join(root, path), { recursive: true });
    chownSync(join(root, path), owner, owner);
  }
  const archive = join(folder, "image.tar");
  await mustRun("tar", "-C", root, "-cf", archive, ".");
  const flags = changes.flatMap((change) => ["--change", change]);
  await Promise.all(hosts.map((host) => host.engine("import", ...flags, archive, name)));
  rmSync(folder, { recursive: true });
}

async function mustRun(command: string, ...args: readonly string[]): Promise<string> {
  return outputOf("this machine", [command, ...args], await runCommand(command, args));
}
