/** Checks what a program can check of the documentation. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { projectFiles } from "./lib/project-files.ts";

const root = fileURLToPath(new URL("..", import.meta.url));
const read = (file: string): string => readFileSync(join(root, file), "utf8");
/** Without blocks of code. */
const proseOf = (file: string): string => read(file).replaceAll(/^```[\s\S]*?^```/gm, "");

test("links lead to files and headings that exist", () => {
  const anchorsOf = (file: string): readonly string[] =>
    [...proseOf(file).matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) =>
      heading
        .toLowerCase()
        .replaceAll(/[^\w\- ]/g, "")
        .replaceAll(" ", "-"),
    );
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

/** Copies of a released systemd unit stay on users' machines, and name this page. */
const RELEASED_PATHS = ["docs/operations.md"];

test("the pages that a release or the systemd unit names exist", () => {
  const named = read("deploy/systemd/skepd.service").match(/(?<=\/usr\/share\/doc\/skep\/)\S+/g);
  expect(named).not.toBeNull();
  const pages = [...RELEASED_PATHS, ...(named ?? [])];
  expect(pages.filter((page) => !existsSync(join(root, page)))).toEqual([]);
});

test("every page is in one of the manual's parts, and the index links to it", () => {
  const index = read("docs/README.md");
  const isListed = (page: string): boolean =>
    /^(start|guides|reference|design)\//.test(page) && index.includes(`](${page})`);
  const pages = projectFiles(root)
    .filter((file) => /^docs\/.*\.md$/.test(file))
    .filter((file) => file !== "docs/README.md" && !RELEASED_PATHS.includes(file))
    .map((file) => file.slice("docs/".length));
  expect(pages.filter((page) => !isListed(page))).toEqual([]);
});
