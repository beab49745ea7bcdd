/** Writes what the CLI, the page and the manual need to know of the features' labels. */
import { SERVICE_LABELS } from "../../manager/process/features.ts";
import { LABEL_PREFIX } from "../../shared/domain/labels/service-labels.ts";

const LABELS = SERVICE_LABELS.toSorted((a, b) => (a.name < b.name ? -1 : 1));

/** `skep.cron.timezone` becomes `cronTimezone`. */
function keyOf(name: string): string {
  return name.slice(LABEL_PREFIX.length).replaceAll(/\W(\w)/g, (_, first) => first.toUpperCase());
}

export function renderLabelNames(): string {
  const rows = LABELS.map(({ name, otherWords }) => {
    const words = otherWords === undefined ? "" : `, otherWords: ${JSON.stringify(otherWords)}`;
    return `  ${keyOf(name)}: { name: ${JSON.stringify(name)}${words} },`;
  });
  return `// \`npm run generate\` writes this file from manager/process/features.ts. Do not edit it.

/** The labels of services, for the programs that cannot import a manager's features. */
export const LABELS = {
${rows.join("\n")}
} as const;
`;
}

export async function renderLabelsReference(): Promise<string> {
  const { RULES_BY_LABEL } = await import("../../manager/features/access/needs/labels.ts");
  const { needsText } = await import("./spec-reference.ts");
  const rows = LABELS.map(({ name, examples, about }) => {
    const values = examples.map((example) => `\`${example}\``).join(", ");
    return `| \`${name}\` | ${values} | ${about} | ${needsText(RULES_BY_LABEL.get(name)?.needs)} |`;
  });
  return `# Labels

<!-- \`npm run generate\` writes this page from the labels' declarations. Do not edit it. -->

## Labels of services

Services with these labels do more than in Swarm. Give them with \`--label\`, or in a stack file below \`deploy: labels:\`.

| label | values, or examples | effect | [a team needs](../guides/teams.md#grants) |
|---|---|---|---|
${rows.join("\n")}

- An **invalid value** of one of these labels is refused, and so is a **near miss** of its name: \`skep.corn\` and \`SKEP_CRON\`
  get \`did you mean skep.cron?\`.
- One of these labels **among the container's labels** (\`--container-label\`, or \`labels:\` outside \`deploy:\`) is refused, unless
  the service has the same value. \`skep up\` moves it to the service.
- A **guessed name** is refused too, on the service or the container, if ignoring it would do harm: any unknown label below \`skep.http.\`,
  \`skep.publish.\` or \`skep.backup.\`, and other words for these labels or for a schedule, such as \`skep.basicauth\` and \`skep.schedule\`.
- **Another \`skep.*\` label** is accepted with a warning, and has no effect. \`docker stack deploy\` prints no warnings for a
  service that it creates; \`skep stack deploy\` prints this one.
- **What a service has already** is never refused or normalized. An earlier version may have stored a value, a name or a place
  that has no effect. It stays without effect until you change it, and each update warns of it. The exception is an unknown time
  zone: that job has no scheduled runs until you correct it.

### Spellings

The leader stores the clean spelling of what you type, and \`docker service inspect\` shows that one. Deploying the typed
spelling again changes nothing.

| kind | typed | stored | refused, with the cause |
|---|---|---|---|
| a name | \`Skep.Cron\`, with spaces or quotes around it | \`skep.cron\` | \`skep_cron\` |
| any value | with spaces or quotes around it | without them | |
| a switch | \`true\`, \`Yes\`, \`1\`; \`false\`, \`no\`, \`0\` | \`on\` (or \`auto\`); \`off\` | an empty value |
| a word | \`Skip\`, \`Forbid\` | \`skip\` | |
| a duration | \`10 min\`, \`00:10:00\`; \`1d\`; \`1,5h\` | \`10m\`; \`24h\`; \`1.5h\` | \`600\`, \`10M\`, \`10:30\`, \`1 month\` |
| a size | \`256m\`, \`256 MB\`, \`256MiB\` | as typed; all units are powers of 1024 | |
| a canary | \`10 %\` | \`10%\` | \`0.1\`, \`12.5%\` |
| \`skep.after\` | \`db: Healthy\`, \`db:service_healthy\` | \`db:healthy\` | \`db\` |
| an address | \`localhost\`, \`[::1]\` | \`127.0.0.1\`, \`::1\` | a port, a network |

[Schedules and time zones](cron.md) have their own page.

## Labels of nodes

\`docker node update --label-add skep.builder=on NODE\` trusts [the images of a worker](../guides/images.md#which-image-a-name-means).
\`skep.edge=on\` makes a worker [an edge](../guides/https.md#edges), and \`skep.edge=off\` keeps a manager from being one.
\`skep node reboot\` keeps [its progress](../guides/machines.md#when-a-reboot-stops) in \`skep.reboot\`.
`;
}
