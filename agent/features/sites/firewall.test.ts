import { expect, test } from "vitest";
import { closedPorts } from "./firewall.ts";

const ruleset = (hook, policy, ...rules) =>
  [
    "table ip filter {\n\tchain INPUT {",
    `\t\ttype filter hook ${hook} priority filter; policy ${policy};`,
    ...rules.map((rule) => `\t\t${rule}`),
    "\t}\n}\n",
  ].join("\n");
const COUNTER = "counter packets 0 bytes 0";

test.each([
  ["no rules", "", []],
  ["a chain that only drops forwarded packets", ruleset("forward", "drop"), []],
  ["a chain that refuses one sender", ruleset("input", "accept", "ip saddr 192.0.2.1 drop"), []],
  ["a policy", ruleset("input", "drop", "tcp dport 8080 accept"), [80, 443]],
  ["a last rule", ruleset("input", "accept", `${COUNTER} reject`), [80, 443]],
  [
    "a last rule of iptables",
    ruleset("input", "accept", `${COUNTER} xt target "REJECT"`),
    [80, 443],
  ],
  ["one open port", ruleset("input", "drop", `tcp dport 443 ${COUNTER} accept`), [80]],
  ["a port that is open for UDP", ruleset("input", "drop", "udp dport 443 accept"), [80, 443]],
  ["a list and a range", ruleset("input", "drop", "tcp dport { 22, 80, 400-500 } accept"), []],
])("reads %s", (_name, text, closed) => {
  expect(closedPorts(text, [80, 443])).toEqual(closed);
});
