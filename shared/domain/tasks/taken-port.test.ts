import { expect, test } from "vitest";
import { reasonOf } from "../task-reasons/reason-of.ts";
import { takenPortOf } from "./taken-port.ts";

const TAKEN = "Bind for 0.0.0.0:8080 failed: port is already allocated";

test.each([
  [TAKEN, 8080],
  [`task: non-zero exit (128): ${TAKEN}`, 8080],
  ["task: non-zero exit (128)", undefined],
])("the error %j names the taken port %s", (err, port) => {
  expect(takenPortOf(reasonOf({ err }))?.port).toBe(port);
});
