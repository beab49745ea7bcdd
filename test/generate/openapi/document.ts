/** Writes the OpenAPI document from the routes' declarations and from their contract. */
import { STATUS_CODES } from "node:http";
import type { AccessRole } from "../../../shared/domain/objects.ts";
import { createRouteFinder } from "../../../shared/domain/routes/route-finder.ts";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { type DeclaredRoute, handledRoutes } from "../route-table.ts";
import type { Schema } from "./json-schema.ts";
import {
  type Contract,
  type ContractEntry,
  JSON_TYPE,
  type Parameter,
  type Payload,
  readContract,
} from "./read-contract.ts";
import { TAGS, tagOf } from "./tags.ts";

export interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly tags: readonly string[];
  readonly "x-skep-role": AccessRole;
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: ContractEntry["body"];
  /** By status. Errors are the `default`. */
  readonly responses: Readonly<Record<string, Payload & { readonly $ref?: string }>>;
}

export interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

const DESCRIPTION = [
  "Skep's own routes. At the same address, skepd serves Swarm's part of the Docker Engine API, which has Docker's specification.",
  "Connect to the unix socket `/run/skep/skep.sock` of a manager, to skepd's TLS address with a client certificate, or to the port for logins with a login's certificate. The first two make the caller an admin.",
  "`x-skep-role` is the least role that may call a route: `read`, `deploy` or `admin`. Below `admin`, the caller sees and changes its own stacks only.",
  "A later release may add fields to an answer, and values to an `enum`. A client should accept both.",
].join("\n\n");

const SERVERS = [
  { url: "http://localhost", description: "Through the unix socket /run/skep/skep.sock." },
  {
    url: "https://{host}:{port}",
    description: "A manager's address with `--tlsverify`, or its port for logins.",
    variables: { host: { default: "localhost" }, port: { default: "2376" } },
  },
];

const CERTIFICATE = {
  type: "mutualTLS",
  description: "A login's certificate, or one of the CA in `--tlscacert`. The socket needs none.",
};

/** OpenAPI has no parameter that spans several segments, so routes with a `*` are left out. */
export function isInDocument({ method, path }: DeclaredRoute): boolean {
  return path.startsWith("/skep/") && !`${method} ${path}`.includes("*");
}

export const templateOf = (path: string): string => path.replaceAll(/:(\w+)/g, "{$1}");

export function renderOpenApi(): string {
  return `${JSON.stringify(documentOf(handledRoutes(), readContract()), undefined, 2)}\n`;
}

/** Throws if the declarations and the contract have different routes. */
export function documentOf(routes: readonly DeclaredRoute[], contract: Contract): OpenApiDocument {
  const declared = routes.map(({ method, path }) => `${method} ${path}`);
  // The contract also has the calls that the CLI sends through a route for all methods.
  const passes = createRouteFinder(routes.filter(({ method }) => method === "*"));
  const stale = [...contract.routes.keys()].filter((name) => {
    const [method = "", path = ""] = name.split(" ");
    return !declared.includes(name) && passes(method, path)?.answeredBy !== "node";
  });
  if (stale.length > 0) throw new Error(`only shared/contract has ${stale.join(", ")}`);
  const paths: Record<string, Record<string, Operation>> = {};
  for (const route of routes.filter(isInDocument)) {
    const entry = contract.routes.get(`${route.method} ${route.path}`);
    if (!entry) throw new Error(`shared/contract lacks ${route.method} ${route.path}`);
    const path = templateOf(route.path);
    paths[path] = { ...paths[path], [route.method.toLowerCase()]: operationOf(route, entry) };
  }
  const error = {
    description: "The request has failed.",
    content: { [JSON_TYPE]: { schema: contract.error } },
  };
  const schemas = [...contract.schemas].sort(([a], [b]) => (a < b ? -1 : 1));
  const document = {
    openapi: "3.1.0",
    info: {
      title: "Skep",
      version: SKEP_VERSION,
      description: DESCRIPTION,
      license: { name: "Apache-2.0", identifier: "Apache-2.0" },
    },
    servers: SERVERS,
    security: [{}, { certificate: [] }],
    tags: Object.entries(TAGS).map(([name, { description }]) => ({ name, description })),
    paths,
    components: {
      securitySchemes: { certificate: CERTIFICATE },
      responses: { Error: error },
      schemas: Object.fromEntries(schemas),
    },
  };
  return document;
}

function operationOf(route: DeclaredRoute, { query, body, answers }: ContractEntry): Operation {
  const inPath = [...route.path.matchAll(/:(\w+)/g)].map(
    ([, name = ""]): Parameter => ({
      name,
      in: "path",
      required: true,
      schema: { type: "string" },
    }),
  );
  const parameters = [...inPath, ...query];
  const responses = Object.entries(answers).map(([status, answer]) => {
    const isStream = Object.values(answer.content ?? {}).some((form) => form["x-skep-lines"]);
    const description = isStream
      ? "Each line is a JSON document of this schema."
      : STATUS_CODES[status];
    return [status, { description, ...answer }];
  });
  return {
    operationId: operationIdOf(route),
    summary: aboutOf(route),
    tags: [tagOf(route.path)],
    "x-skep-role": route.access,
    ...(parameters.length > 0 && { parameters }),
    ...(body && { requestBody: body }),
    responses: {
      ...Object.fromEntries(responses),
      default: { $ref: "#/components/responses/Error" },
    },
  };
}

/**
 * Returns `postStacksRollback` for `POST /skep/v1/stacks/:id/rollback`, and `getScaleById` for
 * `GET /skep/v1/scale/:id`. It depends on no other route, so a new route renames none.
 */
function operationIdOf({ method, path }: DeclaredRoute): string {
  const words = path
    .replace("/skep/v1", "")
    .replace(/:(\w+)$/, "by-$1")
    .replaceAll(/\/:\w+/g, "");
  return method.toLowerCase() + words.replaceAll(/[/-](.)/g, (_, first) => first.toUpperCase());
}

export function aboutOf({ method, path, about }: DeclaredRoute): string {
  if (about === undefined) throw new Error(`${method} ${path}: the route needs an \`about\``);
  return about;
}
