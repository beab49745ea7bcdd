/** The world of world.ts on virtual time, with model CAs. */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { onTestFinished, vi } from "vitest";
import { cached } from "../../../../../shared/util/cached.ts";
import { HandClock, settle } from "../../../../../test/lib/hand-clock.ts";
import { START_MS } from "./bundles.ts";
import { ModelCa } from "./model-ca.ts";
import { worldForTest } from "./world.ts";

export const DIRECTORY = "https://ca.invalid/directory";
export const ACCOUNT = { Email: "ops@example.com", Directory: DIRECTORY };

/** A duty looks at the clock this often. */
const LOOK_MS = 2_000;
const { sign } = crypto;

/** While a busy machine holds up a thread of the pool, days would pass on the virtual clock. */
function signOnThisThread(): void {
  const spy = vi.spyOn(crypto, "sign").mockImplementation((hash, data, key, done) => {
    const signature = sign(hash, data, key);
    done?.(null, signature);
    return signature;
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}

export async function virtualWorld() {
  signOnThisThread();
  const clock = new HandClock(START_MS);
  const cas = new Map<string, ModelCa>();
  const caAt = (directory: string): ModelCa => cached(cas, directory, () => new ModelCa(clock));
  const ca = caAt(DIRECTORY);
  const checked: string[] = [];
  const world = await worldForTest(clock, {
    connect: ({ directory, keyPem }, signal) => caAt(directory).connect(keyPem, signal),
    selfCheck: async (host, _thumbprint, _signal, onDoubt) => {
      checked.push(host);
      if (ca.halfDead.has(host)) onDoubt(`${host} has a silent address`);
      return ca.astray.has(host) ? `${host} leads astray` : undefined;
    },
  });
  const step = async (ms: number): Promise<void> => {
    clock.freeze(Math.max(0, ms - LOOK_MS));
    await clock.advance(Math.min(ms, LOOK_MS));
    await settle();
  };
  return {
    ...world,
    clock,
    ca,
    caAt,
    checked,
    /** Lets `ms` pass in steps, and calls `between` after each. */
    async pass(ms: number, stepMs: number, between: () => unknown = () => {}): Promise<void> {
      for (const end = clock.now() + ms; clock.now() < end; await between()) await step(stepMs);
    },
    /** Lets time pass in short steps, and after 20 s in steps of 10 s. */
    async until(check: () => unknown): Promise<void> {
      for (let steps = 0; !check(); steps++) {
        if (steps === 2_000) throw new Error(`never: ${check}`);
        await step(steps < 80 ? 250 : 10_000);
      }
    },
  };
}
