/** `skep stop`, `start` and `restart`. manager/features/stop/README.md says what they keep. */
import type { Command } from "commander";
import { guard, questionsOf, withGuards } from "../../api/guard-driver.ts";
import { type CliContext, parsed } from "../../context/context.ts";
import { type ProjectChoice, withProjectChoice } from "../../project/names/read-project-driver.ts";
import { type TimeoutOption, timeoutMsOf } from "../../waiting/await-stack.ts";
import { chooseServices } from "./chosen-services.ts";
import { staleFileFacts } from "./stale-files-driver.ts";
import {
  awaitStarted,
  awaitStopped,
  changeServices,
  checkOf,
  discardOption,
  type StopOptions,
} from "./stop-driver.ts";

interface Options extends ProjectChoice, StopOptions, TimeoutOption {
  readonly detach?: boolean;
}

const ABOUT = {
  stop: "Stop a stack or some services, and remember their replicas",
  start: "Start a stopped stack or some services, with what they depend on",
  restart: "Replace the tasks of a stack or of some services, as an update does",
} as const;

export function registerStop(program: Command, context: CliContext): void {
  for (const verb of ["stop", "start", "restart"] as const) {
    withGuards(withProjectChoice(program.command(verb)))
      .description(ABOUT[verb])
      .argument("[service|stack...]", "Default: the stack of this folder's Compose file")
      .option("-d, --detach", "Do not wait")
      .addOption(discardOption())
      .addOption(parsed("--timeout <duration>", "Wait at most this long. Default: 10m"))
      .action(async (names: readonly string[], options: Options) => {
        const { services, named } = await chooseServices(context, names, options);
        const timeoutMs = timeoutMsOf(options);
        // `skep plan` sets this variable. In a plan the end is reached at once, or never.
        const waits = options.detach !== true && process.env["SKEP_PLAN"] === undefined;
        const request = {
          Services: services.map(({ ID }) => ID),
          Again: named,
          Discard: options.discardAnonVolumes === true,
        };
        if (verb !== "stop") {
          const facts = await staleFileFacts(context, verb, services, options);
          const foresee = () => questionsOf(checkOf(context, verb, request));
          await guard(context, options, facts, { foresee });
        }
        const changed = await changeServices(context, verb, request, options);
        if (!waits) return;
        if (verb === "stop") return awaitStopped(context, services, timeoutMs);
        await awaitStarted(context, changed, timeoutMs, named.length === 0, services);
      });
  }
}
