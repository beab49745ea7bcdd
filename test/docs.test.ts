/** Checks what a program can check of the documentation. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { programFor } from "../cli/program/program.ts";
import { anchorOf } from "./generate/markdown.ts";
import { CONTEXT } from "./generate/skep-reference.ts";
import { blocksOf } from "./lib/manual.ts";
import { projectFiles } from "./lib/project-files.ts";

const root = fileURLToPath(new URL("..", import.meta.url));
const read = (file: string): string => readFileSync(join(root, file), "utf8");
/** Without blocks of code. */
const proseOf = (file: string): string => read(file).replaceAll(/^```[\s\S]*?^```/gm, "");

test("links lead to files and headings that exist", () => {
  const anchorsOf = (file: string): readonly string[] =>
    [...proseOf(file).matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) => anchorOf(heading));
  const isDead = (page: string, link: string): boolean => {
    const [path = "", anchor] = link.split("#");
    const file = path === "" ? page : normalize(join(dirname(page), path));
    return !existsSync(join(root, file)) || (!!anchor && !anchorsOf(file).includes(anchor));
  };
  const pages = projectFiles(root).filter((file) => file.endsWith(".md"));
  const dead = pages.flatMap((page) =>
    [...proseOf(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)]
      .filter(([, link = ""]) => isDead(page, link))
      .map(([, link]) => `${page}: ${link}`),
  );
  expect(dead).toEqual([]);
});

test("the pages that the systemd unit names exist", () => {
  const named = read("deploy/systemd/skepd.service").match(/(?<=\/usr\/share\/doc\/skep\/)\S+/g);
  expect(named).not.toBeNull();
  expect(named.filter((page) => !existsSync(join(root, page)))).toEqual([]);
});

test("every page is in one of the manual's parts, and the index links to it", () => {
  const index = read("docs/README.md");
  const isListed = (page: string): boolean =>
    /^(start|guides|reference|design)\//.test(page) && index.includes(`](${page})`);
  const pages = projectFiles(root)
    .filter((file) => /^docs\/.*\.md$/.test(file))
    .filter((file) => file !== "docs/README.md")
    .map((file) => file.slice("docs/".length));
  expect(pages.filter((page) => !isListed(page))).toEqual([]);
});

const program = programFor(CONTEXT);

/** Returns the first word of a `skep` command line that is no command or flag of skep. */
function unknownWord(line: string): string | undefined {
  const path = [program];
  const words = line.replaceAll(/'[^']*'|"[^"]*"/g, "TEXT").split(/ +/);
  for (let at = 1; at < words.length; at++) {
    const word = words[at] ?? "";
    const command = path.at(-1) ?? program;
    // The rest is for the shell, or for the command that `skep plan` or `skep exec` runs.
    if (/^(#|--$|[<>|&])/.test(word) || ["plan", "exec"].includes(command.name())) break;
    // The flags of `skep run` end at its service.
    if (command.name() === "run" && path.length === 2 && !word.startsWith("-")) break;
    if (/^-./.test(word)) {
      const options = path.flatMap((one) => one.options);
      const option = options.find(({ long, short }) => [long, short].includes(word.split("=")[0]));
      if (option === undefined) return word;
      if (option.required && !word.includes("=")) at++;
    } else if (word !== "" && command.commands.length > 0) {
      const next = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
      if (next !== undefined) path.push(next);
      else if (command.registeredArguments.length === 0) return word;
    }
  }
  return undefined;
}

test("the manual's examples use only commands and flags that skep has", () => {
  // The generated list of commands has placeholders such as `skep COMMAND`.
  const pages = projectFiles(root)
    .filter((file) => /^(README|docs\/(start|guides|reference)\/.*)\.md$/.test(file))
    .filter((file) => file !== "docs/reference/skep.md");
  const lines = pages.flatMap((page) => [
    ...(blocksOf(page)
      .join("")
      .match(/(?<=^ *(?:\$ )?)skep .*/gm) ?? []),
    ...(proseOf(page).match(/(?<=`)skep [^`\n]*(?=`)/g) ?? []),
  ]);
  expect(lines.length).toBeGreaterThan(50);
  expect(lines.filter((line) => unknownWord(line) !== undefined)).toEqual([]);
});

test.each([
  ["skep volume mend data", "mend"],
  ["skep -H ssh://ops@host migrate back --anyway", "--anyway"],
])("the check of examples reports the mistake in `%s`", (line, word) => {
  expect(unknownWord(line)).toBe(word);
});

test("the README's figures are those of the sections that it links to", () => {
  const rows = [...read("README.md").matchAll(/^\| \[.*?\]\((.+?)#(.+?)\).*\| (.*\d.*) \|$/gm)];
  const figures = rows.filter(([, page]) => page === "docs/design/benchmarks.md");
  expect(figures).not.toEqual([]);
  for (const [, page = "", anchor, cell = ""] of figures) {
    const sections = read(page).split(/^## /m);
    const section = sections.find((one) => anchorOf(one.split("\n")[0] ?? "") === anchor);
    for (const figure of cell.match(/\b\d[\d.]*(?: (?:ms|s|MiB)\b)?/g) ?? []) {
      expect(section, anchor).toContain(`| ${figure} |`);
    }
  }
});
