import { expect, test } from "vitest";
import { BACKUPS } from "../../features/volume-backups/backups-topic.ts";
import { COPIES } from "../../features/volume-copies/copies-topic.ts";
import { TRANSFERS } from "../../features/volume-moves/transfer-topic.ts";
import { withInUse, withOrigin, withWitness } from "./previous-release.ts";

const transfer = (report) =>
  TRANSFERS.parseReport({ action: "set-aside", state: "failed", ...report }, "t/source");
const answer = (report) => COPIES.parseReport({ id: "1", ...report }, "key");
const backup = (report) => BACKUPS.parseReport({ state: "opening", ...report }, "run");

test.for([
  ["a container mounts volume rows. Remove that container", true],
  ["container backup runs with volume rows. Stop it", true],
  ["container backup still runs with volume rows. Stop it", true],
  ["container backup runs with volume rows, and may write. Stop it", true],
  ["the container engine does not answer", undefined],
])("reads whether a volume is in use from: %s", ([message, isInUse]) => {
  expect(transfer({ message }).isInUse).toBe(isInUse);
  expect(answer({ error: message }).isInUse).toBe(isInUse);
  expect(withInUse({ IsDone: true, Error: message }).IsInUse).toBe(isInUse);
});

test("reads from a backup's message whether a path is silent", () => {
  const message =
    "waits for /mnt/nfs, which does not answer. Check the disk or the server behind that mount";
  expect(backup({ message }).isPathSilent).toBe(true);
  expect(backup({ message: "nothing is read or written" }).isPathSilent).toBeUndefined();
});

test("keeps a tag that comes with other words", () => {
  expect(transfer({ message: "busy", isInUse: true }).isInUse).toBe(true);
  expect(answer({ error: "busy", isInUse: true }).isInUse).toBe(true);
  expect(withInUse({ IsDone: true, Error: "busy", IsInUse: true }).IsInUse).toBe(true);
  expect(backup({ message: "hangs", isPathSilent: true }).isPathSilent).toBe(true);
  expect(withWitness({ Status: { Message: "down", SkepWitness: "b" } }).Status.SkepWitness).toBe(
    "b",
  );
  expect(withOrigin({ Cause: "new files", Origin: "new-files" }).Origin).toBe("new-files");
});

test("reads a node's witness and a version's origin", () => {
  const Message = "heartbeat failure; its machine still answers node-2";
  expect(withWitness({ Status: { Message } }).Status.SkepWitness).toBe("node-2");
  expect(
    withWitness({ Status: { Message: "heartbeat failure" } }).Status.SkepWitness,
  ).toBeUndefined();
  expect(withOrigin({ Cause: "new secrets or configs" }).Origin).toBe("new-files");
});
