/** Lists the files that `npm run generate` writes from the code. */
import { renderLabelNames, renderLabelsReference } from "./labels.ts";
import { renderOpenApi } from "./openapi/document.ts";
import { renderProblemsReference } from "./problems.ts";
import { renderRouteTable } from "./route-table.ts";
import { renderRoutesReference } from "./routes-reference.ts";
import { renderRuleIds, renderRulesReference } from "./rules.ts";
import { renderSkepdReference } from "./skepd-reference.ts";
import { renderSpecReference } from "./spec-reference.ts";
import { renderTypesReference } from "./types-reference.ts";

export interface Output {
  /** The path from the repository's root. */
  readonly file: string;
  /** Returns the file's whole text. */
  readonly render: () => string | Promise<string>;
}

export const OUTPUTS: readonly Output[] = [
  { file: "shared/domain/gen/routes.ts", render: renderRouteTable },
  { file: "docs/reference/openapi.json", render: renderOpenApi },
  // These two read that document.
  { file: "docs/reference/routes.md", render: renderRoutesReference },
  { file: "docs/reference/api-types.md", render: renderTypesReference },
  { file: "docs/reference/skepd.md", render: renderSkepdReference },
  { file: "docs/reference/spec.md", render: renderSpecReference },
  { file: "shared/domain/gen/labels.ts", render: renderLabelNames },
  { file: "docs/reference/labels.md", render: renderLabelsReference },
  { file: "shared/domain/gen/rules.ts", render: renderRuleIds },
  { file: "docs/reference/rules.md", render: renderRulesReference },
  { file: "docs/reference/problems.md", render: renderProblemsReference },
  // The CLI imports files of shared/gen, so it is loaded after they are written.
  {
    file: "docs/reference/skep.md",
    render: async () => (await import("./skep-reference.ts")).renderSkepReference(),
  },
  {
    file: "docs/reference/compose.md",
    render: async () => (await import("./compose.ts")).renderComposeReference(),
  },
  {
    file: "docs/reference/limits.md",
    render: async () => (await import("./limits.ts")).renderLimitsReference(),
  },
];
