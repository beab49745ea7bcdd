/**
 * Watches for foreign changes to our rules and devices, such as `iptables -F` or a restarted
 * engine.
 */

import { abortWith } from "../../../../shared/node/abort-with.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { type Backoff, backoffMs } from "../../../../shared/util/backoff.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import {
  type BridgePort,
  FirewallChanges,
  type Removed,
  toldBy,
  touchedBy,
} from "./monitor-line.ts";

export interface WatcherOptions {
  readonly commands: Pick<NetCommands, "follow">;
  readonly clock: Clock;
  readonly isOwn: (pid: number, name: string) => boolean;
  readonly lacks: (removed: Removed) => boolean;
  readonly onPort: (port: BridgePort) => void;
  /** Called with "rules" if our own nftables tables have changed, and else with "other". */
  readonly onForeign: (what: "rules" | "other") => void;
  /** Called when another program has changed the firewall, whether or not our rules are affected. */
  readonly onFirewall: () => void;
}

const AGAIN: Backoff = { firstMs: 100, mostMs: 5_000 };
/** A monitor says nothing when it begins to listen. It does so within this time. */
const START_MS = 500;
/** `nft monitor` grows with every change that it hears of. It lasts this long after the first. */
const RULE_MONITOR_LIFE_MS = 300_000;
/** It then runs beside its successor, so that no change goes unheard and none needs a check. */
const OVERLAP_MS = 10_000;

/** Runs the monitors until `signal` aborts, and restarts one that ends. */
export async function watchForeign(options: WatcherOptions, signal: AbortSignal): Promise<void> {
  const { commands, clock, lacks, onPort, onForeign } = options;
  const keepUp = async (watched: "rules" | "other", follow: () => Promise<void>): Promise<void> => {
    let failures = 0;
    while (!signal.aborted) {
      const [isRestart, since] = [failures > 0, clock.now()];
      const started = clock.after(START_MS, () => {
        // Nothing has reported the changes since the last monitor ended.
        if (isRestart) onForeign(watched);
      });
      await follow();
      started.cancel();
      failures = clock.now() - since < AGAIN.mostMs ? failures + 1 : 1;
      // While a monitor keeps failing, these checks stand in for it.
      if (failures > 1) onForeign("other");
      await sleep(clock, backoffMs(AGAIN, failures), signal);
    }
  };
  const onDevice = (line: string): void => {
    const told = toldBy(line);
    if (told === "nothing") return;
    if (told !== "look" && told.kind === "port") onPort(told);
    else if (told === "look" || lacks(told)) onForeign("other");
  };
  await Promise.all([
    keepUp("rules", () => followRules(options, signal)),
    keepUp("other", () =>
      commands.follow("ip", ["monitor", "link", "address", "neigh"], onDevice, signal),
    ),
  ]);
}

/** Runs one `nft monitor` after the other, until one ends by itself or `signal` aborts. */
async function followRules(options: WatcherOptions, signal: AbortSignal): Promise<void> {
  const firewall = new FirewallChanges();
  for (;;) {
    const end = new AbortController();
    abortWith(end, [signal]);
    if ((await runRuleMonitor(options, firewall, end.signal)) === "ended") return end.abort();
    void sleep(options.clock, OVERLAP_MS, end.signal).then(() => end.abort());
  }
}

/** A monitor that is "old" goes on until `signal` aborts. */
function runRuleMonitor(
  options: WatcherOptions,
  firewall: FirewallChanges,
  signal: AbortSignal,
): Promise<"old" | "ended"> {
  const { commands, clock } = options;
  const read = ruleReader(options, firewall);
  let hasHeard = false;
  return new Promise((resolve, reject) => {
    const onAge = (): void => resolve(signal.aborted ? "ended" : "old");
    const onLine = (line: string): void => {
      if (!hasHeard) void sleep(clock, RULE_MONITOR_LIFE_MS, signal).then(onAge);
      hasHeard = true;
      read(line);
    };
    commands
      .follow("nft", ["--handle", "monitor"], onLine, signal)
      .then(() => resolve("ended"), reject);
  });
}

/**
 * Reads `nft monitor`, which prints a transaction's changes and then the process that made them.
 */
function ruleReader(
  { isOwn, onForeign, onFirewall }: WatcherOptions,
  firewall: FirewallChanges,
): (line: string) => void {
  let touched: "rules" | "other" | undefined;
  let isFirewall = false;
  return (line) => {
    // The monitor has lost events. Our own large transactions can cause that too.
    if (line.startsWith("# ERROR")) onForeign("other");
    if (touched !== "rules") touched = touchedBy(line) ?? touched;
    if (firewall.has(line)) isFirewall = true;
    const match = /^# new generation \d+ by process (\d+)(?: \((.*)\))?/.exec(line);
    if (match === null) return;
    const isForeign = !isOwn(Number(match[1]), match[2] ?? "");
    if (isForeign && touched !== undefined) onForeign(touched);
    if (isForeign && isFirewall) onFirewall();
    touched = undefined;
    isFirewall = false;
  };
}
