/**
 * Finds the commands in a text, and tells where they must run. A node before 0.6.0 sends only
 * texts. So do the store and the nodes' reports, which such a node must be able to read and write.
 */
import type { AdvisedCommand, CommandLine, CommandTarget } from "../../util/command-line.ts";
import { type Sentence, toSentence } from "../../util/sentence.ts";
import type { Subject } from "../verdict/problem.ts";

const FOR_THE_CLUSTER = /^(?:skep|docker (?:service|swarm)) /;

/** A task's output has a bar before it, a user's value has double quotes, and ssh and cd name a place. */
const QUOTED = /^ *(?:\||ssh|cd) .*|"[^"\n]*"/;
/** A command may begin at any word that is no argument of another command. */
const NAME = /(?<=^|[ `(])(skep|docker)(?: (?!skep |docker )[\w-]+){1,2}/;
const ARGUMENT = /(?:(?:^ *|`)(?:skep|docker|ssh) [^`&|(]*|--context )$/;
const QUOTED_OR_NAME = new RegExp(`${QUOTED.source}|${NAME.source}`, "gm");

/** The others need no cluster, or may be meant for another machine than the one that was asked. */
const NAMES = [
  "skep (?:up|down|ps|logs|status|exec|run|scale|restart|stop|start|ui|completion|version|help)",
  "skep (?:service|stack|update|autoscale|cron|rebalance|secret|config|image|access|migrate)",
  "skep (?:diff|plan|why|top|events|trace|forward|audit|node|settings|upgrade|notify)",
  "skep (?:volume|network(?! doctor)|http|backup|recover|raft(?! resume))",
  "docker (?:node|service|secret) (?:create|update|rm|inspect)",
  "docker (?:network|volume (?:create|inspect)|swarm (?:ca|join-token|unlock-key)|stack deploy)",
];
const OF_THE_CLUSTER = new RegExp(`^(?:${NAMES.join("|")})(?![\\w-])`);

/** Returns the first words of each command for the cluster. The words around it decide nothing. */
export function namedCommands(text: string): readonly AdvisedCommand[] {
  if (!text.includes("skep ") && !text.includes("docker ")) return [];
  return [...text.matchAll(QUOTED_OR_NAME)].flatMap(({ 0: name, 1: program, index }) => {
    const before = text.slice(text.lastIndexOf("\n", index) + 1, index);
    if (program === undefined || ARGUMENT.test(before) || !OF_THE_CLUSTER.test(name)) return [];
    const kind = name === "skep access confirm" ? "manager-root" : "cluster";
    return { command: name as CommandLine, runsOn: { kind } };
  });
}

/** For a text from the store, or from a node's report, that goes into an answer. */
export function storedSentence(text: string): Sentence {
  return toSentence(text, namedCommands(text));
}

/** @param node the problem's first node */
export function targetOfOldCommand(command: string, node: Subject | undefined): CommandTarget {
  if (command === "skep access confirm") return { kind: "manager-root" };
  return FOR_THE_CLUSTER.test(command) ? { kind: "cluster" } : { kind: "system", node };
}
