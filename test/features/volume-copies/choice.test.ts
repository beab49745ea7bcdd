/** What the terminal offers when a database's node is dead, with the real managers and `skep`. */
import { beforeAll, expect, test } from "vitest";
import { CliError, EXIT } from "../../../cli/base/exit.ts";
import { loseDatabase } from "../volumes/data-model/lost-database.ts";
import { Operator } from "../volumes/data-model/operator.ts";

let operator: Operator;

beforeAll(async () => {
  operator = await loseDatabase();
  const { terminal } = operator;
  // The model has no Raft.
  terminal.skepd = {
    call: async (path, options) =>
      path === "/skep/v1/raft/status" ? { Members: [] } : terminal.callManager(path, options),
  };
}, 60_000);

async function printed(line: string): Promise<string> {
  return (await operator.terminal.skep(line.split(" "))).text;
}

test.each(["status", "volume ls", "why shop_db", "ps"])(
  "skep %s offers the backup, then the older copy, then an empty start, one command a line",
  async (line) => {
    const text = await printed(line);
    const [, ...choices] = text.split("Continue only if host-c is off for good. Choose one:\n");
    expect(choices).toHaveLength(1);
    expect(text).not.toContain("`skep volume");
    const [advice] = choices[0].split(/\n *Failover:/);
    const lines = advice.trim().split(/\n */);
    expect(lines).toEqual([
      expect.stringMatching(/^1\. Restore the backup of data from .* newest .* loses what was/),
      expect.stringMatching(/^skep volume restore data --snapshot \w+ --home-is-off$/),
      expect.stringMatching(/^2\. Use the old copy of data on host-b from .* older\. This loses/),
      expect.stringMatching(/^skep volume use data host-b --copy \w+$/),
      expect.stringMatching(/^3\. Start without .* This loses all that was written/),
      "skep volume forget data",
    ]);
    const [backupMs, copyMs] = choices[0].match(/\S+ \S+ UTC/g).map(Date.parse);
    expect(backupMs).toBeGreaterThan(copyMs);
    expect(backupMs - copyMs).toBeLessThan(60_000);
  },
);

test("skep status offers the node's replacement before the choice of data", async () => {
  expect(await printed("status")).toContain(
    "run `skep node replace host-c USER@HOST`. Continue only",
  );
});

test("skep ps succeeds with its table, also if the choice can't be read", async () => {
  const { terminal } = operator;
  const { skepd } = terminal;
  terminal.skepd = {
    call: async (path, options) => {
      if (path === "/skep/v1/volumes") throw new CliError(EXIT.unavailable, "no leader");
      return skepd.call(path, options);
    },
  };
  const { exitCode, stdout, text } = await terminal.skep(["ps"]);
  terminal.skepd = skepd;
  expect(exitCode).toBe(0);
  expect(stdout).toContain("shop_db.1");
  expect(text).toContain("warning: the advice on volumes is missing: no leader");
});

test("the list of volumes does not call the old copy's writes unique", async () => {
  const text = await printed("volume ls");
  expect(text).toMatch(/old \w+ on host-b \(.*, older than the last backup\)/);
  expect(text).not.toContain("nowhere else");
});

test("JSON has the list beside the paragraph", async () => {
  const [{ Advice, Choice }] = await operator.terminal.api.call("/skep/v1/volumes");
  const [{ next }] = JSON.parse(await printed("status --json")).problems;
  const commands = Choice.alternatives.map(({ command }) => command);
  expect(next.alternatives).toEqual(
    Choice.alternatives.map((one) => ({ ...one, runsOn: { kind: "cluster" } })),
  );
  expect(Advice.match(/(?<=`)skep [^`]+/g)).toEqual(commands);
  expect([next.command, next.text]).toEqual([
    "skep volume ls",
    expect.stringContaining(commands[0]),
  ]);
});

test("the first command brings the database back", async () => {
  const [command] = /(?<=^ +)skep .+/m.exec(await printed("status"));
  expect(await operator.type(command)).toMatchObject({ exitCode: 0 });
  await operator.sleep(10);
  expect(await printed("why shop_db")).toContain("1 of 1 tasks run");
  expect(operator.cluster.ledger.violations).toEqual([]);
});

test("skep why offers the ways that lose nothing first for a home that is drained", async () => {
  operator = await Operator.start("plain");
  await operator.type("skep node update --availability drain host-b");
  await operator.sleep(15);
  expect((await printed("why shop_db")).split(/\n */).slice(1, 12)).toEqual([
    "! shop_db.1 waits: waits for volume data on host-b (its availability is drain).",
    ...Array(3).fill(expect.stringMatching(/^host-\w {2}/)),
    "Choose one:",
    "1. Let host-b take tasks again.",
    "skep node update --availability active host-b",
    expect.stringMatching(/^2\. Move the data to host-[ac]\.$/),
    expect.stringMatching(/^skep volume move data host-[ac]$/),
    expect.stringMatching(/^3\. Start without .* This loses all/),
    "skep volume forget data",
  ]);
});
