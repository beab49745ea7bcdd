/** Writes the manual's tables of the kinds of problems and notices from their doc comments. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseSync, Visitor } from "oxc-parser";
import { PROBLEM_KINDS } from "../../shared/domain/verdict/problem.ts";
import { BLOCKED_HOSTS_NOTICE } from "../../shared/features/previews/open-hosts.ts";
import { SITE_NOTICES } from "../../shared/features/sites/reach.ts";
import { projectFiles } from "../lib/project-files.ts";
import { code, table } from "./markdown.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const read = (file: string): string => readFileSync(join(ROOT, file), "utf8");

/** The kinds of the notices whose `kind` is no string literal, by the file that makes them. */
const COMPUTED_KINDS: Readonly<Record<string, readonly string[]>> = {
  "manager/features/previews/way-out.ts": [BLOCKED_HOSTS_NOTICE],
  "manager/features/problems/evidence/sites.ts": SITE_NOTICES.map((cause) => `site-${cause}`),
};

export function renderProblemsReference(): string {
  return `# Kinds of problems and notices

<!-- \`npm run generate\` writes this page from the kinds' doc comments. Do not edit it. -->

Scripts and alerts can select what [\`skep status\`](../guides/problems.md) reports by its \`kind\`.

## Kinds

A problem makes \`skep status\` exit with 5, and sends a notification. Its message has the cause and the next step.

${problemsTable()}

## Notices

A notice changes no exit code, and sends no notification.

${noticesTable()}
`;
}

function problemsTable(): string {
  const source = read("shared/domain/verdict/problem.ts");
  const comments = source.matchAll(/\/\*\* (?<text>.+) \*\/\n *"(?<kind>[\w-]+)",/g);
  return tableOf(PROBLEM_KINDS, [...comments], "a doc comment of one line in PROBLEM_KINDS");
}

function noticesTable(): string {
  const sources = projectFiles(ROOT)
    .filter((file) => /^manager\/.*(?<!\.test)\.ts$/.test(file))
    .map((file) => ({ file, source: read(file) }))
    .filter(({ source }) => /\bNotice\b/.test(source));
  const kinds = new Set(sources.flatMap(({ file, source }) => noticeKindsIn(file, source)));
  const comments = sources.flatMap(({ source }) => [
    ...source.matchAll(/@notice (?<kind>[\w-]+) (?<text>[^@]+?\.)(?=\s+\*(?:\/| @))/g),
  ]);
  return tableOf([...kinds].toSorted(), comments, "`@notice KIND Sentence.` in a doc comment");
}

/** A notice is an object with a `kind` and a `text`. */
function noticeKindsIn(file: string, source: string): readonly string[] {
  const kinds: string[] = [];
  new Visitor({
    ObjectExpression({ properties }) {
      const fields = new Map(properties.map(({ key, value }) => [key?.name, value]));
      if (!fields.has("kind") || !fields.has("text")) return;
      const kind = fields.get("kind");
      const found = kind.type === "Literal" ? [kind.value] : COMPUTED_KINDS[file];
      if (found === undefined) throw new Error(`${file}: list its notices in COMPUTED_KINDS`);
      kinds.push(...found);
    },
  }).visit(parseSync(file, source).program);
  return kinds;
}

function tableOf(
  kinds: readonly string[],
  comments: readonly RegExpExecArray[],
  expected: string,
): string {
  const rows = kinds.map((kind) => {
    const text = comments.find(({ groups }) => groups?.kind === kind)?.groups?.text;
    if (text === undefined) throw new Error(`the kind ${kind} needs ${expected}`);
    return [code(kind), text.replaceAll("\n * ", " ")];
  });
  return table(["kind", "meaning"], rows);
}
