import { expect, test } from "vitest";
import { admitsSomeVisitors, closedPorts, picksVisitors } from "./firewall.ts";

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

test.each([
  ["ip saddr 203.0.113.9 drop", true],
  ["ip saddr @cloudflare tcp dport { 80, 443 } accept", true],
  ['iifname "tailscale0" tcp dport 443 accept', true],
  ['xt match "set" drop', true],
  ["tcp dport 22 ip saddr @banned reject", false],
  ["ip saddr 10.0.0.0/8 accept", false],
  ['iifname "eth0" tcp dport 443 ct state new limit rate over 12/minute drop', false],
])("whether the rule %s picks among the visitors: %s", (rule, picks) => {
  expect(picksVisitors(ruleset("input", "accept", rule), 443)).toBe(picks);
});

const early = (...rules) => ruleset("prerouting", "accept", ...rules);

test.each(["ip protocol icmp accept", 'iifname "docker0" return'])(
  "looks past the rule %s",
  (rule) => {
    expect(closedPorts(early(rule, "tcp dport 443 drop"), [443])).toEqual([443]);
  },
);

const REDIRECT = `tcp dport 443 ${COUNTER} redirect to :8443`;
const behindJump = (condition, name, ...rules) =>
  early(`${condition} jump ${name}\n\t}\n\n\tchain ${name} {`, ...rules);

test.each([
  ["a redirect", early(REDIRECT)],
  ["a redirect that nft cannot translate", early('tcp dport 443 xt target "REDIRECT"')],
  [
    "a redirect of an open port",
    early(REDIRECT) + ruleset("input", "drop", "tcp dport 443 accept"),
  ],
  ["DNAT", early('iifname "eth0" tcp dport { 80, 443 } comment "we accept" dnat to 10.0.0.1:3')],
  ["a transparent proxy", early(`tcp dport 443 ${COUNTER} tproxy to :3 accept`)],
  ["dropped SYNs", early("tcp flags & (fin | syn | rst | ack) == syn tcp dport 443 drop")],
  ["a rule behind a jump", behindJump("fib daddr type local", "old", REDIRECT)],
  ["a last rule", early("ct state established accept", "tcp dport 22 accept", "drop")],
])("finds that visitors are lost before the input chain to %s", (_name, text) => {
  expect(closedPorts(text, [443])).toEqual([443]);
});

test.each([
  ["Skep's own redirect", early(REDIRECT).replace("ip filter", "inet skep")],
  ["Swarm's published port", behindJump("", "DOCKER-INGRESS", "tcp dport 443 dnat to 172.18.0.2")],
  ["a redirect for one address", early(`ip daddr 192.0.2.1 ${REDIRECT}`)],
  ["a jump for some senders", behindJump("ip saddr @banned", "trap", REDIRECT)],
  ["a proxy for containers", early(`iifname "docker0" ${REDIRECT}`)],
  ["a list of allowed senders", behindJump("tcp dport 443", "cdn", "ip saddr @cdn return", "drop")],
  ["a map of verdicts", early("tcp dport vmap @ports", "drop")],
  ["a rate limit", early("tcp dport 443 limit rate over 100/second drop")],
  ["a filter for bad flags", early("tcp flags & (fin | syn) == fin | syn drop")],
  ["a redirect to the port", early("tcp dport { 443, 8443 } redirect to :443")],
  ["a redirect of other ports", early("tcp dport 4430 redirect to :1", "udp dport 443 drop")],
  ["a redirect for IPv6 alone", early(REDIRECT).replace("ip filter", "ip6 nat")],
])("finds that visitors get past %s", (_name, text) => {
  expect(closedPorts(text, [443])).toEqual([]);
});

test.each([
  ["ip saddr @cloudflare accept", true],
  [`ip saddr 173.245.48.0/20 ${COUNTER} accept`, true],
  ['xt match "set" accept', true],
  ["ip protocol tcp ip saddr 173.245.48.0/20 accept", true],
  ["meta l4proto { tcp, udp } ip saddr 100.20.0.0/14 accept", true],
  [`ip protocol vrrp ip saddr 192.0.2.2 ${COUNTER} accept`, false],
  ["ip saddr 192.0.2.2 meta l4proto 112 accept", false],
  ['iifname "lo" ip saddr 192.0.2.2 accept', false],
  ["ip saddr 100.64.0.0/10 accept", false],
  ["ip saddr 10.0.0.0/24 accept", false],
  ["ip6 saddr fe80::/10 accept", false],
  ["ip saddr 203.0.113.9 tcp dport 22 accept", false],
  ['iifname "lo" accept', false],
])("whether the rule %s admits some visitors: %s", (rule, admits) => {
  const text = ruleset("input", "drop", rule);
  expect(admitsSomeVisitors(text, 443)).toBe(admits);
  expect(admitsSomeVisitors(early(REDIRECT) + text, 443)).toBe(false);
});
