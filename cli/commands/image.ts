/** `skep image`: images that the nodes get from each other. */

import { createInterface } from "node:readline";
import type { Command } from "commander";
import type { LineOf } from "../../shared/contract/lookup.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { formatBytes } from "../../shared/util/size.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type OutputOptions, renderRows } from "../base/output.ts";
import { formatAgo } from "../base/units.ts";
import { type CliContext, withOutput } from "../context/context.ts";
import { registerUploads } from "../features/access/images/command.ts";

const COLUMNS = {
  Name: "IMAGE",
  Digest: "DIGEST",
  Size: "SIZE",
  BuiltOn: "BUILT ON",
  KeptAt: "KEPT",
  InUse: "IN USE",
};
const SHORT_DIGEST = "sha256:".length + 12;

export function registerImages(program: Command, context: CliContext): void {
  const image = program
    .command("image")
    .description("Manage images that nodes get from each other");
  withOutput(
    image.command("ls").description("List the images that this manager keeps for the nodes"),
  ).action(async (options: OutputOptions) => {
    const images = await context.api().call("/skep/v1/images");
    const rows = images.map(({ Name, Digest, Size, BuiltOn, KeptAt, InUse }) => ({
      Name,
      Digest: Digest.slice(0, SHORT_DIGEST),
      Size: formatBytes(Size),
      BuiltOn,
      KeptAt: formatAgo(KeptAt, context.now()),
      InUse: InUse ? "yes" : "no",
    }));
    context.write(renderRows(rows, COLUMNS, images, options));
  });
  image
    .command("prune")
    .description("Remove from all nodes the shared images that no service uses")
    .option("--json", "Print one JSON object per node")
    .action((options: { readonly json?: boolean }) => prune(context, options.json === true));
  registerUploads(image, context);
}

async function prune(context: CliContext, asJson: boolean): Promise<void> {
  const answer = await context.api().stream("/skep/v1/images/prune", { method: "POST" });
  const failed: string[] = [];
  let freed = 0;
  for await (const line of createInterface({ input: answer })) {
    const {
      Node,
      FreedBytes = 0,
      Error: error,
    } = JSON.parse(line) as LineOf<"POST /skep/v1/images/prune">;
    freed += FreedBytes;
    if (error !== undefined) failed.push(Node);
    const text = error === undefined ? `${formatBytes(FreedBytes)} freed` : `not pruned: ${error}`;
    context.write(asJson ? `${line}\n` : `${Node}: ${escapedLine(text)}\n`);
  }
  if (!asJson) context.write(`Total: ${formatBytes(freed)}\n`);
  if (failed.length > 0) throw new CliError(EXIT.failed, `not pruned: ${failed.join(", ")}`);
}
