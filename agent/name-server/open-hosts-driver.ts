/** Adds the addresses of previews' open hosts to the host's rules. */
import { SerialQueue } from "../../shared/node/slots.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { NetCommands } from "../network/kernel/commands/commands-driver.ts";
import { openingScript } from "../network/kernel/limits/plan-confined.ts";
import type { NameResolverOptions } from "./name-resolver-driver.ts";

/** Equal answers share one run of nft for this long. Then it runs again, in case the rules were flushed. */
const SHARED_MS = 2_000;

export function hostOpener(clock: Clock): NameResolverOptions["open"] {
  const [commands, turns] = [new NetCommands([]), new SerialQueue()];
  const recent = new Map<string, Promise<void>>();
  return (host, addresses) => {
    const script = openingScript(host, addresses.toSorted());
    return cached(recent, script, () =>
      turns
        .run(() => commands.nft(script, new AbortController().signal))
        .finally(() => clock.after(SHARED_MS, () => recent.delete(script))),
    );
  };
}
