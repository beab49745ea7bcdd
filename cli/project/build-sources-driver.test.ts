import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { digestOfSources } from "./build-sources-driver.ts";
import { allImagesReadBy, imagesReadBy, needsNewerSyntax } from "./dockerfile.ts";

function digestWith(files: Record<string, string>, build = {}) {
  const context = tempFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(context, path)), { recursive: true });
    writeFileSync(join(context, path), text);
  }
  symlinkSync("sql", join(context, "link"));
  return digestOfSources({ context, ...build });
}

test.each([
  ["RUN true", "", "compose.yaml", false],
  ["COPY sql /sql", "", "compose.yaml", false],
  ["COPY sql/*.sql /sql/", "", "compose.yaml", false],
  ["COPY --from=tools sql /sql", "", "sql/a.sql", false],
  ["RUN --mount=type=cache,target=/c true", "", "sql/a.sql", false],
  ["COPY . .", "", ".git/index", false],
  ["COPY . .", "\ufeff/sql/\r\n", "sql/a.sql", false],
  ["COPY . .", "**/*.sql", "sql/a.sql", false],
  ["COPY . .", "*.sql", "sql/a.sql", true],
  ["COPY . .", "*\n!sql/a.sql", "sql/a.sql", true],
  ["COPY . .", "sql\n!s[pq]l/a.sql", "sql/a.sql", true],
  ["COPY . .", "sql\n!sql/a.sql\nsql", "sql/a.sql", true],
  ["COPY . .", "s**.txt", "sql/a.txt", true],
  ["COPY . .", "??", "😀", true],
  ["copy --chown=1 x \\\r\n# why\r\n\r\n  ./sql/ /sql", "", "sql/a.sql", true],
  ['COPY ["sql/a b.sql", "/"]', "", "sql/a b.sql", true],
  ["COPY $FOLDER/a.sql /", "", "sql/a.sql", true],
  ["COPY link /sql", "", "sql/a.sql", true],
  ["ADD link/a.sql /", "", "sql/a.sql", true],
  ["RUN --mount=target=/src true", "", "sql/a.sql", true],
])("with %j and the ignored %j, %s is a source: %s", async (line, ignored, file, isSource) => {
  const files = { Dockerfile: `FROM db\n${line}\n`, ".dockerignore": ignored };
  const before = await digestWith({ ...files, [file]: "1" });
  expect(before).toBeDefined();
  expect(before !== (await digestWith({ ...files, [file]: "2" }))).toBe(isSource);
});

test("the Dockerfile and the arguments are sources", async () => {
  const digests = await Promise.all([
    digestWith({ Dockerfile: "FROM db:16" }),
    digestWith({ Dockerfile: "FROM db:17" }),
    digestWith({ Dockerfile: "FROM db:16" }, { args: { A: "1" } }),
  ]);
  expect(new Set(digests).size).toBe(3);
});

test.each([
  { context: "https://git.example/shop.git" },
  { additional_contexts: { more: "../more" } },
  { dockerfile_inline: "FROM db\nADD https://git.example/file /" },
])("the sources of %j are unknown", async (build) => {
  expect(await digestWith({ Dockerfile: "FROM db" }, build)).toBeUndefined();
});

test.each([
  ["FROM db\nCOPY --chown=1 --link a /a", true],
  ["FROM db\nRUN <<END\ntrue\nEND", true],
  ["FROM db\nRUN cat <<-'END' > /a\nEND", true],
  ["# syntax=docker/dockerfile:1\nFROM db\nCOPY --link a /a", false],
  ["FROM db\n# COPY --link a /a\nRUN cp --link a b && exit $((1 <<2))", false],
])("%j is too new for Docker 20.10: %s", (dockerfile, expected) => {
  expect(needsNewerSyntax(dockerfile)).toBe(expected);
});

test.each([
  ["FROM base AS base\nFROM base", ["base"]],
  ["FROM db AS Build\nFROM scratch\nCOPY --from=build a b", ["db"]],
  ["ARG V=16\r\nFROM --platform=x db:$V\r\nRUN --mount=from=tools,dst=/t a", ["db:16", "tools"]],
])("%j reads the images %j", (dockerfile, images) => {
  expect(imagesReadBy(dockerfile)).toEqual(images);
});

test.each([
  ["FROM db AS Build\nFROM build\nFROM scratch\nCOPY --from=0 a b\nCOPY --from=BUILD a b", ["db"]],
  ['ARG V="16"\nARG GIVEN=a\nFROM db:$V\nARG V=17\nFROM $GIVEN:$V', ["db:16", "b:16"]],
  ["# syntax=docker/dockerfile:1\nFROM db", ["docker/dockerfile:1", "db"]],
  ["FROM db\nRUN --mount=type=bind,from=tools,dst=/t a\nADD --chown=1:1 a /a", ["db", "tools"]],
  ["# syntax=example/frontend\nFROM db", undefined],
  ["# escape=`\nFROM db", undefined],
  ["FROM db-$TARGETARCH", undefined],
  ["ARG A=1\nARG V=$A\nFROM db:$V", undefined],
  ["ARG V=1\nARG A=1 V=2\nFROM db:$V", undefined],
  ['FROM db\nCOPY --from="tools" a b', undefined],
  ["FROM db\nADD --link https://a.example/file /", undefined],
  ["FROM db\nADD me@a.example:shop.git /", undefined],
  ["FROM db\nADD $SOURCE /", undefined],
])("all images of %j are %j", (dockerfile, images) => {
  expect(allImagesReadBy(dockerfile, { GIVEN: "b" })).toEqual(images);
});
