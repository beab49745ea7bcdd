import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { READ_TIMEOUT_MS } from "./compose-bounds-driver.ts";
import { runDocker } from "./docker-driver.ts";

test.for([
  ["the cluster's engine", { usesEngine: true }, "unix:///tunnel.sock"],
  ["this machine's engine", { flags: [] }, "unix:///own.sock"],
  ["no engine", {}, "unix:///own.sock"],
])("DOCKER_HOST of a command for %s", async ([, run, expected]) => {
  const folder = tempFolder();
  writeFileSync(join(folder, "docker"), '#!/bin/sh\nprintf %s "$DOCKER_HOST"', { mode: 0o755 });
  const { signal } = new AbortController();
  const context = { signal, dockerFlags: async () => ["--host=unix:///tunnel.sock"] };
  const env = { PATH: folder, DOCKER_HOST: "unix:///own.sock" };
  expect(await runDocker(context, ["compose", "build"], { ...run, env })).toBe(expected);
});

test("gives up on a Compose that reads for too long, and says so", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "docker"), "#!/bin/sh\nexec /bin/sleep 60", { mode: 0o755 });
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const { signal } = new AbortController();
  const reading = runDocker({ signal }, ["compose", "config"], { env: { PATH: folder } });
  vi.advanceTimersByTime(READ_TIMEOUT_MS);
  await expect(reading).rejects.toThrow("did not read the project within 120 s");
});
