/** A machine on which Skep is root. ssh-driver.ts implements it. */
import type { Readable } from "node:stream";
import { abridgedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import type { MachineAddress } from "./address.ts";

export interface ScriptOptions {
  /** The script's standard input, which is empty by default. */
  readonly input?: string | Readable;
  /** Variables of the script. Like the script, they appear in no process list. */
  readonly variables?: Readonly<Record<string, string>>;
  /** One minute by default. */
  readonly timeoutMs?: number;
  /** Ctrl-C by default. A clean-up that must finish passes a signal of its own. */
  readonly signal?: AbortSignal;
  /** Gets each line of standard output as it arrives. */
  readonly onLine?: (line: string) => void;
}

/** The texts come from the machine, and are hostile until parsed. */
export interface ScriptResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Machine {
  readonly address: MachineAddress;
  /** The machine's skepd, reached as root. */
  readonly api: ApiClient;
  /** False if a start-up file of the login writes to standard output. */
  readonly isQuiet: boolean;
  /**
   * Runs a bash script as root, in `/` and with `LC_ALL=C`.
   * @throws MachineError if the connection fails or the time is up, but not for an exit code
   */
  run(script: string, options?: ScriptOptions): Promise<ScriptResult>;
  /** Ends the connection, and opens another. Resolves with ssh's errors if that fails. */
  connect(mayAsk: boolean): Promise<{ readonly isConnected: boolean; readonly stderr: string }>;
}

/** Says why one machine can't be used, and what to do. */
export class MachineError extends CliError {
  readonly address: MachineAddress;
  /** The message without the machine's address. */
  readonly why: string;

  constructor(address: MachineAddress, why: string) {
    super(EXIT.failed, `${address.text}: ${why}`);
    this.address = address;
    this.why = why;
  }
}

/**
 * Runs a script that must succeed, and returns its output.
 * @param failure like "cannot restart skepd"
 */
export async function outputOf(
  machine: Machine,
  failure: string,
  script: string,
  options?: ScriptOptions,
): Promise<string> {
  const { code, stdout, stderr } = await machine.run(script, options);
  if (code === 0) return stdout;
  throw new MachineError(machine.address, `${failure}: ${lastLines(stderr) || `exit ${code}`}`);
}

/** The end of a program's errors, as one line. */
export function lastLines(text: string, count = 4): string {
  const lines = text.split("\n").map((line) => line.trim());
  return abridgedLine(lines.filter(Boolean).slice(-count).join(" "), 600);
}
