import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { packageFile } from "./package-file.ts";

test.each(["err", "error"])("writes an error as %s with its message and stack", (name) => {
  const program = `
    import { createLogger } from ${JSON.stringify(packageFile("shared/node/logger.ts"))};
    const logger = createLogger({ name: "skepd", level: "info", format: "json" });
    logger.error({ ${name}: new TypeError("broken") }, "it failed");`;
  const args = ["--input-type=module", "--eval", program];
  const { stderr } = spawnSync(process.execPath, args, { encoding: "utf8", timeout: 200_000 });
  expect(JSON.parse(stderr)).toMatchObject({
    msg: "it failed",
    [name]: { message: "broken", stack: expect.stringContaining("TypeError: broken\n    at ") },
  });
});
