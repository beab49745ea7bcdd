import { expect, test } from "vitest";
import { readTaskText } from "../migration/task-texts.ts";
import { takenPortOf } from "./taken-port.ts";

const TAKEN = "Bind for 0.0.0.0:8080 failed: port is already allocated";

test.each([
  [TAKEN, 8080],
  [`task: non-zero exit (128): ${TAKEN}`, 8080],
  ["task: non-zero exit (128)", undefined],
])("the error %j names the taken port %s", (err, port) => {
  expect(takenPortOf(readTaskText(err ?? "", ""))?.port).toBe(port);
});
