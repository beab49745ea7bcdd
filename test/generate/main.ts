/** `npm run generate` writes every file of outputs.ts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { OUTPUTS } from "./outputs.ts";

for (const { file, render } of OUTPUTS) {
  const target = new URL(`../../${file}`, import.meta.url);
  mkdirSync(new URL(".", target), { recursive: true });
  writeFileSync(target, await render());
}
