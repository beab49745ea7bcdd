import { expect, test } from "vitest";
import { abridgedLine, plainLine, plainText } from "./plain-text.ts";

test.each([
  ["plain ünïcode 語", "plain ünïcode 語"],
  ["\u001b[31mred\u001b]0;title\u0007", "\ufffd[31mred\ufffd]0;title\ufffd"],
  ["two\nlines\tand tab", "two lines and tab"],
  ["\u009b2J", "\ufffd2J"],
  ["user\u202egnp.exe", "user\ufffdgnp.exe"],
  ["half \ud83d", "half \ufffd"],
])("prints %j on one line as %j", (text, line) => {
  expect(plainLine(text, 100)).toBe(line);
});

test("keeps line breaks in program output", () => {
  expect(plainText("a\r\nb\r")).toBe("a\nb");
  expect(plainText("a\n\tb\r\u001b[2J", 100)).toBe("a\n\tb\ufffd\ufffd[2J");
});

test("cuts long text, but never in the middle of a character", () => {
  expect(plainLine("abcdef", 6)).toBe("abcdef");
  expect(plainLine("abcdefg", 6)).toBe("abcde…");
  expect(plainLine("abcd😀fg", 6)).toBe("abcd\ufffd…");
});

test.each([plainLine, abridgedLine])("%o keeps the first commands, and cuts none", (shorten) => {
  const commands = ["`skep volume restore data --home-is-off`", "`skep volume forget data`"];
  const text = `Its node is down. Either ${commands[0]}, or else ${commands[1]}. Then wait.`;
  for (let most = 3; most <= text.length; most++) {
    const line = shorten(text, most);
    const shown = line.match(/`[^`]*`?/g) ?? [];
    expect(line.length).toBeLessThanOrEqual(most);
    expect(shown).toEqual(commands.slice(0, shown.length));
  }
  expect(shorten(text, text.length - 1)).toContain(commands[0]);
});
