/** `skep image push` and `skep image rm`: the images of a team's stack. */
import type { Command } from "commander";
import { pinOfUpload } from "../../../../shared/features/access/uploads.ts";
import type { CliContext } from "../../../context/context.ts";
import { findOwnEngine } from "./own-engine.ts";
import { uploadImage, uploadsPath } from "./upload-driver.ts";

interface StackOption {
  readonly stack: string;
}

export function registerUploads(image: Command, context: CliContext): void {
  image
    .command("push")
    .description("Upload images of this machine's engine to a team's stack")
    .argument("<image...>")
    .requiredOption("--stack <stack>", "The stack in which the name then means this image")
    .action(async (names: readonly string[], { stack }: StackOption) => {
      const nodes = await context.api().call("/nodes");
      const architectures = nodes.map((node) => node.Description?.Platform?.Architecture ?? "");
      const { run } = await findOwnEngine(context);
      for (const name of names) {
        const upload = await uploadImage(context, run, name, { stack, architectures });
        context.write(`${pinOfUpload(upload)}\n`);
      }
    });
  image
    .command("rm")
    .description("Forget uploads of a team's stack. Its services keep their images")
    .argument("<image...>")
    .requiredOption(
      "--stack <stack>",
      "The stack in which the name then means the registry's image",
    )
    .action(async (names: readonly string[], { stack }: StackOption) => {
      for (const name of names) {
        await context.api().call(uploadsPath(stack), { method: "DELETE", query: { name } });
        context.write(`${name}\n`);
      }
    });
}
