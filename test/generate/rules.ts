/** Writes what the CLI and the manual need to know of the tables of rules. */
import { PROJECT_RULES } from "../../cli/api/project-rules.ts";
import { rulesOf } from "../../manager/control/rules.ts";
import { FEATURES } from "../../manager/process/features.ts";
import type { Rule } from "../../shared/node/judge.ts";
import { code, table } from "./markdown.ts";

const LEADER_RULES = rulesOf(FEATURES);

export function renderRuleIds(): string {
  const asking = [...LEADER_RULES, ...PROJECT_RULES].filter(({ verdict }) => verdict === "asks");
  const rows = asking.map(({ id }) => `  ${JSON.stringify(id)},`).toSorted();
  return `// \`npm run generate\` writes this file from the tables of rules. Do not edit it.

/** The ids that \`--accept\` takes. */
export const ASKING_RULES: readonly string[] = [
${rows.join("\n")}
];
`;
}

function tableOf(rules: readonly Rule<never>[]): string {
  const rows = rules
    .toSorted((a, b) => (`${a.verdict} ${a.id}` < `${b.verdict} ${b.id}` ? -1 : 1))
    .map(({ id, verdict, protects, finds, instead, clients }) => [
      code(id),
      verdict,
      protects,
      clients === undefined ? finds : `${finds}. ${clients}`,
      instead,
    ]);
  return table(["rule", "verdict", "protects", "the change would", "what to do instead"], rows);
}

export function renderRulesReference(): string {
  return `# Rules

<!-- \`npm run generate\` writes this page from the tables of rules. Do not edit it. -->

Skep checks each change against these rules before it makes any part of it, and reports all *findings* at once. A rule that *asks*
needs your confirmation. A rule that *refuses* can't be overridden. [\`skep diff\`](../guides/plan.md#findings) lists the findings of a deploy beforehand.

| who makes the change | if a rule asks |
|---|---|
| \`skep\` in a terminal, and the web page | Skep shows all findings, and your confirmation accepts exactly those. If another has appeared meanwhile, nothing changes, and Skep asks again |
| \`skep\` in a script, or with the variable \`CI\` set, except to \`false\` or \`0\` | Skep refuses. \`--accept RULE\` accepts what one rule finds, and can be repeated or have commas. \`--yes\` accepts all |
| \`skep\` with \`--careful\`, or under [the setting \`careful\`](../guides/operations.md#settings) | as in a script, also in a terminal |
| the API | The leader refuses, with \`reason.kind\` \`guarded\` and all findings in \`reason.findings\`. \`accept=a,b\` in the query names the leader's rules, or the \`ID\`s of findings. \`guard=accept\` accepts all, and \`guard=refuse\` says that the client can ask its user, and gets the advice and results of \`skep\` |
| the docker CLI | The leader refuses, and says how to proceed with this client |

Accepted findings come back as warnings. \`--accept\` takes a finding's \`ID\` too, which stays the same while the harm does.

## The leader's rules

These hold for every client. The guides to [volumes](../guides/volumes.md#changes-that-leave-data-behind) and [stacks](../guides/stacks.md#changes-that-need-confirmation) explain the common cases.

${tableOf(LEADER_RULES)}

## The rules of \`skep\`

These need your machine's files, or what the command has read. Their findings join the leader's in one question.

${tableOf(PROJECT_RULES)}
`;
}
