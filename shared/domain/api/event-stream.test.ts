import { expect, test } from "vitest";
import { eventFormatOf } from "./event-stream.ts";

const OF_CLI = "application/jsonl, application/x-ndjson;q=0.9, application/json-seq;q=0.5";

test.each([
  [51, OF_CLI, "application/json"],
  [52, undefined, "application/x-ndjson"],
  [52, OF_CLI, "application/x-ndjson"],
  [52, "application/json-seq, */*", "application/json-seq"],
  [53, "*/*", "application/jsonl"],
  [53, OF_CLI, "application/jsonl"],
  [53, "application/jsonl; q=0, application/x-ndjson; q=0.1", "application/x-ndjson"],
])("API 1.%i answers Accept: %s with %s", (minor, accept, contentType) => {
  const prefix = contentType.endsWith("seq") ? "\x1e" : "";
  expect(eventFormatOf({ major: 1, minor }, accept)).toEqual({ contentType, prefix });
});
