/** `skep stop`, `start` and `restart`. manager/features/stop/README.md says what they keep. */
import type { Command } from "commander";
import { carefulOption, type GuardOptions } from "../../api/guard-driver.ts";
import { type CliContext, parsed } from "../../context/context.ts";
import { DEFAULT_TIMEOUT_MS } from "../../project/convert/lifecycle.ts";
import { type ProjectChoice, withProjectChoice } from "../../project/names/read-project-driver.ts";
import {
  type DiscardOption,
  discardOption,
  findUnkept,
  keepBeforeStart,
  keepVolumes,
} from "./anonymous-volumes.ts";
import { chooseServices } from "./chosen-services.ts";
import { awaitStarted, changeServices, stopInOrder } from "./stop-driver.ts";

interface Options extends ProjectChoice, DiscardOption, GuardOptions {
  readonly detach?: boolean;
  /** Nanoseconds. */
  readonly timeout?: number;
}

const ABOUT = {
  stop: "Stop a stack or some services, and remember their replicas",
  start: "Start a stopped stack or some services, with what they depend on",
  restart: "Replace the tasks of a stack or of some services, as an update does",
} as const;

export function registerStop(program: Command, context: CliContext): void {
  for (const verb of ["stop", "start", "restart"] as const) {
    const detach = verb === "stop" ? "Do not wait, and stop all services at once" : "Do not wait";
    withProjectChoice(program.command(verb))
      .description(ABOUT[verb])
      .argument("[service|stack...]", "Default: the stack of this folder's Compose file")
      .option("-d, --detach", detach)
      .addOption(discardOption())
      .addOption(carefulOption())
      .addOption(parsed("--timeout <duration>", "Wait at most this long. Default: 10m"))
      .action(async (names: readonly string[], options: Options) => {
        const { services, named } = await chooseServices(context, names, options);
        const ids = services.map(({ ID }) => ID);
        if (verb === "start") await keepBeforeStart(context, ids, verb, options);
        const asked = verb === "start" || options.discardAnonVolumes ? [] : services;
        const { unkept, unchecked } = await findUnkept(context, asked, verb, options);
        await keepVolumes(context, unkept);
        const timeoutMs =
          options.timeout === undefined ? DEFAULT_TIMEOUT_MS : options.timeout / 1e6;
        // `skep plan` sets this variable. In a plan the end is reached at once, or never.
        const waits = options.detach !== true && process.env["SKEP_PLAN"] === undefined;
        if (verb === "stop" && waits) return stopInOrder(context, services, timeoutMs, unchecked);
        const request = {
          Services: ids,
          Again: named,
          ...(verb === "stop" && { Unchecked: unchecked }),
        };
        const changed = await changeServices(context, verb, request);
        if (waits) await awaitStarted(context, changed, timeoutMs, named.length === 0);
      });
  }
}
