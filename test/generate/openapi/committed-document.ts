/** Reads the OpenAPI document that ships in the package. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { OpenApiDocument } from "./document.ts";

export const DOCUMENT_PATH: string = fileURLToPath(
  new URL("../../../docs/reference/openapi.json", import.meta.url),
);

export function committedDocument(): OpenApiDocument {
  return JSON.parse(readFileSync(DOCUMENT_PATH, "utf8"));
}
