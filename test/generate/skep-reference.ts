import type { Argument, Command, Option } from "commander";
import { EXIT } from "../../cli/base/exit.ts";
import type { CliContext } from "../../cli/context/context.ts";
import { defaultFolder } from "../../cli/local/command.ts";
import { exampleLines } from "../../cli/program/examples.ts";
import { HEADINGS } from "../../cli/program/help.ts";
import { programFor } from "../../cli/program/program.ts";
import { code, prose, table } from "./markdown.ts";

const EXIT_MEANINGS: Readonly<Record<keyof typeof EXIT, string>> = {
  ok: "The command succeeded.",
  failed: "The request was refused, or failed.",
  usage: "The command line is wrong, and nothing was sent.",
  wouldChange: "`plan` and `diff` with `--exit-code`: something would change.",
  notFound: "The object does not exist.",
  unavailable: "No skepd, manager or quorum is reachable. A retry may help.",
  notConverged:
    "The change was accepted, but the service did not converge. `status`: the cluster has problems.",
  interrupted: "The command was interrupted.",
};

function noAction(): never {
  throw new Error("the reference only reads the commands' declarations");
}

/** For a program whose commands are only read, and never run. */
export const CONTEXT: CliContext = {
  api: noAction,
  dockerFlags: noAction,
  write: noAction,
  raw: noAction,
  note: noAction,
  rawNote: noAction,
  interactive: false,
  screen: "none",
  signal: new AbortController().signal,
  finishFirst: noAction,
  now: noAction,
};

/** Writes the manual's page of skep's commands. */
export function renderSkepReference(): string {
  const program = programFor(CONTEXT);
  const groups = Object.entries(HEADINGS).map(([heading, names]) => ({
    heading,
    commands: names
      .split(" ")
      .flatMap((name) => program.commands.filter((one) => one.name() === name)),
  }));
  const commands = groups.flatMap((group) => group.commands);
  const overview = groups.map(({ heading, commands }) => {
    const rows = commands.map((command) => [
      `[${code(command.name())}](#skep-${command.name()})`,
      prose(command.summary() || command.description()),
    ]);
    return table([heading, "purpose"], rows);
  });
  const exits = Object.entries(EXIT).map(([name, status]) => [
    String(status),
    EXIT_MEANINGS[name as keyof typeof EXIT],
  ]);
  return `# skep's commands

<!-- \`npm run generate\` writes this page from the commands of cli/program/program.ts. Do not edit it. -->

\`skep\` is a client of skepd's Docker API. \`skep COMMAND --help\` prints a command's part of this page.

${overview.join("\n\n")}

## Global options

These options come before the command. Without them and their variables, \`skep\` talks to this machine's skepd, or else to
[its default cluster](../guides/remote-api.md#which-cluster-skep-talks-to), or else to docker's current context. An address is \`unix://PATH\`, [\`tcp://HOST:PORT\` or \`ssh://USER@HOST\`](../guides/remote-api.md).

${parametersOf(program)}

## Exit codes

${table(["code", "meaning"], exits)}

A command goes on when the reader of its output leaves, as in \`skep up | head\`, and exits with its own code. Only \`logs\`, \`events\`, \`top\`,
\`status --watch\` and \`exec\` end then, with 0, and \`run\` with 141. Output that can't be written for another reason turns 0 into 1.

${commands.flatMap((command) => sectionsOf(command, ["skep"])).join("\n\n")}
`;
}

function listedIn(command: Command): readonly Command[] {
  const visible = command.createHelp().visibleCommands(command);
  return command.commands.filter((one) => visible.includes(one));
}

/** Returns the paragraphs for a command and for all commands below it. */
function sectionsOf(command: Command, parents: readonly string[]): readonly string[] {
  const words = [...parents, command.name()];
  const aliases = command.aliases().map((alias) => ` Alias: ${code(alias)}.`);
  const usage = `\`\`\`\n${words.join(" ")} ${command.usage()}\n\`\`\``;
  const examples = parents.length === 1 ? exampleLines(command.name()) : [];
  return [
    `${"#".repeat(words.length)} ${words.join(" ")}`,
    `${prose(command.description()).replace(/\.?$/, ".")}${aliases.join("")}`,
    command.registeredArguments.length === 0 ? "" : usage,
    parametersOf(command),
    examples.length === 0 ? "" : ["Examples:\n\n```", ...examples, "```"].join("\n"),
    ...listedIn(command).flatMap((below) => sectionsOf(below, words)),
  ].filter((paragraph) => paragraph !== "");
}

/** Returns an empty text for a command that has no option and explains no argument. */
function parametersOf({ registeredArguments, options }: Command): string {
  const rows = [
    ...registeredArguments.map((argument) => [code(argument.name()), meaningOf(argument)]),
    ...options.map((option) => [
      code(option.flags),
      `${meaningOf(option)}${option.mandatory ? " (required)" : ""}`,
    ]),
  ].filter(([, meaning]) => meaning !== "");
  return rows.length === 0 ? "" : table(["parameter", "meaning"], rows);
}

function meaningOf({ description, argChoices, defaultValue }: Argument | Option): string {
  // The local cluster's folder depends on the machine and the user, and the page must not.
  const usual = defaultValue === defaultFolder() ? "$TMPDIR/skep-local-UID" : defaultValue;
  return [
    prose(description),
    argChoices === undefined ? "" : argChoices.map(code).join(" or "),
    usual === undefined ? "" : `(default ${code(String(usual))})`,
  ]
    .filter((part) => part !== "")
    .join(" ");
}
