import { expect, test } from "vitest";
import { passwordsOf } from "./password-file.ts";

/** The digest of `password`. */
const DIGEST = "W6ph5Mm5Pz8GgiULbPgzG37mj9g=";
const FILE = `ada:{SHA}${DIGEST}\nzoë:password\n`;
const utf16 = Buffer.from(`\ufeff${FILE}`, "utf16le");

test.each([
  ["as written", FILE],
  ["without a last line break", FILE.trim()],
  ["with a byte order mark and CRLF", `\ufeff${FILE.replaceAll("\n", "\r\n")}`],
  ["with CR", FILE.replaceAll("\n", "\r")],
  [
    "with comments and blanks",
    `# staff\n\n  ada : {SHA}${DIGEST}:Ada \n#bob:x\nzoë:{PLAIN}password\t`,
  ],
  ["in UTF-16", utf16],
  ["in big-endian UTF-16", Buffer.from(utf16).swap16()],
])("reads a file %s", (_how, file) => {
  expect(Object.fromEntries(passwordsOf(Buffer.from(file)))).toEqual({ ada: DIGEST, zoë: DIGEST });
});

test.each([
  ["", "has no user"],
  ["# ada:hunter2", "has no user"],
  ["hunter2", "no user and password in line 1"],
  ["ada:", "no user and password in line 1"],
  ['a:b\n"ada:hunter2"', "no user and password in line 2"],
  ["ada:hunter2\nada:hunter3", "a second password of a user in line 2"],
  ["ada:$2y$05$hunter2", "a hash that the edges can't check in line 1"],
  ["ada:$$apr1$$hunter2", "a hash that the edges can't check"],
  ["ada:{SHA}hunter2", "a hash that the edges can't check"],
  ["ada:{PLAIN}", "a hash that the edges can't check"],
  [Buffer.from("ada:hunter2é", "latin1"), "a byte that is no text"],
  [Array.from({ length: 1_001 }, (_, at) => `u${at}:x`).join("\n"), "more than 1000 users"],
])("refuses bad file %#, and does not quote it", (file, problem) => {
  const result = passwordsOf(Buffer.from(file));
  expect(Object.keys(result)).toEqual(["problem"]);
  expect(result.problem).toContain(problem);
  expect(result.problem).not.toContain("hunter");
});
