import { expect, test } from "vitest";
import type { CliContext } from "../context/context.ts";
import { programFor } from "../program/program.ts";
import { suggest } from "./suggest.ts";

const program = programFor({} as CliContext);
const after = (line: string) => suggest(program, line.split(" "));

test.each([
  ["", "service"],
  ["-H tcp://a:1 ", "logs"],
  ["service ", "rollback"],
  ["service list --", "--format"],
  ["completion ", "fish"],
  ["help ", "status"],
  ["status --fail-on=c", "critical"],
  ["node update --availability ", "drain"],
  ["join-token ", "manager"],
  ["settings get ", "log-limit"],
  ["settings set ", "volume-policy"],
  ["settings set volume-policy ", "anywhere"],
  ["autoscale ", "pin"],
])("after %j comes the word %s", (line, word) => expect(after(line).words).toContain(word));

test.each([
  ["logs ", ["service", "stack"]],
  ["logs -n 5 web ", ["service", "stack"]],
  ["logs -n ", []],
  ["service scale ", ["service"]],
  ["scale ", ["service"]],
  ["autoscale pin ", ["service"]],
  ["exec web ", []],
  ["node update ", ["node"]],
  ["stack rm shop ", ["stack"]],
  ["secret rm ", ["secret"]],
  ["trace ", ["service"]],
  ["service update --network-add ", ["network"]],
  ["notify test ", ["receiver"]],
])("after %j come the names of %j", (line, kinds) => expect(after(line).kinds).toEqual(kinds));

test("a hidden command stays hidden", () => expect(after("").words).not.toContain("__complete"));
