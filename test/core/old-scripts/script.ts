/** Reads a script's commands, and what became of each in a run. */

export const MODES = ["pipe", "terminal"] as const;
export type Mode = (typeof MODES)[number];

export interface Step {
  readonly command: string;
  /** Where the release exits with another code than 0, as the comment at the line's end says. */
  readonly failsIn: readonly Mode[];
}

const FAILURES: Readonly<Record<string, readonly Mode[]>> = {
  fails: MODES,
  "fails without a terminal": ["pipe"],
};

export interface Outcome {
  /** Such as "exit 0" or "asks, exit 1". A script that meets a new question would hang. */
  readonly result: string;
  readonly output: string;
}

export const QUESTION = /\[y\/N\] /;

/** A step is one line, or a line with its here-document. */
export function parseScript(text: string): readonly Step[] {
  return [...text.matchAll(/^.*<<'EOF'\n[\s\S]*?^EOF$|^[^#\n].*/gm)].map(([step]) => {
    const [command, comment] = step.split(" # ");
    return { command, failsIn: FAILURES[comment] ?? [] };
  });
}

/** Returns a script that prints each step's exit code. */
export function withExitCodes(steps: readonly Step[]): string {
  return steps.map(({ command }) => `${command}\necho "<<< exit $?"\n`).join("");
}

/** Reads what a script of `withExitCodes` has printed. */
export function parseOutcomes(printed: string): readonly Outcome[] {
  return [...printed.matchAll(/([\s\S]*?)<<< (exit \d+)\n/g)].map(([, output, exit]) => ({
    result: QUESTION.test(output) ? `asks, ${exit}` : exit,
    output: output.trim(),
  }));
}
