/** Lists the files that `npm run generate` writes from the code. */
import { renderRoutesReference } from "./routes-reference.ts";

export interface Output {
  /** The path from the repository's root. */
  readonly file: string;
  /** Returns the file's whole text. */
  readonly render: () => string;
}

export const OUTPUTS: readonly Output[] = [
  { file: "docs/reference/routes.md", render: renderRoutesReference },
];
