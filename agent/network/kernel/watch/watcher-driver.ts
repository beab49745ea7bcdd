/**
 * Watches for foreign changes to our rules and devices, such as `iptables -F` or a restarted
 * engine.
 */
import type { Clock } from "../../../../shared/clock.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { type BridgePort, type Removed, toldBy, touchedBy } from "./monitor-line.ts";

export interface WatcherOptions {
  readonly commands: NetCommands;
  readonly clock: Clock;
  readonly isOwn: (pid: number, name: string) => boolean;
  readonly lacks: (removed: Removed) => boolean;
  readonly onPort: (port: BridgePort) => void;
  /** Called with "rules" if our own nftables tables have changed, and else with "other". */
  readonly onForeign: (what: "rules" | "other") => void;
}

const AGAIN_MS = 5_000;

/** Runs the monitors until `signal` aborts, and restarts one that ends. */
export async function watchForeign(options: WatcherOptions, signal: AbortSignal): Promise<void> {
  const { commands, clock, lacks, onPort, onForeign } = options;
  const follow = async (
    command: "ip" | "nft",
    args: readonly string[],
    onLine: (line: string) => void,
  ): Promise<void> => {
    while (!signal.aborted) {
      await commands.follow(command, args, onLine, signal);
      // The monitor has ended, so it may have missed events.
      onForeign("other");
      await sleep(clock, AGAIN_MS, signal);
    }
  };
  const onDevice = (line: string): void => {
    const told = toldBy(line);
    if (told === "nothing") return;
    if (told !== "look" && told.kind === "port") onPort(told);
    else if (told === "look" || lacks(told)) onForeign("other");
  };
  await Promise.all([
    follow("nft", ["monitor"], ruleReader(options)),
    follow("ip", ["monitor", "link", "address", "neigh"], onDevice),
  ]);
}

/**
 * Reads `nft monitor`, which prints a transaction's changes and then the process that made them.
 */
function ruleReader({ isOwn, onForeign }: WatcherOptions): (line: string) => void {
  let touched: "rules" | "other" | undefined;
  return (line) => {
    if (touched !== "rules") touched = touchedBy(line) ?? touched;
    const match = /^# new generation \d+ by process (\d+)(?: \((.*)\))?/.exec(line);
    if (match === null) return;
    if (touched !== undefined && !isOwn(Number(match[1]), match[2] ?? "")) onForeign(touched);
    touched = undefined;
  };
}
