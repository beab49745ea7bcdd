/** A command on a terminal, where it can ask questions and be interrupted. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { stripVTControlCharacters } from "node:util";
import { eventually } from "../wait.ts";

const WAIT_MS = 600_000;

/** A question, and the line that is typed each time it appears. */
export type Answer = readonly [question: RegExp, line: string];

export class Terminal {
  readonly #child: ChildProcessWithoutNullStreams;
  #raw = "";
  #code: number | undefined;
  #interruptAt: RegExp | undefined;

  /** @param enter the command prefix of a system that has util-linux's `script` */
  constructor(enter: readonly string[], commandLine: string, answers: readonly Answer[] = []) {
    const script = ["script", "-qfec", `stty cols 120 rows 40; ${commandLine}`, "/dev/null"];
    const [command = "", ...args] = [
      ...enter,
      "env",
      "CI=",
      "TERM=xterm",
      "SHELL=/bin/bash",
      ...script,
    ];
    this.#child = spawn(command, args);
    this.#child.stdin.on("error", () => {}); // it has ended
    this.#child.on("close", (code) => {
      this.#code = code ?? -1;
    });
    let answered = 0;
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding("utf8").on("data", (chunk: string) => {
        this.#raw += chunk;
        const { text } = this;
        if (this.#interruptAt?.test(text)) this.pressCtrlC();
        const answer = answers.find(([question]) => question.test(text.slice(answered)));
        if (answer === undefined) return;
        answered = text.length;
        this.type(`${answer[1]}\n`);
      });
    }
  }

  /** All that was shown, also lines that were overwritten since. */
  get text(): string {
    return stripVTControlCharacters(this.#raw).replace(/\r+\n?/g, "\n");
  }

  get hasEnded(): boolean {
    return this.#code !== undefined;
  }

  type(keys: string): void {
    this.#child.stdin.write(keys);
  }

  pressCtrlC(): void {
    this.#interruptAt = undefined;
    this.type("\x03");
  }

  /** Presses Ctrl-C as soon as this text is shown. */
  interruptAt(text: RegExp): this {
    this.#interruptAt = text;
    return this;
  }

  /** Fails if the command ends first. */
  async until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
    const outcome = await eventually(what, WAIT_MS, async () => {
      const { hasEnded } = this;
      if (await isSo()) return "so";
      if (hasEnded) return "ended";
      throw new Error(this.text);
    });
    if (outcome === "ended") throw new Error(`ended before ${what}:\n${this.text}`);
  }

  /** Returns the exit code. */
  async ends(): Promise<number> {
    await this.until("the command ends", () => this.hasEnded);
    return this.#code ?? -1;
  }

  /** Returns what was shown, and fails unless the exit code is 0. */
  async succeeds(): Promise<string> {
    const code = await this.ends();
    if (code !== 0) throw new Error(`exit ${code}:\n${this.text}`);
    return this.text;
  }
}
