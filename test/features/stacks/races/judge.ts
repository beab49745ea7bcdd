/** Finds the broken promises in a history. It reads exit codes, and none of Skep's words. */
import { EXIT } from "../../../../cli/base/exit.ts";
import {
  type Command,
  describeCommand,
  describeLife,
  type History,
  isSick,
  type Life,
} from "./history.ts";

export interface Fault {
  readonly rule:
    | "false-success"
    | "overwritten"
    | "foreign-content"
    | "overlapping-migrations"
    | "killed-migration"
    | "needless-failure";
  readonly text: string;
  readonly commands: readonly Command[];
}

export function judge(history: History): readonly Fault[] {
  const stacks = new Set([...history.commands, ...history.lives].map(({ stack }) => stack));
  return [...stacks].flatMap((stack) => {
    const own = {
      commands: history.commands.filter((one) => one.stack === stack),
      lives: history.lives.filter((one) => one.stack === stack),
      elections: history.elections,
    };
    return [falseSuccesses, strayLives, brokenMigrations, needlessFailures].flatMap((find) =>
      find(own),
    );
  });
}

/** Of two commands that begin at nearly the same time, either may count as the later one. */
function isSurelyOlder(command: Command, other: Command): boolean {
  return command.begunBy < other.spawned;
}

function falseSuccesses({ commands, lives }: History): readonly Fault[] {
  return commands.flatMap((command): readonly Fault[] => {
    if (command.code !== 0) return [];
    const own = lives.filter(
      ({ content, first }) => command.contents.includes(content) && first <= command.ended,
    );
    const hasServed = own.some(
      ({ service, content, last }) =>
        service === "web" && !isSick(content) && last >= command.spawned,
    );
    // A rollback does not repeat a migration that has completed, and neither does an unchanged deploy.
    const hasMigrated = own.some(({ isDone, last }) => isDone && last <= command.ended);
    if (hasServed && hasMigrated) return [];
    const lack = hasServed ? "its migration had not completed" : "its content was never well";
    const text = `${describeCommand(command)}, but ${lack}`;
    return [{ rule: "false-success", text, commands: [command] }];
  });
}

/** Each container needs a command that asked for its content, and that no success has outdated. */
function strayLives({ commands, lives }: History): readonly Fault[] {
  return lives.flatMap((life): readonly Fault[] => {
    const askers = commands.filter(
      ({ contents, spawned }) => contents.includes(life.content) && spawned <= life.first,
    );
    if (askers.length === 0) {
      const text = `${describeLife(life)} ran, which no command had asked for`;
      return [{ rule: "foreign-content", text, commands: [] }];
    }
    const later = commands.find(
      (one) =>
        one.code === 0 &&
        one.ended < life.first &&
        askers.every((asker) => isSurelyOlder(asker, one)),
    );
    if (later === undefined) return [];
    const text = `${describeLife(life)} of an older command started after ${describeCommand(later)}`;
    return [{ rule: "overwritten", text, commands: [...askers, later] }];
  });
}

function brokenMigrations({ lives }: History): readonly Fault[] {
  const migrations = lives.filter(({ service }) => service === "migrate");
  return migrations.flatMap((life, at) => {
    const overlaps = (other: Life): boolean => other.first < life.last && life.first < other.last;
    const faults = migrations
      .slice(at + 1)
      .filter(overlaps)
      .map((other): Fault => {
        const text = `${describeLife(life)} ran beside ${describeLife(other)}`;
        return { rule: "overlapping-migrations", text, commands: [] };
      });
    const text = `${describeLife(life)} did not reach its end`;
    return life.isDone ? faults : [...faults, { rule: "killed-migration", text, commands: [] }];
  });
}

/** An older command is no excuse, so this also finds a killed client that blocks a later one. */
function needlessFailures({ commands, elections }: History): readonly Fault[] {
  return commands.flatMap((command): readonly Fault[] => {
    const { code, contents, spawned, ended, manager } = command;
    if (code === 0 || code === "killed") return [];
    const hasRival = commands.some(
      (one) => one !== command && one.spawned < ended && !isSurelyOlder(one, command),
    );
    const isUnwell = code === EXIT.notConverged && contents.some(isSick);
    const isCutOff = elections.some(
      (one) =>
        one.began < ended &&
        spawned < one.ended &&
        (one.killed === manager || code === EXIT.unavailable),
    );
    const isOrderly = [EXIT.failed, EXIT.unavailable, EXIT.notConverged].includes(code);
    if (isOrderly && (hasRival || isUnwell || isCutOff)) return [];
    const text = `${describeCommand(command)}, which no later command, content or election explains`;
    return [{ rule: "needless-failure", text, commands: [command] }];
  });
}
