/** The labels that make a service's first start, and its updates, wait for other services. */
import { type Label, SWITCH } from "../../shared/domain/service-labels.ts";
import {
  CONDITIONS,
  type Dependency,
  parseAfter,
  respellAfter,
} from "../../shared/domain/start-condition.ts";

export const AFTER_LABEL: Label<readonly Dependency[]> = {
  name: "skep.after",
  otherWords: ["dependson"],
  expected: `SERVICE:CONDITION,… with the conditions ${CONDITIONS.join(", ")}`,
  examples: ["db:healthy", "db:started,migrate:completed"],
  parse: parseAfter,
  respell: respellAfter,
  about: "The service starts only after [these services](../order-and-balance.md#start-in-order).",
};

/** The label is valid without `skep.after`, so that `--label-rm skep.after` releases a service. */
export const AFTER_UPDATES_LABEL: Label<"on" | "off"> = {
  name: "skep.after.updates",
  level: 3,
  ...SWITCH,
  about: "[Updates wait too](../order-and-balance.md#start-in-order) for what `skep.after` names.",
};
