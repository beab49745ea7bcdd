/** Refuses a command that would change another machine or cluster than the user means. */

import { CliError, EXIT } from "../base/exit.ts";
import { type Choice, choiceText, isRemote, SKEPS_DEFAULT } from "./endpoint.ts";

/** These change the membership of the machine whose skepd they reach. */
const OF_THIS_MACHINE = ["init", "join", "leave", "reconnect", "raft resume"];
/** These read or change what one machine has, or restart the machine that they talk to. */
const OF_ONE_MACHINE = [
  ...OF_THIS_MACHINE,
  ...["unlock", "info", "network doctor", "image ls", "upgrade", "recover", "migrate"],
  ...["backup restore", "backup ls", "backup export"],
];
const AT_SELF_BY_DEFAULT = ["volume import"];
/** These act over ssh or on this computer, so a plan's socket can't contain them. */
const BEYOND_A_PLAN = [
  ...["setup", "upgrade", "node add", "node reboot", "node retire", "node replace", "login"],
  ...["context use", "context update", "context clear"],
];

/** True if the line begins with the words of one of these commands. */
function isOneOf(line: string, commands: readonly string[]): boolean {
  const words = line.split(/[^\w-]/);
  return commands.some((one) => one.split(" ").every((word, at) => word === words[at]));
}

/** True if the command must not go on through another manager. */
export function isForOneMachine(
  command: string,
  operands: readonly unknown[],
  options: Readonly<Record<string, unknown>>,
): boolean {
  if (isOneOf(command, OF_ONE_MACHINE)) return true;
  if (isOneOf(command, AT_SELF_BY_DEFAULT) && options["node"] === undefined) return true;
  return [...operands, ...Object.values(options)].flat().includes("self");
}

/** @param command like "node retire" */
export function refuseWrongTarget(
  command: string,
  env: NodeJS.ProcessEnv,
  choose: () => Choice,
): void {
  if (env["SKEP_PLAN"] !== undefined && BEYOND_A_PLAN.includes(command)) {
    const instead = /^(?:context|login)/.test(command) ? "" : ". Use its --dry-run instead";
    throw new CliError(EXIT.usage, `a plan can't try \`skep ${command}\`${instead}`);
  }
  if (!OF_THIS_MACHINE.includes(command)) return;
  const choice = choose();
  if (choice.source !== SKEPS_DEFAULT || !isRemote(choice.endpoint)) return;
  throw new CliError(
    EXIT.usage,
    `\`skep ${command}\` is for this machine, where no skepd runs, and skep's default leads to ` +
      `${choiceText(choice)}. Run it on the machine that you mean, or name that with -H ssh://USER@HOST`,
  );
}
