/**
 * Checks that only the migration knows the releases before the last one. When a release is added to
 * lib/release.ts, this test lists the code that served the one before it.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { projectFiles } from "./lib/project-files.ts";
import { LAST_RELEASE, levelOfRelease, RELEASES } from "./lib/release.ts";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const SOURCE = /^(agent|cli|deploy|manager|proto|shared|web)\//;
const NO_SOURCE = /\.test\.tsx?$|\/testing[./]|\/testdata\/|\/gen\/|\.(png|svg|woff2)$/;
/** raft-ts has versions of its own. */
const EXEMPT = ["shared/domain/migration/", "shared/raft-ts/"];

const OLD = RELEASES.filter((release) => release !== LAST_RELEASE);
const MINOR = `(${OLD.map(levelOfRelease).join("|")})`;
const OLD_NAME = new RegExp(
  [
    String.raw`(?<![\d.])0\.${MINOR}\.0(?!\.?\d)`,
    String.raw`\b(Skep|skepd|release|version|before|since) 0\.${MINOR}(?!\.?\d)`,
    String.raw`\blevels?[ (]${MINOR}\b`,
  ].join("|"),
  "i",
);

test("no source outside the migration names a release or a level before the last release's", () => {
  const sources = projectFiles(ROOT)
    .filter((file) => SOURCE.test(file) && !NO_SOURCE.test(file))
    .filter((file) => !EXEMPT.some((folder) => file.startsWith(folder)));
  const wrong = sources.flatMap((file) =>
    readFileSync(join(ROOT, file), "utf8")
      .split("\n")
      .flatMap((line, at) => (OLD_NAME.test(line) ? `${file}:${at + 1}: ${line.trim()}` : [])),
  );
  expect(sources).toContain("manager/store/store.ts");
  expect(wrong).toEqual([]);
});

test.each([
  ["// A record of 0.3.0 names no service.", true],
  ["/** Absent from a leader of 0.4.0. */", true],
  ["in entries of Skep before 0.3", true],
  ["only from feature level 5 on", true],
  ["@optional @level(4)", true],
  [`// For ${LAST_RELEASE}: its agents send no reason.`, false],
  ["the subnet 10.1.0.0/24, the address 10.0.1.0 and restic 0.14.0", false],
  ["waits 0.5 s at most", false],
])("%s names an old release: %s", (line, isOld) => {
  expect(OLD_NAME.test(line)).toBe(isOld);
});
