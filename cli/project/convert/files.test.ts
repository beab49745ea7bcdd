import { describe, expect, test } from "vitest";
import { convertWeb, saying } from "../testing.ts";

describe.each(["secrets", "configs"])("one of the %s", (kind) => {
  const saidOf = (service, use) =>
    convertWeb(
      { restart: "always", ...service, [kind]: [{ source: "key", ...use }] },
      { [kind]: { key: { external: true } } },
    ).said;

  test.each([
    [{ user: "1000" }, { mode: "0400" }, 'uid: "1000"'],
    [{ user: "1000:1000" }, { mode: 0o640 }, 'uid: "1000"'],
    [{ user: "1000" }, { mode: "0400", uid: "999", gid: "1000" }, 'uid: "1000"'],
    [{ user: "node" }, { mode: "0600" }, "uid to that user's number"],
  ])("gets a notice if %j can't read it with %j", (service, use, fix) => {
    expect(saidOf(service, use)).toEqual(saying(`^notice services.web.${kind}.0: .* Set ${fix}$`));
  });

  test.each([
    [{}, { mode: "0400" }],
    [{ user: "root:www" }, { mode: "0400", uid: "7" }],
    [{ user: "1000" }, {}],
    [{ user: "1000" }, { mode: "0400", uid: "1000" }],
    [{ user: "node" }, { mode: "0400", uid: "1000" }],
    [{ user: "1000:0" }, { mode: "0440" }],
    [
      { user: "1000:1000", group_add: ["50"] },
      { mode: "0440", gid: "50" },
    ],
  ])("gets no notice if %j can read it with %j", (service, use) => {
    expect(saidOf(service, use)).toEqual([]);
  });
});
