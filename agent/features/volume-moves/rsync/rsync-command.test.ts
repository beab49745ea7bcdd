import { expect, test } from "vitest";
import { judge, parseVersion, receiverCommand } from "./rsync-command.ts";

test.each([
  ["3.2.7", true, false],
  ["3.2.7", false, true],
  ["3.3.0", true, true],
  ["v3.10.1", true, true],
])("rsync %s with holes: %s writes in place: %s", (version, isSparse, isInPlace) => {
  const mode = { isSparse, isCompressed: false, keepsOwners: true };
  const command = receiverCommand(mode, parseVersion(`rsync  version ${version}  protocol 31`));
  expect(command.includes("--inplace")).toBe(isInPlace);
});

test.each([
  ["a live pass in which files have vanished", 24, [], false, "copied"],
  ["a last pass in which files have vanished", 24, [], true, "again"],
  ["a live pass with another error", 23, ["rsync: Input/output error (5)"], false, "again"],
  ["a pass that a signal has ended", -1, [], false, "again"],
  ["a full disk", 11, ["rsync: write failed: No space left on device (28)"], false, "failed"],
])("judges %s", (_name, code, errors, isLast, kind) => {
  expect(judge({ code, errors, harmless: 1 }, isLast).kind).toBe(kind);
});
