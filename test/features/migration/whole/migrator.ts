/** Runs `skep migrate` on a host, and shows what it prints. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { commandPid } from "../../../lib/command-pid.ts";
import type { Host } from "../../../lib/hosts.ts";
import { migrateCommand } from "../swarm-hosts.ts";

const TIMEOUT_MS = 900_000;

interface Ended {
  readonly code: number | null;
  readonly output: string;
}

export class Migrator {
  readonly #host: Host;
  readonly #note: (what: string) => void;

  constructor(host: Host, note: (what: string) => void) {
    this.#host = host;
    this.#note = note;
  }

  async succeeds(...args: readonly string[]): Promise<string> {
    const { code, output } = await this.run(args);
    assert.equal(code, 0, output);
    return output;
  }

  async fails(...args: readonly string[]): Promise<string> {
    const { code, output } = await this.run(args);
    assert.equal(code, 1, output);
    return output;
  }

  /** Kills the command with -9 as soon as it has printed such a line. */
  async killedAt(line: RegExp, ...args: readonly string[]): Promise<void> {
    const { code, output } = await this.run(args, (text, kill) => line.test(text) && kill());
    assert.notEqual(code, 0, output);
    assert.match(output, line);
    this.#note("  (killed)");
  }

  async run(
    args: readonly string[],
    onLine: (line: string, kill: () => void) => unknown = () => {},
  ): Promise<Ended> {
    this.#note(`$ skep migrate ${args.join(" ")}`);
    const [command = "", ...words] = [...this.#host.enter, ...migrateCommand(this.#host, ...args)];
    const child = spawn(command, words, { stdio: ["ignore", "pipe", "pipe"], timeout: TIMEOUT_MS });
    let isKilled = false;
    const kill = (): void => {
      if (!isKilled && child.pid !== undefined) process.kill(commandPid(child.pid), "SIGKILL");
      isKilled = true;
    };
    const lines: string[] = [];
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on("line", (line) => {
        lines.push(line);
        this.#note(`  ${line}`);
        onLine(line, kill);
      });
    }
    const [code] = await once(child, "close");
    return { code, output: lines.join("\n") };
  }
}
