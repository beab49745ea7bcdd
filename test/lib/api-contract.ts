/**
 * Checks real requests and answers against docs/reference/openapi.json. It is stricter than that
 * document, which lets a later release add fields: here a field that no schema has is an error.
 */
import { Ajv2020 } from "ajv/dist/2020.js";
import { splitTarget } from "../../shared/domain/api/docker-api.ts";
import { routeOf } from "../../shared/domain/routes/route-of.ts";
import { committedDocument } from "../generate/openapi/committed-document.ts";

const { paths, components } = committedDocument();
const ajv = new Ajv2020({
  allErrors: true,
  validateFormats: false,
  strictTuples: false,
  inlineRefs: false,
});
for (const [name, schema] of Object.entries(components.schemas)) {
  ajv.addSchema(closed(schema), name, undefined, false);
}
const validators = new Map();

/** Returns a copy whose objects allow no other fields, and whose references are names. */
function closed(schema) {
  const copy = { ...schema };
  if (schema.$ref) copy.$ref = schema.$ref.split("/").at(-1);
  if (schema.items) copy.items = closed(schema.items);
  if (schema.prefixItems) copy.prefixItems = schema.prefixItems.map(closed);
  if (schema.anyOf) copy.anyOf = schema.anyOf.map(closed);
  if (schema.type !== "object") return copy;
  const fields = Object.entries(schema.properties ?? {}).map(([name, of]) => [name, closed(of)]);
  const others = schema.additionalProperties;
  return {
    ...copy,
    properties: Object.fromEntries(fields),
    additionalProperties: others === undefined ? false : closed(others),
  };
}

function requireValid(what: string, schema: object, value: unknown): void {
  if (!validators.has(schema)) validators.set(schema, ajv.compile(closed(schema)));
  const validate = validators.get(schema);
  if (validate(value)) return;
  const faults = validate.errors.map(
    ({ instancePath, message, params }) =>
      `${instancePath || "it"} ${message} ${params.additionalProperty ?? ""}`,
  );
  throw new Error(`${what} breaks the contract: ${faults.join("; ")}\n${JSON.stringify(value)}`);
}

/** Like "GET /skep/v1/stacks/{id}/history". */
export const OPERATION_NAMES: readonly string[] = Object.entries(paths).flatMap(([path, methods]) =>
  Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
);

/** Returns undefined for a route that the document does not have, such as Docker's. */
export function operationAt(method: string, target: string) {
  // Tests also send targets that `splitTarget` refuses.
  const asked = target.replaceAll(/^\/v[\d.]+|\?.*/gs, "");
  const path = routeOf(method, asked)?.path.replaceAll(/:(\w+)/g, "{$1}");
  const operation = paths[path]?.[method.toLowerCase()];
  return operation && { name: `${method} ${path}`, ...operation };
}

/** Throws if the document does not allow the request. */
export function checkRequest(method: string, target: string, body?: unknown): void {
  const { name, parameters = [], requestBody } = operationAt(method, target);
  const sent = [...new URLSearchParams(splitTarget(target).query).keys()];
  const declared = parameters.filter((parameter) => parameter.in === "query");
  const unknown = sent.find((key) => !declared.some((parameter) => parameter.name === key));
  if (unknown) throw new Error(`${name} has no parameter ${unknown}`);
  const missing = declared.find(({ name, required }) => required && !sent.includes(name));
  if (missing) throw new Error(`${name} needs the parameter ${missing.name}`);
  if (body === undefined && !requestBody?.required) return;
  if (requestBody === undefined) throw new Error(`${name} takes no body`);
  const schema = requestBody.content["application/json"]?.schema;
  if (schema) requireValid(`the body of ${name}`, schema, body);
}

/** Throws if the route is in the document, and its status, media type or body is not. */
export function checkAnswer(method: string, target: string, { status, headers, text }): void {
  const operation = operationAt(method, target);
  if (operation === undefined) return;
  const what = `the answer ${status} of ${operation.name}`;
  const response = status >= 400 ? components.responses.Error : operation.responses[status];
  if (response === undefined) throw new Error(`${what} has a status that the contract lacks`);
  if (response.content === undefined && text === "") return;
  const media = headers["content-type"]?.split(";")[0];
  const content = response.content?.[media] ?? response.content?.["*/*"];
  if (content === undefined) throw new Error(`${what} is ${media}, unlike in the contract`);
  if (content.schema === undefined) return;
  const documents = content["x-skep-lines"] ? text.split("\n").filter(Boolean) : [text];
  for (const document of documents) requireValid(what, content.schema, JSON.parse(document));
}
