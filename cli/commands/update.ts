/** `skep update` decides how a service's update goes on. */
import type { Command } from "commander";
import { withAccept } from "../api/guard-driver.ts";
import type { CliContext } from "../context/context.ts";
import { fullServiceName } from "../project/names/named-services.ts";
import { act, type WaitOptions, withWait } from "../waiting/service-action.ts";

const DECISIONS = {
  promote: "Update the remaining tasks after a canary",
  resume: "Resume a paused update",
  abort: "Roll back to the version before the update",
} as const;

export function registerUpdate(program: Command, context: CliContext): void {
  const update = program.command("update").description("Control a service's update");
  for (const [name, help] of Object.entries(DECISIONS)) {
    withAccept(withWait(update.command(name).description(help)))
      .argument("<service...>")
      .action(async (names: string[], options: WaitOptions) => {
        for (const service of names)
          await act(context, await fullServiceName(context, service), `${name}-update`, options);
      });
  }
  update
    .command("pause")
    .description("Replace no further tasks until resume or abort")
    .argument("<service...>")
    .action(async (names: string[]) => {
      for (const service of names)
        await act(context, await fullServiceName(context, service), "pause-update", {
          detach: true,
        });
    });
}
