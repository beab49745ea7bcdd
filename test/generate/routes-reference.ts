/** Writes the manual's page of routes. Skep's own come from the OpenAPI document. */
import type { Answerer } from "../../shared/domain/routes/route-facts.ts";
import { anchorOf, code, prose, table } from "./markdown.ts";
import { committedDocument } from "./openapi/committed-document.ts";
import { aboutOf, isInDocument, type Operation, templateOf } from "./openapi/document.ts";
import type { Payload } from "./openapi/read-contract.ts";
import { TAGS } from "./openapi/tags.ts";
import { type DeclaredRoute, handledRoutes } from "./route-table.ts";
import { fieldsOf, typeOf } from "./types-reference.ts";

const TYPES_PAGE = "api-types.md";
const FACTS = ["answered by", "role", "page", "plan"];

const ANSWERERS: Readonly<Record<Answerer, string>> = {
  node: "skepd",
  manager: "manager",
  live: "manager",
  engine: "engine",
  "service-write": "manager, after skepd has settled the image",
  "stack-write": "manager, after skepd has settled the images",
  "merged-events": "engine and manager",
  "merged-networks": "engine and manager",
  "merged-prune": "engine and manager",
  "network-owner": "engine or manager, whichever has the network",
  "network-create": "engine or manager, by the network's driver and scope",
  "volume-create": "engine; the manager refuses a cluster volume",
};

interface Documented {
  readonly route: DeclaredRoute;
  readonly operation: Operation;
}

export function renderRoutesReference(): string {
  const { paths } = committedDocument();
  const routes = handledRoutes();
  const documented = routes.filter(isInDocument).map((route) => ({
    route,
    operation: paths[templateOf(route.path)][route.method.toLowerCase()],
  }));
  const passing = routes.filter((route) => route.path.startsWith("/skep/") && !isInDocument(route));
  const others = routes.filter(({ path }) => !path.startsWith("/skep/"));
  const tags = Object.entries(TAGS).map(([name, { description }]) => [
    `[${name}](#${anchorOf(name)})`,
    description,
  ]);
  return `# Routes

<!-- \`npm run generate\` writes this page from openapi.json and the routes' declarations. Do not edit it. -->

skepd serves these routes at the address of its Docker API. It passes every other request to the engine, except those
below \`/skep\` and Swarm's paths, which a manager answers. A worker refuses a manager's routes with Swarm's error.

[openapi.json](openapi.json) describes Skep's own routes in OpenAPI 3.1, so you can [generate a client](../guides/remote-api.md#a-client-of-your-own).

${table(["routes", "purpose"], tags)}

[Docker's routes](#dockers-routes-and-health) follow after these. Each route has these facts:

| fact | meaning |
|---|---|
| role | the least [role](../guides/teams.md#roles) that may call the route. Below \`admin\`, the caller sees and changes its own stacks only |
| page | "yes" if a visitor of the web page with that role can call the route |
| plan | "yes" if a client of \`skep plan\` reaches the plan's copy of the cluster. With "no", a read goes to the real cluster, and a write is refused |

Bodies and answers are JSON unless another type is named, and a request with JSON needs \`Content-Type: application/json\`. A parameter or
field with \`?\` is optional. A request that fails gets a status of 400 or more, and an [ErrorAnswer](${TYPES_PAGE}#erroranswer).

${Object.keys(TAGS)
  .map((tag) => chapterOf(tag, documented))
  .join("\n\n")}

## Routes that pass requests on

The \`*\` stands for a whole path, which OpenAPI can't describe.

${table(
  ["route", "what it does", ...FACTS],
  passing.map((route) => [code(nameOf(route)), aboutOf(route), ...factsOf(route)]),
)}

## Docker's routes, and health

Docker's routes take and return what the Docker Engine API specifies. \`/healthz\` succeeds while skepd runs. \`/readyz\`
succeeds on a manager with a quorum, and on a worker in its swarm.

${table(
  ["route", ...FACTS],
  others.map((route) => [code(nameOf(route)), ...factsOf(route)]),
)}

## The metrics address

\`--metrics-addr\` serves only \`/metrics\`, \`/healthz\`, \`/readyz\` and \`/skep/v1/prometheus/targets\`.
`;
}

function chapterOf(tag: string, documented: readonly Documented[]): string {
  const own = documented.filter(({ operation }) => operation.tags.includes(tag));
  const rows = own.map(({ route, operation }) => [
    `[${code(nameOf(route))}](#${anchorOf(nameOf(route))})`,
    operation.summary,
    ...factsOf(route),
  ]);
  const index = table(["route", "what it does", ...FACTS], rows);
  return [`## ${tag}`, index, ...own.map(sectionOf)].join("\n\n");
}

function sectionOf({ route, operation }: Documented): string {
  const { operationId, summary, parameters = [], requestBody, responses } = operation;
  const query = parameters
    .filter((parameter) => parameter.in === "query")
    .map(({ name, required, schema, description = "" }) => [
      code(name) + (required ? "" : "?"),
      typeOf(schema, TYPES_PAGE),
      prose(description),
    ]);
  const answers = Object.entries(responses).filter(([status]) => status !== "default");
  return [
    `### ${nameOf(route)}`,
    `${summary} In a generated client: ${code(operationId)}.`,
    ...(query.length > 0 ? [table(["query parameter", "type", "meaning"], query)] : []),
    ...(requestBody ? payloadOf("Body", requestBody) : []),
    ...answers.flatMap(([status, answer]) => payloadOf(`Answer ${status}`, answer)),
  ].join("\n\n");
}

function payloadOf(title: string, { content = {} }: Payload): readonly string[] {
  const forms = Object.entries(content).map(([media, form]) => {
    if (form.schema === undefined) return code(media);
    const type = typeOf(form.schema, TYPES_PAGE);
    return form["x-skep-lines"] ? `a stream of ${code(media)}. Each line is ${type}` : type;
  });
  const tables = Object.values(content).map(({ schema = {} }) => fieldsOf(schema, TYPES_PAGE));
  return [`**${title}:** ${forms.join(", or ") || "empty"}`, ...tables.filter(Boolean)];
}

const nameOf = ({ method, path }: DeclaredRoute): string => `${method} ${templateOf(path)}`;

function factsOf({ answeredBy, access, page, plan }: DeclaredRoute): readonly string[] {
  return [ANSWERERS[answeredBy], access, page ? "yes" : "no", plan ? "yes" : "no"];
}
