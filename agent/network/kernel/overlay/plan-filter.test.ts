import { expect, test } from "vitest";
import { raw, subnet } from "../../../../test/lib/network-values.ts";
import {
  type FilteredBridge,
  filterScript,
  hasChains,
  hasSettings,
  planJumps,
  planRemoval,
  planSegmentJumps,
  segmentsScript,
  settingsFiles,
} from "./plan-filter.ts";

const ENGINE = [
  "-P FORWARD DROP",
  "-N DOCKER-USER",
  "-A FORWARD -j DOCKER-USER",
  "-A FORWARD -i docker0 -j ACCEPT",
];
const END = "-A DOCKER-USER -j RETURN";
const FIRST = ["-I", "FORWARD", "1", "-j", "SKEP-FORWARD"];
const AFTER_USER = ["-I", "FORWARD", "2", "-j", "SKEP-FORWARD"];
const LAST = ["-A", "FORWARD", "-j", "SKEP-EGRESS"];

test.each<[string, readonly string[], readonly (readonly string[])[]]>([
  [
    "beside an engine: in its chain, before its RETURN",
    [...ENGINE, END],
    [["-I", "DOCKER-USER", "1", "-j", "SKEP-FORWARD"], AFTER_USER, LAST],
  ],
  [
    "an administrator's rules come first",
    [...ENGINE, "-A DOCKER-USER -s 192.0.2.9/32 -j DROP", END],
    [["-I", "DOCKER-USER", "2", "-j", "SKEP-FORWARD"], AFTER_USER, LAST],
  ],
  ["without a RETURN", ENGINE, [["-A", "DOCKER-USER", "-j", "SKEP-FORWARD"], AFTER_USER, LAST]],
  ["without an engine's chains", ["-P FORWARD DROP"], [FIRST, LAST]],
  [
    "all there",
    [
      ...ENGINE,
      "-A DOCKER-USER -j SKEP-FORWARD",
      END,
      "-A FORWARD -j SKEP-FORWARD",
      "-A FORWARD -j SKEP-EGRESS",
    ],
    [],
  ],
])("inserts the iptables jumps: %s", (_, rules, expected) => {
  expect(planJumps(rules.join("\n"))).toEqual(expected);
});

test("allows no traffic out of internal networks", () => {
  const script = filterScript([
    { bridge: raw("skbin"), internal: true, ways: [] },
    { bridge: raw("skbfr"), internal: false, ways: [] },
  ]);
  expect(script).toContain("-A SKEP-FORWARD -i skbin -o skbin -j ACCEPT");
  expect(script).not.toContain("-i skbin ! -o");
  expect(script).toContain("-A SKEP-EGRESS -i skbfr ! -o sk+ -j ACCEPT");
});

test("notices a missing chain or rule", () => {
  const script = filterScript([{ bridge: raw("skbfr"), internal: false, ways: [] }]);
  const rules = [
    "-N SKEP-EGRESS",
    "-N SKEP-FORWARD",
    ...script.split("\n").filter((one) => one.startsWith("-A")),
  ];
  expect(hasChains(script, rules.join("\n"))).toBe(true);
  expect(hasChains(script, rules.slice(0, -1).join("\n"))).toBe(false);
  expect(hasChains(script, rules.slice(1).join("\n"))).toBe(false);
});

const way = (bridge: string, ...subnets: readonly string[]): FilteredBridge["ways"][number] => ({
  bridge: raw(bridge),
  subnets: subnets.map((text) => ({ subnet: subnet(text), gateway: "" })),
});
const SEGMENTS: readonly FilteredBridge[] = [
  { bridge: raw("skba"), internal: true, ways: [way("skba-2", "10.2.0.0/24", "fd00:2::/64")] },
  { bridge: raw("skba-2"), internal: true, ways: [way("skba", "10.1.0.0/24", "fd00:1::/64")] },
  { bridge: raw("skbfr"), internal: false, ways: [] },
];

