import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { eventually } from "../../test/lib/wait.ts";
import type { LocalNodeStatus } from "../membership/lifecycle.ts";
import { serveNodePage } from "./node-page-driver.ts";

test("the page tries again when the system has no thread left, and does not stop skepd", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-page-"));
  const module = join(folder, "thread.mjs");
  writeFileSync(
    module,
    `import { parentPort } from "node:worker_threads";
     parentPort.postMessage({ kind: "listening" });
     // It ends at the second status.
     parentPort.once("message", () => process.exit(1));`,
  );
  const api = createServer();
  const end = new AbortController();
  onTestFinished(() => {
    end.abort();
    api.close();
    rmSync(folder, { recursive: true });
  });
  const logged: object[] = [];
  let calls = 0;
  // Node.js refuses a function for another thread at once, as it does when there is no thread.
  const status = (): LocalNodeStatus => ({ refused: ++calls > 2 ? () => {} : 0 }) as never;
  await serveNodePage(
    {
      config: {
        uiAddr: "127.0.0.1:0",
        uiTlsCert: "",
        uiTlsKey: "",
        dataRoot: folder,
        execRoot: folder,
      },
      ...{ module, assets: folder, hostname: "box", addresses: () => [], api },
      life: { status, onChange: () => ({ close: () => {} }) },
      logger: { ...silentLogger, error: (fields) => logged.push(fields) },
    },
    end.signal,
  );
  await eventually("a thread is refused", 20_000, () => logged.length > 0);
  expect(logged).toEqual([{ error: expect.objectContaining({ name: "DataCloneError" }) }]);
});
