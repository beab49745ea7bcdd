/** Writes the manual's page of the API's types, and formats schemas for the page of routes. */
import { code, prose, table } from "./markdown.ts";
import { committedDocument } from "./openapi/committed-document.ts";
import { SCHEMAS_PATH, type Schema } from "./openapi/json-schema.ts";

export function renderTypesReference(): string {
  const sections = Object.entries(committedDocument().components.schemas).map(([name, schema]) =>
    [`## ${name}`, prose(schema.description ?? ""), fieldsOf(schema, "") || typeOf(schema, "")]
      .filter((part) => part !== "")
      .join("\n\n"),
  );
  return `# The API's types

<!-- \`npm run generate\` writes this page from openapi.json. Do not edit it. -->

These are the bodies and answers of [Skep's own routes](routes.md), in alphabetical order. A field with \`?\` may be absent. \`[]\` stands for
each item of a list, and \`*\` for each value of a map. A later release may add fields, and values to a choice.

${sections.join("\n\n")}
`;
}

/** @param page the page of types as a link names it, or "" on that page */
export function typeOf(schema: Schema, page: string): string {
  const { $ref, anyOf, items, prefixItems, additionalProperties, properties } = schema;
  const inner = (part: Schema): string =>
    (part.anyOf ?? part.enum ?? []).length > 1 ? `(${typeOf(part, page)})` : typeOf(part, page);
  if ($ref !== undefined) {
    const name = $ref.slice(SCHEMAS_PATH.length);
    return `[${name}](${page}#${name.toLowerCase()})`;
  }
  if (anyOf !== undefined)
    return [...new Set(anyOf.map((part) => typeOf(part, page)))].join(" or ");
  if (schema.enum) return schema.enum.map((value) => code(JSON.stringify(value))).join(", ");
  if (prefixItems !== undefined) return `\\[${prefixItems.map(inner).join(", ")}\\]`;
  if (items !== undefined) return `list of ${inner(items)}`;
  if (schema.type !== "object" || properties !== undefined) return schema.type ?? "any value";
  if (additionalProperties === undefined) return code("{}");
  return `map of ${inner(additionalProperties)}`;
}

/** Returns a table with the fields of the objects that have no name, or "" if there are none. */
export function fieldsOf(schema: Schema, page: string): string {
  const rows = rowsOf(schema, "", page);
  if (rows.length === 0) return "";
  const named = schema.anyOf?.filter(({ $ref }) => $ref !== undefined) ?? [];
  const alternatives = named.length > 0 ? `${typeOf({ anyOf: named }, page)}, or:\n\n` : "";
  return alternatives + table(["field", "type", "meaning"], rows);
}

function rowsOf(schema: Schema, path: string, page: string): readonly (readonly string[])[] {
  const { anyOf = [], prefixItems = [], items, additionalProperties, required = [] } = schema;
  const forms = anyOf.map((form) => rowsOf(form, path, page)).filter((rows) => rows.length > 0);
  const heading = (index: number) => [`*form ${index + 1}*${path && ` of ${code(path)}`}`, "", ""];
  const below = (name: string): string => (path === "" ? name : `${path}.${name}`);
  return [
    ...forms.flatMap((rows, index) => (forms.length > 1 ? [heading(index), ...rows] : rows)),
    ...Object.entries(schema.properties ?? {}).flatMap(([name, field]) => [
      [
        code(below(name)) + (required.includes(name) ? "" : "?"),
        typeOf(field, page),
        prose(field.description ?? ""),
      ],
      ...rowsOf(field, below(name), page),
    ]),
    ...prefixItems.flatMap((item, index) => rowsOf(item, `${path}[${index}]`, page)),
    ...(items ? rowsOf(items, `${path}[]`, page) : []),
    ...(additionalProperties ? rowsOf(additionalProperties, below("*"), page) : []),
  ];
}
