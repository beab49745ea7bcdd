import { expect, test } from "vitest";
import { EngineError } from "../../engine/client-driver.ts";
import { TaskRejected } from "../runtime.ts";
import { asRejection } from "./rejection.ts";

test.each([
  [404, TaskRejected],
  [500, EngineError],
])("a refusal with status %d ends the task only if it is the request's fault", (status, kind) => {
  const error = asRejection(new EngineError(status, "no such thing"));
  expect(error).toBeInstanceOf(kind);
  expect(error).toMatchObject({ message: "no such thing" });
});
