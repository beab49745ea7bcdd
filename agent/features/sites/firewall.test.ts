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
  [
    "a dropped port",
    ruleset("input", "accept", `iifname "eth0" tcp dport 443 ${COUNTER} drop`),
    [443],
  ],
  ["refused ports", ruleset("prerouting", "accept", "tcp dport { 80, 443 } reject"), [80, 443]],
  ["a banned sender", ruleset("input", "accept", "tcp dport 443 ip saddr @banned drop"), []],
  [
    "a port that is closed for containers",
    ruleset("input", "accept", 'iifname "docker0" tcp dport 443 drop'),
    [],
  ],
  ["a dropped outgoing port", ruleset("output", "accept", "tcp dport 443 drop"), []],
  ["a named set of ports", ruleset("input", "drop", "tcp dport @web accept"), []],
  ["a list of iptables", ruleset("input", "drop", `xt match "multiport" ${COUNTER} accept`), []],
  [
    "a policy beside Skep's own map of ports",
    ruleset("prerouting", "accept", "th dport vmap @ports").replace("ip filter", "inet skep") +
      ruleset("input", "drop"),
    [80, 443],
  ],
])("reads %s", (_name, text, closed) => {
  expect(closedPorts(text, [80, 443])).toEqual(closed);
});
