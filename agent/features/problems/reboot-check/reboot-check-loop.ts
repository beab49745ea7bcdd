/** Looks for the cheap signs among those of `NEEDS_REBOOT` in cli/features/setup/reboot/scripts.ts. */
import { readdir, stat } from "node:fs/promises";
import { uptime } from "node:os";
import { REBOOT_REQUIRED } from "../../../../shared/features/problems/reboot-topic.ts";
import { sleepUntilTick } from "../../../../shared/node/sleep.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";

const PERIOD_MS = 15_000;

export async function checkReboot(
  { clock, signal }: CapabilityNode,
  tell: (isDue: boolean) => void,
): Promise<void> {
  for (; !signal.aborted; await sleepUntilTick(clock, PERIOD_MS, signal)) {
    // Without unattended-upgrades, Debian's kernels make no such file.
    const kernels = (await readdir("/boot").catch(() => [])).filter((name) =>
      /^vmlinu.-/.test(name),
    );
    const [asked, ...installed] = await Promise.all(
      [REBOOT_REQUIRED, ...kernels.map((name) => `/boot/${name}`)].map((path) =>
        stat(path).catch(() => undefined),
      ),
    );
    const bootMs = clock.now() - uptime() * 1_000;
    tell(asked !== undefined || installed.some((file) => file && file.ctimeMs > bootMs));
  }
}
