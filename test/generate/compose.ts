/** Writes the reference of Compose's fields from the conversion's table. */
import type { Field } from "../../cli/project/table/field.ts";
import { PROJECT } from "../../cli/project/table/fields.ts";

interface Row {
  readonly name: string;
  readonly field: Field;
}

function rowsOf(field: Field, path: readonly string[] = []): readonly Row[] {
  if (field.use !== "fields")
    return [{ name: path.join(".").replace("services.*.", "SERVICE."), field }];
  return Object.entries(field.fields).flatMap(([name, inner]) => rowsOf(inner, [...path, name]));
}

/** Joins the fields whose cells are equal. `cellsOf` leaves a field out with undefined. */
function table(cellsOf: (field: Field) => string | undefined): string {
  const names = new Map<string, string[]>();
  for (const { name, field } of rowsOf(PROJECT).toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const cells = cellsOf(field);
    if (cells !== undefined) names.set(cells, [...(names.get(cells) ?? []), `\`${name}\``]);
  }
  return [...names].map(([cells, list]) => `| ${list.join(", ")} | ${cells} |`).join("\n");
}

export function renderComposeReference(): string {
  const asWritten = "as the file says";
  return `# Compose's fields

<!-- \`npm run generate\` writes this page from cli/project/table/fields.ts. Do not edit it. -->

What [\`skep up\`](../guides/compose.md) does with each field of the Compose specification.
A field that is not listed counts as refused, and one that begins with \`x-\` passes.

## Refused

\`skep stack deploy\` without \`--strict\` deploys the file without them, and warns.

| field | why | instead |
|---|---|---|
${table((field) => (field.use === "lost" ? `${field.why} | ${field.instead}` : undefined))}

## Without effect

| field | why |
|---|---|
${table((field) => (field.use === "no-effect" ? field.why : undefined))}

## Applied

| field | how |
|---|---|
${table((field) => (field.use === "applied" ? field.note : undefined))}
${table((field) => (field.use === "resolved" ? "by `docker compose` itself" : undefined))}
${table((field) => (field.use === "applied" && field.note === undefined ? asWritten : undefined))}
`;
}
