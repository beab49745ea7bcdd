/** Writes the manual's page of routes. */
import type { Answerer } from "../../shared/domain/routes/route-facts.ts";
import { collectRoutes, type DeclaredRoute, PASSED_ROWS } from "./route-table.ts";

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

export function renderRoutesReference(): string {
  // A row that only passes requests on stands for a whole root, not for a route with a handler.
  const routes = collectRoutes().filter((route) => !PASSED_ROWS.includes(route));
  const own = routes.filter(({ path }) => path.startsWith("/skep/"));
  const others = routes.filter((route) => !own.includes(route));
  return `# Routes

<!-- \`npm run generate\` writes this page from the routes' declarations. Do not edit it. -->

skepd serves these routes at the address of its Docker API. It passes every other request to the engine, except those
below \`/skep\` and Swarm's paths, which a manager answers. A worker refuses a manager's routes with Swarm's error.

| column | meaning |
|---|---|
| role | the least [role](../guides/teams.md#roles) that may call the route. Below \`admin\`, the caller sees and changes its own stacks only |
| page | the least role that may call the route from the web page. With "no", a visitor cannot call it |
| plan | "yes" if a client of \`skep plan\` reaches the plan's copy of the cluster. With "no", a read goes to the real cluster, and a write is refused |

## Skep's own routes

They take and return JSON, except for backups and the page's files.

| route | what it does | answered by | role | page | plan |
|---|---|---|---|---|---|
${own.map((route) => rowOf(route, [aboutOf(route)])).join("\n")}

## Docker's routes, and health

Docker's routes take and return what the Docker Engine API specifies. \`/healthz\` succeeds while skepd runs. \`/readyz\`
succeeds on a manager with a quorum, and on a worker in its swarm.

| route | answered by | role | page | plan |
|---|---|---|---|---|
${others.map((route) => rowOf(route, [])).join("\n")}

## The metrics address

\`--metrics-addr\` serves only \`/metrics\`, \`/healthz\`, \`/readyz\` and \`/skep/v1/prometheus/targets\`.
`;
}

function rowOf(route: DeclaredRoute, description: readonly string[]): string {
  const { method, path, answeredBy, access, page = "no", plan } = route;
  const name = `\`${method} ${path.replaceAll(/:(\w+)/g, "{$1}")}\``;
  const cells = [name, ...description, ANSWERERS[answeredBy], access, page, plan ? "yes" : "no"];
  return `| ${cells.join(" | ")} |`;
}

function aboutOf({ method, path, about }: DeclaredRoute): string {
  if (about === undefined) throw new Error(`${method} ${path}: the route needs an \`about\``);
  return about;
}
