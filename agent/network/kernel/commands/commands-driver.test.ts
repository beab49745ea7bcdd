import { expect, test } from "vitest";
import { cmd } from "./command-text.ts";
import { NetCommands } from "./commands-driver.ts";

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
  await expect(list("/")).rejects.toThrow(/Permission denied|Is a directory/);
});

test.each([
  ["the time limit", "exec sleep 60", 50, "sh -c exec sleep 60: no answer within 0.05 s"],
  ["a signal", "kill -9 $$", 60_000, "ended by SIGKILL"],
])("says that %s has ended a command", async (_what, script, boundMs, message) => {
  const run = new NetCommands([], { boundMs }).must("sh", ["-c", script], signal);
  await expect(run).rejects.toThrow(message);
});

test("nft reads the script from its input, and its refusal is the error", async () => {
  const script = 'read -r line; [ "$line" = good ] || { echo "$line" >&2; exit 1; }';
  const commands = new NetCommands(["sh", "-c", script]);
  await commands.nft(cmd`good`, signal);
  await expect(commands.nft(cmd`bad`, signal)).rejects.toThrow("nft -f -: bad");
});

test("judges a batch by all of its errors, however many are harmless", async () => {
  const harmless = 'yes "RTNETLINK answers: File exists" | head -n 500 >&2';
  const batch = (script: string): Promise<void> =>
    new NetCommands(["sh", "-c", `${script}; exit 1`]).ip([cmd`link add`], signal);
  await expect(batch(harmless)).resolves.toBeUndefined();
  await expect(batch(`${harmless}; echo No buffer space >&2`)).rejects.toThrow("ip: No buffer");
});

test("tells the pid of iptables", async () => {
  const pids: number[] = [];
  const commands = new NetCommands(["sh", "-c", "echo $$"], { onStart: (pid) => pids.push(pid) });
  const printed = await commands.must("ip6tables-restore", [], signal);
  expect(pids).toEqual([Number(printed)]);
});

test("lets only nft use huge pages", async () => {
  const commands = new NetCommands(["sh", "-c", 'echo "$GLIBC_TUNABLES"']);
  expect(await commands.must("nft", [], signal)).toContain("glibc.malloc.hugetlb=1");
  expect(await commands.must("ip", [], signal)).not.toContain("hugetlb");
});
