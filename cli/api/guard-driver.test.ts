import type { Command } from "commander";
import { expect, test, vi } from "vitest";
import { onTerminal, person } from "../../test/lib/person.ts";
import { EXIT, RefusalError } from "../base/exit.ts";
import { suggest } from "../completion/suggest.ts";
import { programFor } from "../program/program.ts";
import { guard, guarded, lacksYes } from "./guard-driver.ts";
import { judgeFacts } from "./project-rules.ts";

const UNUSED = { unusedVolumes: ["dtaa"] };
const HARM = "volume dtaa has no home, and no service waits for it";
const TEXT = `${HARM}. Check its name with \`skep volume ls\`. To continue anyway: --accept unused-volume`;

test.each(["", "0", "false"])("a quiet command shows what it asks about (CI=%s)", async (CI) => {
  const terminal = onTerminal(CI);
  const shown = [];
  const context = { interactive: true, note() {}, rawNote: (text) => shown.push(text) };
  const asking = guard(context, {}, UNUSED);
  terminal.write("y\n");
  await asking;
  expect(shown).toEqual([`warning: ${TEXT}\n`, "Go on? [y/N] "]);
});

test("a terminal in CI is refused, and is not told to add --yes", async () => {
  onTerminal("true");
  await expect(guard({ interactive: true }, {}, UNUSED)).rejects.toMatchObject({
    message: `nothing was changed, because of these consequences:\n  ${TEXT}`,
  });
});

test("careful refuses in a terminal instead of asking, and --yes overrules the setting", async () => {
  onTerminal("");
  const api = () => ({ call: async () => ({ Careful: true }) });
  const context = { interactive: true, note: vi.fn(), api };
  const run = (options) => guard(context, options, UNUSED);
  await expect(run({ careful: false })).rejects.toThrow("careful is on, so Skep does not ask");
  await expect(run({ careful: true })).rejects.toThrow("Without --careful, Skep asks");
  await run({ careful: false, yes: true });
  expect(context.note.mock.calls).toEqual([[`warning: ${HARM}\n`]]);
});

test.each([
  [{}, "refuse"],
  [{ careful: true, yes: true }, "refuse"],
  [{ yes: true }, "accept"],
])("a script with %o tells the leader to %s", async (options, answer) => {
  expect(await guarded({}, options, async (query) => query)).toEqual({ guard: answer });
});

const finding = (digit: number) => ({
  ID: String(digit).repeat(12),
  Rule: "left-data",
  Verdict: "asks",
  Kind: "service",
  Name: "db",
  Harm: `harm ${digit}`,
  WayAhead: "",
});

const shown = (digit: number) => `harm ${digit}. To continue anyway: --accept left-data`;

/** Finds the next list at each request, and the last one from then on. */
function leader(...lists) {
  return vi.fn(async ({ guard, accept = "" }) => {
    const found = lists.length > 1 ? lists.shift() : lists[0];
    const findings = found.map((one) => ({ ...one, IsAccepted: accept.includes(one.ID) }));
    if (guard === "accept" || findings.every(({ IsAccepted }) => IsAccepted)) return "done";
    const { message, reason } = lacksYes(findings);
    throw new RefusalError(EXIT.failed, message, reason);
  });
}

test("a terminal is asked again, about all findings, when another has appeared", async () => {
  const { context, questions } = person("y", "y");
  const [first, second] = [finding(1), finding(2)];
  const send = leader([first], [first, second]);
  expect(await guarded(context, {}, send)).toBe("done");
  expect(questions).toEqual([[shown(1)], [shown(1), shown(2)]]);
  expect(send.mock.calls.flat()).toEqual([
    { guard: "refuse" },
    { guard: "refuse", accept: first.ID },
    { guard: "refuse", accept: `${first.ID},${second.ID}` },
  ]);
});

test("a no to the second question sends nothing more", async () => {
  const send = leader([finding(1)], [finding(2)]);
  await expect(guarded(person("y", "n").context, {}, send)).rejects.toThrow("nothing was changed");
  expect(send).toHaveBeenCalledTimes(2);
});

test("one question has the CLI's findings and the leader's, and no later step repeats it", async () => {
  const { context, questions } = person("y");
  const checked = [{ ...finding(1), IsAccepted: true }];
  for (const _step of [1, 2]) {
    await guard(context, {}, UNUSED, { foresee: () => checked });
    expect(await guarded(context, {}, leader([finding(1)]))).toBe("done");
  }
  expect(questions).toEqual([[TEXT, shown(1)]]);
});

test("what a check foresees asks nothing by itself, and is not accepted unseen", async () => {
  const { context, questions } = person();
  await guard(context, {}, {}, { foresee: () => [finding(1)] });
  expect([questions, context.accepted.size]).toEqual([[], 0]);
});

test("a script's refusal has the findings of both sides", async () => {
  const foresee = () => [{ ...finding(1), IsAccepted: true }];
  await expect(guard({}, {}, UNUSED, { foresee })).rejects.toMatchObject({
    reason: { kind: "guarded", findings: [...judgeFacts(UNUSED), finding(1)] },
  });
});

test("a terminal shows the texts of a manager of 0.7.0, and then accepts all", async () => {
  const { context, questions } = person("y");
  const send = async (consent) => {
    if (consent.guard === "accept") return "done";
    throw new RefusalError(EXIT.failed, "refused", { kind: "guarded", doubts: ["old harm"] });
  };
  expect([await guarded(context, {}, send), questions]).toEqual(["done", [["old harm"]]]);
});

test("--accept holds under careful, and the leader hears only of its own rules", async () => {
  const context = { accepted: new Set(["unused-volume", "left-data"]), note() {} };
  await guard(context, { careful: true }, UNUSED);
  const consent = await guarded(context, { careful: true }, async (query) => query);
  expect(consent).toEqual({ guard: "refuse", accept: "left-data" });
});

test.each([
  ["left-dtaa", /"left-dtaa": expected left-data$/],
  ["drain,unusable-field", /"unusable-field": expected a rule that asks: .*left-data, /],
  ["", /"": expected a rule that asks/],
])("--accept '%s' is a usage error", async (value, message) => {
  const parsing = programFor({}).parseAsync(["up", "--accept", value], { from: "user" });
  await expect(parsing).rejects.toMatchObject({
    exitCode: EXIT.usage,
    message: expect.stringMatching(message),
  });
});

test("the shell completes the rules that ask", () => {
  const { words } = suggest(programFor({}), ["up", "--accept", ""]);
  expect(words).toEqual(expect.arrayContaining(["left-data", "unset-variable"]));
  expect(words).not.toContain("unusable-field");
});

test("every command with --careful has --yes and --accept, and follows the setting", () => {
  const below = (command: Command) => [command, ...command.commands.flatMap(below)];
  const flagsOf = ({ options }: Command) => options.map(({ flags }) => flags);
  const all = below(programFor({})).filter((one) => flagsOf(one).includes("--careful"));
  expect(all.length).toBeGreaterThan(13);
  for (const command of all) {
    expect(flagsOf(command)).toEqual(expect.arrayContaining(["-y, --yes", "--accept <rule>"]));
    expect(command.opts().careful).toBe(false);
  }
});
