/** A program that has been started, and waits for its input. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";

const MAX_ERROR_BYTES = 4000;

export const ENV: NodeJS.ProcessEnv = {
  ...process.env,
  LC_ALL: "C",
  PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`,
};

export interface CommandOutcome {
  /**
   * This is 127 if the program is not installed, as with `nsenter`. It is -1 if a signal or the
   * time limit has ended the program, and `stderr` then says which.
   */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export class Program {
  readonly #ended: Promise<CommandOutcome | Error>;
  #child: ChildProcessWithoutNullStreams | undefined;
  #timeout: string | undefined;

  /** Never throws: `finish` returns the error of a program that could not start. */
  constructor([first = "", ...rest]: readonly string[]) {
    const ended = new Promise<CommandOutcome>((resolve, reject) => {
      const child = spawn(first, rest, { stdio: "pipe", env: ENV });
      child.on("error", (error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") return reject(error);
        resolve({ code: 127, stdout: "", stderr: `${first}: command not found` });
      });
      if (child.pid === undefined) return;
      const out: Buffer[] = [];
      const err: Buffer[] = [];
      child.stdout.on("data", (part: Buffer) => out.push(part));
      child.stderr.on("data", (part: Buffer) => err.push(part));
      child.on("close", (code, endedBy) => {
        const text = (parts: Buffer[]): string => Buffer.concat(parts).toString("utf8");
        const end = this.#timeout ?? `ended by ${endedBy}`;
        const printed = text(err).slice(0, MAX_ERROR_BYTES);
        const stderr = code === null ? `${end}\n${printed}`.trimEnd() : printed;
        resolve({ code: code ?? -1, stdout: text(out), stderr });
      });
      // The program may end early; its exit status says why.
      child.stdin.on("error", () => {});
      this.#child = child;
    });
    this.#ended = ended.catch((error: Error) => error);
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null;
  }

  /** Gives the program all of its input. The time limit begins now. */
  async finish(input: string, boundMs: number): Promise<CommandOutcome | Error> {
    const limit = setTimeout(() => {
      this.#timeout = `no answer within ${boundMs / 1000} s`;
      this.kill();
    }, boundMs);
    this.#child?.stdin.end(input);
    const outcome = await this.#ended;
    clearTimeout(limit);
    return outcome;
  }

  kill(): void {
    this.#child?.kill();
  }
}
