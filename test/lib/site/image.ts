/** Makes the image of the site in app/. */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { placeNode } from "../../../cli/local/engine-image.ts";
import { runCommand } from "../cluster.ts";
import { layOutBusybox } from "../engine.ts";
import { outputOf } from "../hosts/lan.ts";
import type { Host } from "../hosts.ts";
import { SITE_PORT } from "./app/echo.ts";

export const SITE_IMAGE = "skep-test/site:latest";
/** Flags of `docker service create`. The image itself has no health check. */
export const SITE_HEALTH: readonly string[] = [
  ...["--health-cmd", `wget -q -O /dev/null http://127.0.0.1:${SITE_PORT}/health`],
  ...["--health-interval", "2s", "--health-timeout", "20s", "--health-start-period", "1m"],
];

/** Writes the site as one file that Node.js runs without any package. */
export function bundleSite(outfile: string, app: "main" | "chat" = "main"): void {
  const entry = fileURLToPath(new URL(`./app/${app}.ts`, import.meta.url));
  buildSync({ entryPoints: [entry], outfile, bundle: true, platform: "node", format: "cjs" });
}

export async function loadSiteImage(hosts: readonly Host[]): Promise<void> {
  const [first] = hosts;
  if (first === undefined) return;
  const folder = mkdtempSync(join(first.folder, "image-"));
  try {
    const root = layOutBusybox(folder);
    const node = placeNode(root);
    bundleSite(join(root, "site.cjs"));
    const archive = join(folder, "image.tar");
    outputOf("this machine", ["tar"], await runCommand("tar", ["-C", root, "-cf", archive, "."]));
    const change = `CMD ["${node}", "/site.cjs"]`;
    await Promise.all(
      hosts.map((host) => host.engine("import", "--change", change, archive, SITE_IMAGE)),
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
