/** A person at a terminal, for the tests of questions. */
import { PassThrough } from "node:stream";
import { onTestFinished, vi } from "vitest";

/** Until the test ends, standard input is a terminal. */
export function onTerminal(CI = "") {
  const terminal = Object.assign(new PassThrough(), { isTTY: true });
  const stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(terminal);
  vi.stubEnv("CI", CI);
  onTestFinished(() => {
    stdin.mockRestore();
    vi.unstubAllEnvs();
  });
  return terminal;
}

/**
 * Types the answers one by one, and then no. `questions` has the warnings that each question has
 * shown, and `context` goes into the command's.
 */
export function person(...answers: string[]) {
  const terminal = onTerminal();
  const questions: string[][] = [];
  let shown: string[] = [];
  const rawNote = (text: string): void => {
    if (text.startsWith("warning: ")) shown.push(text.slice("warning: ".length, -1));
    if (!text.endsWith("[y/N] ")) return;
    questions.push(shown);
    shown = [];
    queueMicrotask(() => terminal.write(`${answers.shift() ?? "n"}\n`));
  };
  return {
    questions,
    context: { interactive: true, accepted: new Set<string>(), rawNote, note: rawNote },
  };
}
