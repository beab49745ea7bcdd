/** Lists the files that `npm run generate` writes from the code. */
import { renderLabelNames, renderLabelsReference } from "./labels.ts";
import { renderRoutesReference } from "./routes-reference.ts";
import { renderSkepReference } from "./skep-reference.ts";
import { renderSkepdReference } from "./skepd-reference.ts";
import { renderSpecReference } from "./spec-reference.ts";

export interface Output {
  /** The path from the repository's root. */
  readonly file: string;
  /** Returns the file's whole text. */
  readonly render: () => string;
}

export const OUTPUTS: readonly Output[] = [
  { file: "docs/reference/routes.md", render: renderRoutesReference },
  { file: "docs/reference/skep.md", render: renderSkepReference },
  { file: "docs/reference/skepd.md", render: renderSkepdReference },
  { file: "docs/reference/spec.md", render: renderSpecReference },
  { file: "shared/gen/labels.ts", render: renderLabelNames },
  { file: "docs/reference/labels.md", render: renderLabelsReference },
];
