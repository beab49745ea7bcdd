/** Lays out `skep --help`: the commands of daily use, the others by subject, and then the options. */
import type { Command, Help } from "commander";

/** Each command that is not hidden stands under one heading. */
export const HEADINGS: Readonly<Record<string, string>> = {
  "Every day": "up down ps logs status exec run scale restart stop start ui",
  "Services and stacks":
    "service stack env preview update autoscale cron rebalance secret config image",
  "Inspect and debug": "diff plan why top events trace forward audit",
  "Storage and networks": "volume network http backup recover",
  Cluster: "setup node settings upgrade notify migrate raft info",
  "Logins and contexts": "context login access",
  "Set up a machine by hand": "init join join-token leave reconnect unlock unlock-key",
  Other: "local completion version help",
};

export function formatRootHelp(program: Command, help: Help): string {
  const commands = help.visibleCommands(program);
  const nameWidth = Math.max(...commands.map((command) => command.name().length));
  const section = (heading: string, items: readonly (readonly [string, string])[]): string[] => {
    const width = Math.max(nameWidth, ...items.map(([term]) => term.length));
    const lines = items.map(([term, text]) => help.formatItem(term, width, text, help));
    return help.formatItemList(`${heading}:`, lines, help);
  };
  const itemsOf = (names: string): readonly [string, string][] =>
    names
      .split(" ")
      .flatMap((name) => commands.filter((command) => command.name() === name))
      .map((command) => [command.name(), help.subcommandDescription(command)]);
  const options = help
    .visibleOptions(program)
    .map((option) => [help.optionTerm(option), help.optionDescription(option)] as const);
  return [
    `Usage: ${help.commandUsage(program)}\n\n${program.description()}\n`,
    ...Object.entries(HEADINGS).flatMap(([heading, names]) => section(heading, itemsOf(names))),
    ...section("Options", options),
  ].join("\n");
}
