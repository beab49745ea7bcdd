/** Reads how a user's command has ended, from the errors that managers and nodes have stored. */

const PRINTED = /^(.*?exited with -?\d+): (.*)$/s;

export interface CommandError {
  readonly summary: string;
  /** What the command printed last. */
  readonly output?: string;
}

/** The errors of a post_start hook, of skep.backup.command and of a drill's check end in output. */
export function commandErrorIn(error: string): CommandError {
  const [, summary = error, output] = PRINTED.exec(error) ?? [];
  return { summary, ...(output !== undefined && { output }) };
}
