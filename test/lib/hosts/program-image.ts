/** Makes an image of real programs, with their libraries and busybox. */
import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { runCommand } from "../cluster.ts";
import { importRoot, layOutBusybox } from "../engine.ts";
import { findCommand } from "../machine.ts";
import type { Host } from "./host.ts";

/**
 * Puts each program into the image's /bin, and loads the image into the hosts' engines.
 *
 * @param programs commands of the system that runs the test, or paths
 * @param changes Dockerfile instructions
 */
export async function loadProgramImage(
  hosts: readonly Host[],
  image: string,
  programs: readonly string[],
  changes: readonly string[] = ['CMD ["sh"]'],
): Promise<void> {
  const [first] = hosts;
  if (first === undefined) return;
  const folder = mkdtempSync(join(first.folder, "image-"));
  try {
    const root = layOutBusybox(folder);
    for (const program of programs) {
      const path = program.startsWith("/") ? program : findCommand(program);
      if (path === undefined) throw new Error(`${program} is not installed`);
      const target = join(root, "bin", basename(path));
      rmSync(target, { force: true }); // may be a link to busybox
      cpSync(realpathSync(path), target);
      // ldd fails for a static program, which needs no library.
      const { stdout } = await runCommand("ldd", [path]);
      for (const [, library = ""] of stdout.matchAll(/(\/\S+) \(0x/g)) {
        cpSync(realpathSync(library), join(root, library));
      }
    }
    const engines = hosts.map((host) => host.engineAddress);
    importRoot(root, engines, image, changes);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
