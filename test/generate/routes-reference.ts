import { FEATURES } from "../../manager/features.ts";
import { routesOf } from "../../manager/gateway/router.ts";

/** Writes the manual's page of Skep's own routes. */
export function renderRoutesReference(): string {
  const rows = routesOf(FEATURES)
    .filter(({ path }) => path.startsWith("/skep/"))
    .map(
      ({ method, path, about, page, plan }) =>
        `| \`${method} ${path.replaceAll(/:(\w+)/g, "{$1}")}\` | ${about} | ${page ?? "no"} | ${plan ? "yes" : "no"} |`,
    );
  return `# Routes

<!-- \`npm run generate\` writes this page from the routes' declarations. Do not edit it. -->

## Skep's own routes

| route | what it does | page | plan |
|---|---|---|---|
${rows.join("\n")}
`;
}
