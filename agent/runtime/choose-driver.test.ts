import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { systemClock } from "../../shared/node/clock.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { chooseRuntime } from "./choose-driver.ts";

describe("choosing the runtime", () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "skep-choose-"));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const choose = (socket: string): ReturnType<typeof chooseRuntime> =>
    chooseRuntime({
      engine: `unix://${join(folder, socket)}`,
      dataRoot: folder,
      runFolder: join(folder, "run"),
      clock: systemClock,
      logger: silentLogger,
    });

  test("uses processes where there is no engine", async () => {
    const runtime = await choose("none.sock");
    expect(runtime.name).toBe("process");
    runtime.close();
  });

  test("fails while the engine is down instead of losing its containers", async () => {
    // A plain file refuses connections like a dead socket.
    writeFileSync(join(folder, "down.sock"), "");
    await expect(choose("down.sock")).rejects.toThrow("ECONNREFUSED");
  });
});
