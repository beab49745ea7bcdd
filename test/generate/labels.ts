/** Writes what the CLI, the page and the manual need to know of the features' labels. */
import { SERVICE_LABELS } from "../../manager/features.ts";
import { LABEL_PREFIX } from "../../shared/domain/service-labels.ts";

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
  return `// \`npm run generate\` writes this file from manager/features.ts. Do not edit it.

/** The labels of services, for the programs that cannot import a manager's features. */
export const LABELS = {
${rows.join("\n")}
} as const;
`;
}

export function renderLabelsReference(): string {
  const rows = LABELS.map(({ name, examples, about }) => {
    const values = examples.map((example) => `\`${example}\``).join(", ");
    return `| \`${name}\` | ${values} | ${about} |`;
  });
  return `# Labels

<!-- \`npm run generate\` writes this page from the labels' declarations. Do not edit it. -->

## Labels of services

Services with these labels do more than in Swarm. Give them with \`--label\`, or in a stack file below \`deploy: labels:\`.

| label | values, or examples | effect |
|---|---|---|
${rows.join("\n")}

- An **invalid value** of one of these labels is refused, and so is a **near miss** of its name: \`skep.corn\` and \`SKEP_CRON\`
  get \`did you mean skep.cron?\`.
- **Another \`skep.*\` label** is accepted with a warning, and has no effect. \`docker stack deploy\` prints no warnings for a
  service that it creates; \`skep stack deploy\` prints this one.
- **What a service has already** is never refused. Version 0.1.0 stored these labels with any value. An invalid one has no effect,
  and each update warns of it. The exception is an unknown time zone: that job has no scheduled runs until you correct it.

## Labels of nodes

\`docker node update --label-add skep.builder=on NODE\` trusts [the images of a worker](../images.md#which-image-a-name-means).
`;
}
