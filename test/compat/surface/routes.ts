/** Reads the surface of the routes from an OpenAPI document. */
import type { OpenApiDocument } from "../../generate/openapi/document.ts";
import type { Schema } from "../../generate/openapi/json-schema.ts";
import type { Payload } from "../../generate/openapi/read-contract.ts";
import { type Items, literal, type Surface, typeText } from "./surface.ts";

/** The names of a path's parameters are not sent, so they may change. */
export function routeName(method: string, path: string): string {
  return `${method.toUpperCase()} ${path.replaceAll(/:\w+|\{\w+\}/g, "{}")}`;
}

export function routesOf(document: OpenApiDocument): Surface {
  const surface: Surface = {};
  for (const [path, operations] of Object.entries(document.paths)) {
    for (const [method, operation] of Object.entries(operations)) {
      const { parameters = [], requestBody, responses } = operation;
      const itemsOf = (name: string, schemas: readonly Schema[], isRequired: boolean) =>
        flatten(name, schemas, isRequired, { document, above: [] });
      const query = parameters
        .filter((parameter) => parameter.in === "query")
        .map(({ name, schema, required = false }) => ({
          ...itemsOf(`query ${name}`, [schema.items ?? schema], required),
          ...(schema.items && { [`query ${name}, repeated`]: typeText(["any"], false) }),
        }));
      const body = schemasOf([requestBody]);
      // Skep reads a missing body as an object without fields.
      const needsContent = body
        .flatMap((schema) => variantsOf(schema, document))
        .some(({ type, required = [] }) => type !== "object" || required.length > 0);
      const isRequired = requestBody?.required === true && needsContent;
      const statuses = Object.keys(responses).filter((status) => status.startsWith("2"));
      const answer = schemasOf(statuses.map((status) => responses[status]));
      surface[routeName(method, path)] = {
        takes: Object.assign({}, ...query, itemsOf("body", body, isRequired)),
        gives: { status: typeText(statuses, true), ...itemsOf("answer", answer, true) },
      };
    }
  }
  return surface;
}

/** A stream of JSON lines has the schema of a line. Other content counts as `bytes`. */
function schemasOf(messages: readonly (Payload | undefined)[]): readonly Schema[] {
  return messages
    .flatMap((message) => Object.entries(message?.content ?? {}))
    .map(([media, { schema = {} }]) => (media.includes("json") ? schema : { type: "bytes" }));
}

interface Walk {
  readonly document: OpenApiDocument;
  /** The objects that contain this one. A type that contains itself ends at its second time. */
  readonly above: readonly Schema[];
}

/** Resolves references and unions to plain schemas. */
function variantsOf(schema: Schema, document: OpenApiDocument): readonly Schema[] {
  const name = schema.$ref?.split("/").at(-1);
  const parts = name === undefined ? schema.anyOf : [document.components.schemas[name]];
  return parts?.flatMap((part) => variantsOf(part, document)) ?? [schema];
}

function typesOf({ type, enum: values }: Schema): readonly string[] {
  return values === undefined || type === "boolean" ? [type ?? "any"] : values.map(literal);
}

/**
 * Returns an item for the value, and one for each value in it: `NAME.field`, `NAME[]` in an array
 * and `NAME.*` in a map. A field of a union is required only if each of its objects requires it.
 */
function flatten(name: string, schemas: readonly Schema[], isRequired: boolean, walk: Walk): Items {
  const variants = schemas.flatMap((schema) => variantsOf(schema, walk.document));
  if (variants.length === 0) return {};
  const objects = variants.filter((one) => one.type === "object" && !walk.above.includes(one));
  const inside = { ...walk, above: [...walk.above, ...objects] };
  const fields = new Set(objects.flatMap(({ properties = {} }) => Object.keys(properties)));
  const ofFields = [...fields].sort().map((field) =>
    flatten(
      `${name}.${field}`,
      objects.flatMap(({ properties }) => properties?.[field] ?? []),
      objects.every(({ required }) => required?.includes(field)),
      inside,
    ),
  );
  const entries = objects.flatMap(({ additionalProperties: of }) => of ?? []);
  const elements = variants.flatMap(({ items, prefixItems = [] }) => [...prefixItems, items || []]);
  return Object.assign(
    { [name]: typeText(variants.flatMap(typesOf), isRequired) },
    ...ofFields,
    flatten(`${name}.*`, entries, false, inside),
    flatten(`${name}[]`, elements.flat(), false, inside),
  );
}
