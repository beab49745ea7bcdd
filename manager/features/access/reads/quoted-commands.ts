/**
 * Takes commands and drivers' options out of the errors that the role `read` gets. The problems and
 * the past keep such errors longer than the specs, so these patterns need no spec.
 */
import { HIDDEN } from "../../../../shared/domain/specs/private-fields.ts";
import type { Problem } from "../../../../shared/domain/verdict/problem.ts";

/** Each matches the private part. A long error may have lost its middle or its end. */
const QUOTED: readonly RegExp[] = [
  // runc
  /(?<=\bexec: ").*?(?=": |$)/gs,
  /(?<=…)[^"…]*(?=": (?:executable file|stat |permission denied|is a directory))/g,
  /(?<=": stat ).*?(?=: |$)/gs,
  // crun
  /(?<=executable file `).*?(?=`|$)/gs,
  // The hints for a process task
  /(?<=the task's user may not run ).*?(?=: change |$)/gs,
  /(?<=the task does not see the machine's ).+/gs,
  // Docker's mounts and logging drivers
  /(?<=, data: ).*?(?=: |$)/gs,
  /(?<=logging driver: ).+/gs,
  // A hook's program, and what a shell has printed about a command.
  /(?<=(?:post_start|pre_stop) hook )(?!failed).*?(?= exited with |$)/gs,
  /(?<=exited with -?\d{1,10}: ).+/gs,
];

/** A hook, a backup's command or a drill's check has failed. */
const COMMAND_EXIT = /exited with -?\d/;

/** Goes through all texts of plain data. Returns the same object if none quotes anything. */
export function withoutQuotes<Value>(value: Value): Value {
  if (typeof value === "string") {
    return QUOTED.reduce<string>((text, quoted) => text.replace(quoted, HIDDEN), value) as Value;
  }
  if (typeof value !== "object" || value === null) return value;
  const before = Object.entries(value);
  const after = before.map(([name, inner]) => [name, withoutQuotes(inner)] as const);
  if (after.every(([, inner], at) => inner === before[at]?.[1])) return value;
  const copy = Array.isArray(value) ? after.map(([, inner]) => inner) : Object.fromEntries(after);
  return copy as Value;
}

/** Keeps the lines of a task's own log. What a check or a hook prints often repeats its command. */
export function problemWithoutQuotes(problem: Problem): Problem {
  const { healthOutput: _, logLines, ...evidence } = problem.evidence;
  const isLog = logLines !== undefined && !COMMAND_EXIT.test(problem.cause);
  return withoutQuotes({ ...problem, evidence: { ...evidence, ...(isLog && { logLines }) } });
}
