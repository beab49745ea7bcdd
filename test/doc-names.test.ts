/**
 * Checks that the files, folders and identifiers that the documentation names exist, since a rename
 * or a move leaves the documentation behind. It reads the folders' READMEs and the pages in docs/.
 */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { projectFiles } from "./lib/project-files.ts";

/** These names belong to other projects. */
const FOREIGN: readonly RegExp[] = [
  /^(Test[A-Z]\w+|DockerSwarmSuite|integration-cli|QueryRegistry|AppliedAt)$/, // Docker's source
  /^CADDY_/, // caddy-docker-proxy's variables
  /^POSTGRES_USER$/, // a variable of PostgreSQL's official image
  /^ControlPath$/, // an option of ssh
  /^(CONFIG_|NET_RAW$)/, // the kernel's options and capabilities
];

const root = fileURLToPath(new URL("..", import.meta.url));
const read = (file: string): string => readFileSync(join(root, file), "utf8");
const files = projectFiles(root);

const CODE_BLOCK = /^```[\s\S]*?^```/gm;
const COMMENT = /^\s*(?:\/\/|\/?\*).*$| \/\/ .*$/gm;
/** Matches `plan.ts` and `../ca/issuance.ts`, but no pattern such as `*-loop.ts` or `NAME.tsx`. */
const SOURCE_FILE = /(?<![\w*./-])(?:\.\.?\/)*[a-z][a-z\d./-]*\.(?:tsx?|mjs|proto)\b/g;
/** Matches a path from the repository's root, such as `agent/node`. */
const FROM_ROOT =
  /(?<![\w*./-])(?:agent|cli|deploy|docs|manager|proto|shared|test|web)\/[a-z\d./-]*[a-z\d](?![\w*.-])/g;
/** Matches `Store.update`, `startLoop` and `RaftLoop`. */
const IDENTIFIER = /\b(?:[A-Z][a-z]\w+\.[a-z]\w+|[A-Z]?[a-z]+(?:[A-Z][a-z\d]+)+)\b/g;
/** Matches a module such as `node-writes` or a constant such as `MAX_PORTS`, if it stands alone. */
const LONE_NAME = /^(?:[a-z]+(?:-[a-z]+)+|[A-Z]+(?:_[A-Z]+)+)$/;

/** Each source file has the words of its code. A name that only a comment has is gone. */
const sources = files
  .filter((file) => !/\.(md|png|svg|tgz)$/.test(file) && file !== "test/doc-names.test.ts")
  .map((file) => {
    const code = read(file).replaceAll(COMMENT, "");
    return { file, words: new Set([...matches(code, /\w+/g), ...matches(code, /\w[\w-]+/g)]) };
  });

function matches(text: string, pattern: RegExp): readonly string[] {
  return text.match(pattern) ?? [];
}

/** A path that starts with a dot counts from the page. Any other may be the end of a path. */
function isPath(page: string, path: string): boolean {
  const wanted = `/${path.startsWith(".") ? join(dirname(page), path) : path}/`;
  return files.some((file) => `/${file}/`.includes(wanted));
}

/**
 * The manager and the agent have classes of the same names, so a README of one can't mean the
 * other's. `Store.update` counts only if one file has both words.
 */
function isIdentifier(page: string, name: string): boolean {
  const other = page.startsWith("manager/") ? /^(agent|test)\// : /^(manager|test)\//;
  const isVisible = (file: string): boolean =>
    !/^(manager|agent)\//.test(page) || !other.test(file);
  const parts = name.split(".");
  return sources.some(({ file, words }) => parts.every((one) => words.has(one)) && isVisible(file));
}

function isLoneName(name: string): boolean {
  const isFile = (file: string): boolean => file.split(/[/.]/).includes(name);
  return files.some(isFile) || sources.some(({ words }) => words.has(name));
}

/**
 * An identifier or a path counts in backticks and in a README's pictures, and a source file in the
 * prose too. Other blocks of code are examples, which may invent names.
 */
function missingNames(page: string, text: string): readonly string[] {
  const prose = text.replaceAll(CODE_BLOCK, "");
  const spans = matches(prose, /`[^`]+`/g).map((span) => span.slice(1, -1));
  const pictures = matches(text, CODE_BLOCK).filter(
    (block) => block.startsWith("```\n") && !page.startsWith("docs/"),
  );
  const code = [...spans, ...pictures];
  const paths = [
    ...[prose, ...pictures].flatMap((one) => matches(one, SOURCE_FILE)),
    ...code.flatMap((one) => matches(one, FROM_ROOT)),
  ];
  const missing = [
    ...paths.filter((path) => !isPath(page, path)),
    ...code.flatMap((one) => matches(one, IDENTIFIER)).filter((name) => !isIdentifier(page, name)),
    ...spans.filter((span) => LONE_NAME.test(span) && !isLoneName(span)),
  ];
  return [...new Set(missing)].filter((name) => !FOREIGN.some((one) => one.test(name)));
}

test("the READMEs of folders and the manual name only files and identifiers that exist", () => {
  const isGenerated = (file: string): boolean => read(file).includes("<!-- `npm run generate`");
  const pages = files.filter((file) => /\/.*\.md$/.test(file) && !isGenerated(file));
  const missing = pages.flatMap((page) =>
    missingNames(page, read(page)).map((name) => `${page}: ${name}`),
  );
  expect(missing).toEqual([]);
});

test("comments name only source files that exist", () => {
  const missing = sources
    .filter(({ file }) => /\.(tsx?|mjs|proto)$/.test(file))
    .flatMap(({ file }) =>
      matches(matches(read(file), COMMENT).join("\n"), SOURCE_FILE)
        .filter((path) => !isPath(file, path))
        .map((path) => `${file}: ${path}`),
    );
  expect(missing).toEqual([]);
});

test.each([
  ["a file", "`no-such-file.ts` and `liveness.ts`", "no-such-file.ts"],
  ["a file in prose", "See no-such-file.ts and liveness.ts.", "no-such-file.ts"],
  ["a file in another folder", "`../ca/liveness.ts` and `../ca/issuance.ts`", "../ca/liveness.ts"],
  ["a folder", "`manager/nowhere` and `manager/ca/`", "manager/nowhere"],
  ["a module", "`no-such-module` and `node-writes`", "no-such-module"],
  ["a function", "`noSuchFunction(now)` and `timingOf(period)`", "noSuchFunction"],
  ["a constant", "`NO_SUCH_LIMIT` and `SWEEP_MS`", "NO_SUCH_LIMIT"],
  ["a member", "`Confirmation.rollback` and `Confirmation.settle`", "Confirmation.rollback"],
  ["a class of the agent in a picture", "```\nDockerRuntime ─▶ NodeWrites\n```", "DockerRuntime"],
])("the check reports the missing name of %s", (_kind, text, name) => {
  expect(missingNames("manager/dispatcher/README.md", text)).toEqual([name]);
});
