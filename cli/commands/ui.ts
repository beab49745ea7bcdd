/** `skep ui` opens the web page of a cluster. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { SELF_PATH } from "../../shared/features/access/api.ts";
import { startProgram } from "../../shared/node/programs/start.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { parseCount, usageError } from "../base/units.ts";
import type { CliContext } from "../context/context.ts";
import { PageManager } from "../page/manager-driver.ts";
import { openPage } from "../page/page.ts";
import { registerUiToken } from "./ui-token.ts";

interface UiOptions {
  readonly port: string;
  readonly open: boolean;
  readonly folder?: string;
}

export function registerUi(program: Command, context: CliContext): void {
  const command = program
    .command("ui")
    .description("Open the cluster's web page")
    .option("--port <port>", "Port on 127.0.0.1; 0: any free one", "0")
    .option("--no-open", "Only print the page's address")
    .option("--folder <path>", "Take the page from this folder, to work on the page itself")
    .action((options: UiOptions) => ui(context, options));
  registerUiToken(command, context);
}

async function ui(context: CliContext, options: UiOptions): Promise<void> {
  const api = context.api();
  // Fails in the API's words where no manager answers.
  if ((await api.find("/skep/v1/page/index.html")) === undefined) {
    const why = "its managers run an older version, or are not Skep's";
    throw new CliError(EXIT.failed, `${api.target.name} has no web page: ${why}`);
  }
  if (options.folder !== undefined && !existsSync(join(options.folder, "index.html"))) {
    throw usageError("--folder", options.folder, "a folder with a built page, like dist/web");
  }
  const self = await api.find(SELF_PATH);
  context.nameCluster?.();
  const manager = new PageManager(api);
  const page = await openPage({
    target: manager,
    port: parseCount(options.port, "--port"),
    folder: options.folder,
    role: self?.Role,
    renewed: (address) => context.write(`For another browser: ${address}\n`),
  });
  context.write(`${page.address()}\nThis address works once. Ctrl-C ends the page.\n`);
  if (options.open) openBrowser(page.address());
  await manager.watch(context).finally(() => page.close());
}

function openBrowser(address: string): void {
  const opener = process.platform === "darwin" ? "open" : "xdg-open";
  const browser = startProgram([opener, address], {
    stdio: ["ignore", "ignore", "ignore"],
    detached: true,
    isOwned: true,
  });
  // Machines without a desktop have no xdg-open; the address is printed.
  browser.on("error", () => {});
  browser.unref();
}
