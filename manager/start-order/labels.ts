/** The label that makes a service's first start wait for other services. */
import type { Label } from "../../shared/domain/service-labels.ts";
import { CONDITIONS, type Dependency, parseAfter } from "../../shared/domain/start-condition.ts";

export const AFTER_LABEL: Label<readonly Dependency[]> = {
  name: "skep.after",
  otherWords: ["dependson"],
  expected: `SERVICE:CONDITION,… with the conditions ${CONDITIONS.join(", ")}`,
  examples: ["db:healthy", "db:started,migrate:completed"],
  parse: parseAfter,
  about: "The service starts only after [these services](../order-and-balance.md#start-in-order).",
};
