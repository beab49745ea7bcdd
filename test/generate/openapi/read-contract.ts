/** Asks the compiler what the routes of shared/contract take and return, in OpenAPI's terms. */
import { fileURLToPath } from "node:url";
import { API, type Project, SymbolFlags, type Type } from "typescript/sync";
import { described, type Field, membersOf, type Schema, SchemaWriter } from "./json-schema.ts";

/** By media type. Bytes have no schema, and that of a stream of JSON documents is a line's. */
export type Content = Record<string, { readonly schema?: Schema; readonly "x-skep-lines"?: true }>;

export interface Parameter {
  readonly name: string;
  readonly in: "path" | "query";
  readonly description?: string;
  readonly required: boolean;
  readonly schema: Schema;
}

export interface Payload {
  readonly description?: string;
  readonly content?: Content;
}

export interface ContractEntry {
  readonly query: readonly Parameter[];
  readonly body?: Payload & { readonly required: boolean };
  /** By status. */
  readonly answers: Readonly<Record<string, Payload>>;
}

export interface Contract {
  /** By method and path. */
  readonly routes: ReadonlyMap<string, ContractEntry>;
  readonly error: Schema;
  readonly schemas: ReadonlyMap<string, Schema>;
}

export const JSON_TYPE = "application/json";
const JSON_LINES_TYPE = "application/x-ndjson";
const NO_CONTENT = "204";

const beside = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

export function readContract(): Contract {
  const compiler = new API();
  try {
    const config = beside("published-types.tsconfig.json");
    const project = compiler
      .createSnapshot({ openProjects: [config] })
      .getConfiguredProject(config);
    if (project === undefined) throw new Error(`the compiler did not open ${config}`);
    return contractIn(project);
  } finally {
    compiler.close();
  }
}

function contractIn({ program, checker }: Project): Contract {
  const exportsOf = (path: string) => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    return module === undefined ? [] : checker.getExportsOfModule(module);
  };
  const published = (name: string): Type => {
    const symbol = exportsOf(beside("published-types.ts")).find((found) => found.name === name);
    if (symbol === undefined) throw new Error(`published-types.ts does not export ${name}`);
    return checker.getDeclaredTypeOfSymbol(symbol);
  };
  const aliases = program
    .getSourceFileNames()
    .filter((path) => path.startsWith(beside("../../../shared/")))
    .sort()
    .flatMap(exportsOf)
    .filter(({ flags }) => flags & SymbolFlags.TypeAlias);
  const writer = new SchemaWriter(checker, aliases);
  const entries = writer
    .fieldsOf(published("SkepRoutes"))
    .map((route) => [route.name, entryOf(route, writer)] as const);
  const error = writer.schemaOf([published("ErrorAnswer")], "an error");
  return { routes: new Map(entries), error, schemas: writer.named };
}

function entryOf(route: Field, writer: SchemaWriter): ContractEntry {
  const parts = writer.fieldsOf(route.type);
  const [query, body, answer, status] = ["query", "body", "answer", "status"].map((part) =>
    parts.find(({ name }) => name === part),
  );
  if (answer === undefined) throw new Error(`${route.name}: the contract has no answer`);
  const parameters = (query === undefined ? [] : membersOf(query.type))
    .flatMap((type) => writer.fieldsOf(type))
    .map(({ name, type, isOptional, description }): Parameter => {
      const schema = writer.schemaOf(membersOf(type), `${route.name}?${name}`);
      return { name, in: "query", ...described({ required: !isOptional, schema }, description) };
    });
  const statuses = status ? writer.schemaOf(membersOf(status.type), route.name).enum : [200];
  if (statuses === undefined) throw new Error(`${route.name}: the status must be a literal`);
  const payload = payloadOf(answer, route.name, writer);
  const answers = statuses
    .map(String)
    .map((code) => [code, code === NO_CONTENT ? described({}, answer.description) : payload]);
  return {
    query: parameters,
    ...(body && { body: { required: !body.isOptional, ...payloadOf(body, route.name, writer) } }),
    answers: Object.fromEntries(answers),
  };
}

/** Tells the types of shared/contract/media.ts from JSON documents. */
function payloadOf(
  { name, type, description }: Field,
  route: string,
  writer: SchemaWriter,
): Payload {
  const place = `${route}, ${name}`;
  const content: Content = {};
  const documents: Type[] = [];
  for (const member of membersOf(type)) {
    const isMedia = member.getSymbol()?.declarations[0]?.path.endsWith("/contract/media.ts");
    if (!isMedia) {
      documents.push(member);
      continue;
    }
    const fields = writer.fieldsOf(member);
    const [media, line, linesType] = ["media", "line", "contentType"].map((name) => {
      const field = fields.find((found) => found.name === name);
      return field && writer.schemaOf(membersOf(field.type), place);
    });
    const mediaTypes = line ? (linesType?.enum ?? [JSON_LINES_TYPE]) : (media?.enum ?? ["*/*"]);
    for (const mediaType of mediaTypes.map(String).filter((text) => text !== "none")) {
      content[mediaType] = line ? { schema: line, "x-skep-lines": true } : {};
    }
  }
  const json = documents.length > 0 && {
    [JSON_TYPE]: { schema: writer.schemaOf(documents, place) },
  };
  const all = { ...json, ...content };
  return described(Object.keys(all).length === 0 ? {} : { content: all }, description);
}