test("allows traffic between a network's segments, but not from other networks", () => {
  const rules = filterScript(SEGMENTS).split("\n");
  expect(rules.filter((one) => one.startsWith("-A SKEP-FORWARD -i"))).toEqual([
    "-A SKEP-FORWARD -i skba -o skba -j ACCEPT",
    "-A SKEP-FORWARD -i skba -o skba-2 -j ACCEPT",
    "-A SKEP-FORWARD -i skba-2 -o skba-2 -j ACCEPT",
    "-A SKEP-FORWARD -i skba-2 -o skba -j ACCEPT",
    "-A SKEP-FORWARD -i skbfr -o skbfr -j ACCEPT",
  ]);
});

test("accepts traffic between segments in the raw table, per address family", () => {
  const script = segmentsScript(SEGMENTS, "iptables");
  expect(script).toContain("-A SKEP-SEGMENTS -i skba -d 10.2.0.0/24 -j ACCEPT");
  expect(script).toContain("-A SKEP-SEGMENTS -i skba-2 -d 10.1.0.0/24 -j ACCEPT");
  expect(script).not.toContain("fd00");
  expect(segmentsScript(SEGMENTS, "ip6tables")).toContain("-i skba -d fd00:2::/64 -j ACCEPT");
  expect(segmentsScript(SEGMENTS.slice(2), "iptables")).toBe("");
});

test("requires our raw-table rules before the engine's", () => {
  const script = segmentsScript(SEGMENTS, "iptables");
  const own = script.split("\n").filter((one) => one.startsWith("-A"));
  const jump = "-A PREROUTING -j SKEP-SEGMENTS";
  const engine = "-A PREROUTING -d 10.1.0.7/32 ! -i skba -j DROP";
  const seen = (...lines: readonly string[]): boolean => {
    const rules = ["-N SKEP-SEGMENTS", ...lines].join("\n");
    return hasChains(script, rules) && planSegmentJumps(rules).length === 0;
  };
  expect(seen(jump, engine, ...own)).toBe(true);
  expect(seen(engine, jump, ...own)).toBe(false);
  expect(seen(engine, ...own)).toBe(false);
  expect(seen(jump, ...own.slice(1))).toBe(false);
});

test("puts our jump before the engine's raw-table rules", () => {
  const engine = "-A PREROUTING -d 10.1.0.7/32 ! -i skba -j DROP";
  const insert = ["-I", "PREROUTING", "-j", "SKEP-SEGMENTS"];
  expect(planSegmentJumps(engine)).toEqual([insert]);
  expect(planSegmentJumps(`${engine}\n-A PREROUTING -j SKEP-SEGMENTS`)).toEqual([
    ["-D", "PREROUTING", "-j", "SKEP-SEGMENTS"],
    insert,
  ]);
});

test("removes our chains after the jumps to them, and nothing else", () => {
  const rules = [...ENGINE, "-N SKEP-EGRESS", "-A FORWARD -j SKEP-EGRESS", END].join("\n");
  expect(planRemoval(rules)).toEqual([
    ["-D", "FORWARD", "-j", "SKEP-EGRESS"],
    ["-F", "SKEP-EGRESS"],
    ["-X", "SKEP-EGRESS"],
  ]);
});

test.each([
  ["all settings", "/proc/sys/net/a:1\n/proc/sys/net/b/c:2\n", true],
  ["another value", "/proc/sys/net/a:0\n/proc/sys/net/b/c:2\n", false],
  ["a missing file", "/proc/sys/net/a:1\n", false],
  [
    "legacy iptables",
    "/proc/sys/net/a:1\n/proc/sys/net/b/c:2\n/proc/net/ip_tables_names:nat\n",
    false,
  ],
])("hasSettings with %s", (_what, printed, expected) => {
  const settings = ["net.a=1", "net.b.c=2"];
  expect(settingsFiles(settings).slice(0, 2)).toEqual(["/proc/sys/net/a", "/proc/sys/net/b/c"]);
  expect(hasSettings(settings, printed)).toBe(expected);
});
