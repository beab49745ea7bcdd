/** One lasting connection to the socket of one HAProxy process. It ends when the process does. */
import type { Socket } from "node:net";
import { connect } from "../../../../shared/node/owned/net.ts";
import { ClusterError, messageOf } from "../../../../shared/util/errors.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import type { Command } from "./commands.ts";

const PROMPT = "\n> ";
/** A process that is silent for this long hangs. */
const ANSWER_BOUND_MS = 15_000;

/** HAProxy has answered a command with an error. The connection is still good. */
export class CommandRefused extends ClusterError {
  readonly answer: string;

  constructor(line: string, answer: string) {
    const text = plainLine(answer.replaceAll("\n", " "), 300);
    super("FAILED_PRECONDITION", `HAProxy refused "${line}": ${text}`);
    this.answer = text;
  }
}

interface Question {
  readonly resolve: (answer: string) => void;
  readonly reject: (error: Error) => void;
}

export class AdminSocket {
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  /** HAProxy answers in the order of the questions. */
  readonly #questions: Question[] = [];
  #received = "";
  /** The end of the last part may be the start of a prompt, so it is not in `#received` yet. */
  #tail = "";
  #failure = "it has closed its socket";
  #hasHung = false;

  /** If no process listens on the path, the first question fails. */
  constructor(path: string) {
    const socket = connect(path);
    this.#socket = socket.setEncoding("latin1");
    socket.on("data", (text: string) => this.#receive(text));
    socket.on("error", (error) => {
      this.#failure = messageOf(error);
    });
    socket.on("timeout", () => {
      this.#hasHung = true;
      socket.destroy(new Error(`no answer within ${ANSWER_BOUND_MS / 1_000} s`));
    });
    this.closed = new Promise((resolve) => {
      socket.once("close", () => {
        for (const { reject } of this.#questions.splice(0)) reject(this.#lost());
        resolve();
      });
    });
    // Without its prompt, HAProxy closes the connection after one answer. If this question
    // fails, the next one does too.
    this.ask("prompt").catch(() => {});
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** True if the connection has ended because the process did not answer. */
  get hasHung(): boolean {
    return this.#hasHung;
  }

  /** Returns the answer without its last line breaks. Many questions may be under way. */
  ask(line: string, payload?: string): Promise<string> {
    if (!this.isOpen) return Promise.reject(this.#lost());
    return new Promise((resolve, reject) => {
      if (this.#questions.push({ resolve, reject }) === 1) this.#socket.setTimeout(ANSWER_BOUND_MS);
      this.#socket.write(payload === undefined ? `${line}\n` : `${line} <<\n${payload}\n`);
    });
  }

  /** Stops at the first command that HAProxy refuses, and throws CommandRefused. */
  async run(commands: readonly Command[]): Promise<void> {
    for (const { line, payload, success } of commands) {
      const answer = await this.ask(line, payload);
      if (!success.test(answer)) throw new CommandRefused(line, answer);
    }
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(text: string): void {
    const parts = (this.#tail + text).split(PROMPT);
    const rest = parts.pop() ?? "";
    for (const part of parts) {
      // Older versions prompt for each line of a payload.
      this.#questions.shift()?.resolve((this.#received + part).replace(/^(?:\+ )+/, "").trim());
      this.#received = "";
    }
    this.#received += rest.slice(0, -PROMPT.length);
    this.#tail = rest.slice(-PROMPT.length);
    if (this.#questions.length === 0) this.#socket.setTimeout(0);
  }

  #lost(): ClusterError {
    return new ClusterError("UNAVAILABLE", `cannot reach HAProxy: ${this.#failure}`);
  }
}
