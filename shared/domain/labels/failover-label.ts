/** The label that says how long a service waits for its tasks on a lost node. */
import { respellDuration } from "../../util/duration.ts";
import { DURATION, type Label } from "./service-labels.ts";

export const FAILOVER_LABEL: Label<number | "never"> = {
  name: "skep.failover",
  expected: `never, or ${DURATION.expected}`,
  examples: ["3s", "5m", "never"],
  parse: (text) => (text === "never" ? text : DURATION.parse(text)),
  respell: (text) => (/^(?:never|off|false|no)$/i.test(text) ? "never" : respellDuration(text)),
  about: "The tasks [wait for a lost node](../guides/failover.md#choosing-the-wait) for that long.",
};
