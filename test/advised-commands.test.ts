/** Parses every `skep` command that advice, a message or the help names with the CLI's own parser. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Command, CommanderError } from "commander";
import { describe, expect, test } from "vitest";
import { EXAMPLES } from "../cli/program/examples.ts";
import { programFor } from "../cli/program/program.ts";
import { sh } from "../shared/util/command-line.ts";
import { inProd } from "./lib/addressed.ts";
import { projectFiles } from "./lib/project-files.ts";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
/** Stands for a template's value. */
const HOLE = "§";
const INNERMOST_VALUE = /\$\{(?:[^{}]|(?<!\$)\{[^{}]*\})*\}/g;
/** Most arguments take a number. These flags need another kind of value. */
const SAMPLES: Readonly<Record<string, string>> = {
  "--label-add": "a=b",
  "--constraint-rm": "node.id==a",
};

const SOURCES = projectFiles(ROOT)
  .filter((file) => /^(agent|cli|manager|shared|web)\/.*\.tsx?$/.test(file))
  .filter((file) => !/\.test\.ts$|\/gen\//.test(file))
  .map((file) => ({ file, code: readFileSync(join(ROOT, file), "utf8") }));

/** Returns each match in the code, with holes in place of its values. A value's own code counts too. */
function matchesOf(
  sources: typeof SOURCES,
  pattern: RegExp,
): readonly { file: string; text: string }[] {
  return sources.flatMap(({ file, code }) => {
    const pieces = [code.replace(/^\s*(\/\*\*|\*|\/\/).*$/gm, "")];
    const takeOut = (value: string): string => {
      pieces.push(value);
      return HOLE;
    };
    for (let before = ""; before !== pieces[0];) {
      before = pieces[0];
      pieces[0] = before.replace(INNERMOST_VALUE, takeOut);
    }
    return pieces.flatMap((one) => [...one.matchAll(pattern)].map(([, text]) => ({ file, text })));
  });
}

/** Returns the parser's error, if it has one. No action and no hook runs. */
function errorOf(line: string, isWhole = true): CommanderError | undefined {
  const program = programFor({} as never);
  const disarm = (command: Command): void => {
    Object.assign(command, { _lifeCycleHooks: {} });
    if (Reflect.get(command, "_actionHandler")) command.action(() => {});
    // A placeholder is no valid value.
    for (const one of isWhole ? [] : [...command.options, ...command.registeredArguments])
      Object.assign(one, { parseArg: undefined });
    command.configureOutput({ writeOut: () => {}, writeErr: () => {} });
    command.commands.forEach(disarm);
  };
  disarm(program);
  try {
    program.parse(line.split(" ").slice(1), { from: "user" });
    return undefined;
  } catch (error) {
    if (error instanceof CommanderError) return error;
    throw error;
  }
}

/** Fills a template of `sh` with samples: once for each flag that it may leave out, and once without. */
function linesOf(template: string): readonly string[] {
  const parts = template.split(HOLE);
  const flags = parts.slice(0, -1).map((part) => /--[\w-]+ ?$/.exec(part)?.[0] ?? "");
  const isSwitch = (flag: string): boolean => flag !== "" && !flag.endsWith(" ");
  return ["", ...flags.filter(isSwitch)].map((chosen) => {
    const values = flags.map((one) =>
      isSwitch(one) ? one === chosen : (SAMPLES[one.trim()] ?? 64),
    );
    return sh(parts as never, ...values);
  });
}

describe("advice", () => {
  test("gets its commands only from the template `sh`", () => {
    const makers = SOURCES.filter(({ code }) => /\bas [\w ]*CommandLine\b|\bsh\(/.test(code));
    const importers = makers.filter(({ code }) => code.includes("CommandLine"));
    expect(importers.map(({ file }) => file)).toEqual(["shared/util/command-line.ts"]);
  });

  test("has only commands that the CLI parses", () => {
    const users = SOURCES.filter(({ code }) => code.includes("/command-line.ts"));
    const templates = matchesOf(users, /(?<![\w`./-])sh`([^`]*)`/g);
    const lines = templates.flatMap(({ text }) => (/^skep [a-z]/.test(text) ? linesOf(text) : []));
    expect(lines).toContain("skep volume restore 64 --snapshot 64 --home-is-off --node 64");
    expect(templates.filter(({ text }) => !/^[a-z]+( |$)/.test(text))).toEqual([]);
    const wrong = [...new Set(lines)].flatMap((line) => {
      const error = errorOf(line);
      return error === undefined ? [] : `${line}: ${error.message}`;
    });
    expect(wrong).toEqual([]);
  }, 60_000);

  test("names the node of each command that the cluster can't answer", () => {
    const users = SOURCES.filter(({ code }) => code.includes("/command-line.ts"));
    // A sentence that has a command as a value says itself where that runs.
    const placed =
      /[\w`./{-]|\b(?:onSystem|onSkepd|inUserShell)\((?:[^()]|\([^()]*\))*(?:inOrder\([^()]*)?/;
    const unplaced = new RegExp(`sh\`(?<!(?:${placed.source})sh\`)([^\`]*)\``, "g");
    const commands = matchesOf(users, unplaced).map(({ text }) => text);
    expect(commands).toContain("skep volume ls");
    const ofCluster =
      /^(?:skep (?!network doctor|backup ls)|docker (?:service|node|secret|network|swarm|volume create|cp) )/;
    expect(commands.filter((text) => !ofCluster.test(text))).toEqual([]);
  });
});

test("a message puts a command that it advises within a sentence in backticks", () => {
  const bare = /\b(?:[Rr]un|[Ss]ee|type|use|with|or) (skep [a-z][\w -]*)/g;
  const messages = SOURCES.filter(({ file }) => !/^web\/|\/testing[./]/.test(file));
  expect(matchesOf(messages, bare).filter(({ text }) => inProd(text) !== text)).toEqual([]);
});

test.for(Object.values(EXAMPLES).flat())("the CLI parses the help's example `%s`", ([line]) => {
  expect(errorOf(line.replace(/ < \S+$/, ""))).toBeUndefined();
});

/** A message may name a command without its arguments. */
const INCOMPLETE = /^commander\.(missing|optionMissing|help|version)/;
/** These begin like a command, but are a pattern's replacement, a sentence, or the input of a hash. */
const NO_COMMAND = /^skep (\$1|works,|network host )/;

test("messages name only commands and flags that exist", () => {
  const found = matchesOf(SOURCES, /(?<!\bsh)`(skep [^`\n]*?)\\?`/g).flatMap(({ file, text }) =>
    text.split(" && ").map((line) => ({ file, line })),
  );
  expect(found.length).toBeGreaterThan(200);
  const files = new Map(
    found.filter(({ line }) => !NO_COMMAND.test(line)).map(({ file, line }) => [line, file]),
  );
  const wrong = [...files].flatMap(([line, file]) => {
    const error = errorOf(line, false);
    // A value may be a subcommand, or stand for several words or for none.
    const isOpen = line.includes(HOLE) && !/unknown \w+ '[^§']+'/.test(error?.message ?? "");
    if (error === undefined || INCOMPLETE.test(error.code) || isOpen) return [];
    return `${file}: ${line}: ${error.message}`;
  });
  expect(wrong).toEqual([]);
}, 120_000);

test.each([
  ["skep volume restor data", "commander.unknownCommand"],
  ["skep volume restore data --home-off", "commander.unknownOption"],
  ["skep volume forget", "commander.missingArgument"],
  ["skep why web db", "commander.excessArguments"],
])("the check refuses %s", (line, code) => {
  expect(errorOf(line)?.code).toBe(code);
});
