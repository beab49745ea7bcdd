import { expect, onTestFinished, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { cmd } from "./command-text.ts";
import { NetCommands } from "./commands-driver.ts";
import { SPARE_AFTER_MS } from "./spare-program.ts";

const { signal } = new AbortController();

test.each([
  ["on the host", []],
  ["behind another command", ["env", "--"]],
])("reports a missing command as exit status 127, %s", async (_where, enter) => {
  const commands = new NetCommands(enter);
  expect(await commands.run("skep-iptables", ["-S"], signal)).toMatchObject({ code: 127 });
  await expect(commands.must("skep-iptables", ["-S"], signal)).rejects.toThrow("skep-iptables");
});

test("takes a failed command for an empty list, but throws if it cannot start", async () => {
  const list = (enter: string): Promise<readonly unknown[]> =>
    new NetCommands([enter]).listIfAny("ip", ["route", "show"], signal);
  expect(await list("false")).toEqual([]);
  await expect(list("/")).rejects.toThrow("EACCES");
});

test.each([
  ["the time limit", "exec sleep 60", 50, "sh -c exec sleep 60: no answer within 0.05 s"],
  ["a signal", "kill -9 $$", 60_000, "ended by SIGKILL"],
])("says that %s has ended a command", async (_what, script, boundMs, message) => {
  const run = new NetCommands([], { boundMs }).must("sh", ["-c", script], signal);
  await expect(run).rejects.toThrow(message);
});

test("a spare nft gets the next script, and its refusal is that script's", async () => {
  const [clock, end] = [new HandClock(), new AbortController()];
  onTestFinished(() => end.abort());
  const pids: number[] = [];
  const fake = [
    "sh",
    "-c",
    'read -r line; [ "$line" = good ] || { echo "$$: $line" >&2; exit 1; }',
  ];
  const spareNft = { clock, signal: end.signal };
  const commands = new NetCommands(fake, { spareNft, onStart: (pid) => pids.push(pid) });
  await commands.nft(cmd`good`, signal);
  await clock.advance(SPARE_AFTER_MS);
  const [, spare] = pids;
  await expect(commands.nft(cmd`bad`, signal)).rejects.toThrow(`nft -f -: ${spare}: bad`);
});
