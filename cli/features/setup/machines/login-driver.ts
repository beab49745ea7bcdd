/** Logs in to machines: in parallel where nothing must be asked, and otherwise one at a time. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { makeSocketFolder } from "../../../connection/ssh-tunnel.ts";
import { type CliContext, warn } from "../../../context/context.ts";
import type { MachineAddress } from "./address.ts";
import { loginFailure, needsTerminal } from "./login-failures.ts";
import { type Machine, MachineError } from "./machine.ts";
import { askPassword, readPassword } from "./password-driver.ts";
import { SshMachine } from "./ssh-driver.ts";

export interface LoginOptions {
  readonly sudoPasswordFile?: string;
}

const PASSWORD_TRIES = 3;

export function withLoginOptions(command: Command): Command {
  return command.option(
    "--sudo-password-file <file>",
    "Read sudo's password from this file instead of asking; - is standard input",
  );
}

/**
 * Logs in as root, calls `use`, and closes the connections.
 * @param use gets a machine or the reason why there is none for each address, in their order
 */
export async function withMachines<Result>(
  context: CliContext,
  addresses: readonly MachineAddress[],
  { sudoPasswordFile }: LoginOptions,
  use: (machines: readonly (Machine | MachineError)[]) => Promise<Result>,
): Promise<Result> {
  const given = sudoPasswordFile === undefined ? undefined : await readPassword(sudoPasswordFile);
  const folder = makeSocketFolder();
  const machines = addresses.map(
    (address, at) => new SshMachine(address, join(folder, String(at)), context),
  );
  const close = (): void => {
    for (const machine of machines) machine.close();
    rmSync(folder, { recursive: true, force: true });
  };
  process.once("exit", close);
  try {
    const prompts = new Prompts(context, given);
    const logIn = (machine: SshMachine): Promise<Machine | MachineError> =>
      orMachineError(connect(context, machine, prompts).then(() => becomeRoot(machine, prompts)));
    return await use(await Promise.all(machines.map(logIn)));
  } finally {
    process.off("exit", close);
    close();
  }
}

/** Makes one machine's failure a value. Ctrl-C and bugs are still thrown. */
export function orMachineError<Result>(work: Promise<Result>): Promise<Result | MachineError> {
  return work.catch((error: unknown) => {
    if (error instanceof MachineError) return error;
    throw error;
  });
}

/** Shares the terminal, and sudo's password, among the machines. */
class Prompts {
  readonly hasTerminal: boolean;
  readonly mayAskPassword: boolean;
  /** The file's, or the last one that worked. */
  password: string | undefined;
  readonly #context: CliContext;
  #last: Promise<unknown> = Promise.resolve();

  constructor(context: CliContext, password: string | undefined) {
    this.#context = context;
    this.hasTerminal = context.interactive;
    this.mayAskPassword =
      context.interactive && process.stdin.isTTY === true && password === undefined;
    this.password = password;
  }

  /** After Ctrl-C at one prompt, the later ones are not shown. */
  inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(work);
    this.#last = orMachineError(result);
    this.#last.catch(() => {});
    return result;
  }

  ask({ text }: MachineAddress, isRepeated: boolean): Promise<string> {
    const sorry = isRepeated ? "That password is wrong. " : "";
    return askPassword(this.#context, `${sorry}Password for sudo on ${text}: `);
  }
}

/** Also logs in again, with the password for sudo that has worked. */
export async function connect(
  context: CliContext,
  machine: Machine,
  prompts: Prompts = new Prompts(context, undefined),
): Promise<void> {
  const { address } = machine;
  let login = await machine.connect(false);
  if (/^Warning: Permanently added /m.test(login.stderr)) {
    const cause = "StrictHostKeyChecking in ssh's configuration";
    warn(context, `${address.text}: ssh accepted an unknown host key, because of ${cause}`);
  }
  if (!login.isConnected && prompts.hasTerminal && needsTerminal(login.stderr)) {
    login = await prompts.inTurn(() => machine.connect(true));
  }
  if (!login.isConnected) throw new MachineError(address, loginFailure(address, login.stderr));
}

async function becomeRoot(machine: SshMachine, prompts: Prompts): Promise<Machine> {
  const { address } = machine;
  const isRootWith = async (password: string | undefined): Promise<boolean> => {
    const handshake = await machine.becomeRoot(password);
    if (handshake.kind !== "failed") return handshake.kind === "ready";
    throw new MachineError(address, loginFailure(address, handshake.output));
  };
  if (await isRootWith(undefined)) return machine;
  return prompts.inTurn(async () => {
    if (prompts.password !== undefined && (await isRootWith(prompts.password))) return machine;
    for (let tries = 0; prompts.mayAskPassword && tries < PASSWORD_TRIES; tries++) {
      const password = await prompts.ask(address, tries > 0);
      if (!(await isRootWith(password))) continue;
      prompts.password = password;
      return machine;
    }
    throw new MachineError(
      address,
      prompts.mayAskPassword || prompts.password !== undefined
        ? "sudo refuses the password. Give the user's own password, or log in as root"
        : "sudo needs a password. Run the command in a terminal, or add --sudo-password-file FILE",
    );
  });
}
