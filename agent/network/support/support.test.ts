import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { needing } from "../../../test/lib/later.ts";
import { NetCommands } from "../kernel/commands/commands-driver.ts";
import { describeNftRefusal } from "./nft-refusal.ts";
import { planTrial } from "./plan-trial.ts";
import { NetworkSupport } from "./support-driver.ts";

test("the trial has each kind of table, under names that the host does not use", () => {
  const script = planTrial("full");
  const tables = new Set(script.match(/(?<=^\w+ \w+ )\w+ \S+/gm));
  expect([...tables].filter((name) => !/ skep_trial_\d$/.test(name))).toEqual([]);
  const parts = [
    "jump from_192.0.2.2",
    "ct original zone set",
    "ether daddr set",
    "jhash",
    "dup to",
    "redirect",
  ];
  for (const part of [...parts, "dnat ip6 to", "dport map @t_", "goto s_v4_", "127.0.0.11"]) {
    expect(script).toContain(part);
  }
  expect(planTrial("basic")).not.toContain("jhash");
});

test("no key joins a plain integer to another field, which nftables 1.0.2 refuses", () => {
  const integer = String.raw`(@\w+,\d+,\d+|mod \d+|seed \w+|ct zone)`;
  expect(planTrial("full")).not.toMatch(new RegExp(String.raw`${integer} \. | \. ${integer}`));
});

const refusal = (error: string): string =>
  `/dev/stdin:3:38-46: Error: ${error}\nexpected any of: newline\nadd rule inet skep_trial_0 in drop\n     ^^^\n`;

test.each([
  [
    "an old nft",
    [refusal("syntax error"), "nftables v0.9.8 (E.D.S.)"],
    'nftables 0.9.8 refuses Skep\'s rules (syntax error, at "add rule inet skep in drop"): ' +
      "install nftables 1.0.2 or later, then restart skepd",
  ],
  ["a faulty nft", [refusal("syntax error"), "nftables v1.0.10"], "install a newer nftables"],
  [
    "a kernel without a module",
    [refusal("Could not process rule: No such file or directory"), "nftables v1.0.6"],
    /^Linux 5\.15\.0 refuses .* nftables 1\.0\.6 .*: install a kernel with all modules of nf_tables/,
  ],
  [
    "a missing capability",
    ["netlink: Error: cache initialization failed: Operation not permitted", "nftables v1.0.6"],
    "give skepd CAP_NET_ADMIN",
  ],
  ["a crash", ["", ""], "nftables of an unknown version refuses Skep's rules (no reason given)"],
])("the refusal of %s says what to do", (_name, [stderr = "", version = ""], expected) => {
  expect(describeNftRefusal(stderr, version, "5.15.0")).toMatch(expected);
});

describe("with an nft that refuses a word", needing("root"), () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "skep-nft-"));
    for (const tool of ["ip", "bridge", "nsenter", "unshare", "flock"]) install(tool, "");
  });
  afterAll(() => rmSync(folder, { recursive: true }));
  const install = (name: string, script: string): void =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const refuse = (word: string): void =>
    install(
      "nft",
      `[ "$1" = --version ] && exec echo nftables v0.9.8
       if grep -q ${word}; then echo "Error: syntax error" >&2; exit 1; fi`,
    );
  const open = (warnings: string[]): NetworkSupport =>
    new NetworkSupport(
      { ...silentLogger, warn: (_fields, message) => void warnings.push(message) },
      new NetCommands(["env", `PATH=${folder}:/usr/bin:/bin`]),
    );

  test("the node has no networks and warns once, until a better nft is installed", async () => {
    const logged: string[] = [];
    const support = open(logged);
    refuse("typeof");
    for (const _ of ["the start", "a join"]) expect(await support.lacking()).toContain("0.9.8");
    expect(logged).toEqual(["cluster networks are unavailable on this node"]);
    expect(support.warnings).toEqual([
      expect.stringMatching(/^WARNING: cluster networks.*1\.0\.2/),
    ]);
    refuse("nothing-that-skep-uses");
    expect(await support.lacking()).toBeUndefined();
    expect(support.warnings).toEqual([]);
  });

  test("an nft that does not answer is not called a refusal", async () => {
    install("nft", "exec sleep 60");
    const enter = ["env", `PATH=${folder}:/usr/bin:/bin`];
    const support = new NetworkSupport(silentLogger, new NetCommands(enter, { boundMs: 100 }));
    expect(await support.lacking()).toBe(
      "nft did not finish its trial of Skep's rules (no answer within 0.1 s): restart skepd to try again",
    );
  });

  test("the node keeps its networks if only hashes are missing", async () => {
    const support = open([]);
    refuse("jhash");
    expect(await support.lacking()).toBeUndefined();
    expect(support.leftOut).toMatchObject([{ row: "published UDP ports and sticky services" }]);
    expect(support.warnings).toHaveLength(1);
  });
});
