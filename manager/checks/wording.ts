/** Builds the parts of sentences and commands that all kinds of problems share. */

import type { Evidence } from "../../shared/domain/verdict/problem.ts";
import { compareNames } from "../../shared/util/compare-names.ts";
import { fnv1a } from "../../shared/util/fnv.ts";
import { abridgedLine, plainLine } from "../../shared/util/plain-text.ts";
import { commandErrorIn } from "./command-error.ts";

const MAX_NAMED = 3;
const MAX_NAME = 100;
const MAX_REASON = 400;

/** Like "a", "a and b", or "a, b and 5 more". */
export function namesOf(names: readonly string[], word: "and" | "or" = "and"): string {
  const sorted = names.toSorted(compareNames);
  const shown = sorted
    .slice(0, sorted.length > MAX_NAMED ? MAX_NAMED - 1 : MAX_NAMED)
    .map((name) => plainLine(name, MAX_NAME));
  const last = sorted.length > MAX_NAMED ? `${sorted.length - shown.length} more` : shown.pop();
  return shown.length === 0 ? (last ?? "") : `${shown.join(", ")} ${word} ${last}`;
}

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

const MAX_PRINTED_LINES = 10;

/** Returns what a user's command printed, as evidence. */
export function printedIn(error: string): Pick<Evidence, "logLines"> {
  const lines = commandErrorIn(error).output?.split("\n").slice(-MAX_PRINTED_LINES);
  return lines === undefined
    ? {}
    : { logLines: lines.map((line) => abridgedLine(line, MAX_REASON)) };
}

/** Makes the end of a sentence from an error, without what a user's command printed. */
export function reasonText(error: string): string {
  const line = abridgedLine(commandErrorIn(error).summary.trim(), MAX_REASON);
  return /[.!?…]$/.test(line) ? line : `${line}.`;
}

export function sentence(error: string): string {
  const line = reasonText(error);
  return line.charAt(0).toUpperCase() + line.slice(1);
}

const VARYING = new RegExp(
  [
    // Ids of containers, and of the cluster's objects with the name of their task.
    "\\b[0-9a-f]{12,64}\\b",
    "(?:[\\w-]+\\.\\w+\\.)?\\b[0-9a-z]{25}\\b",
    // Addresses and ports.
    "(?:\\b\\d{1,3}(?:\\.\\d{1,3}){3}|\\[[0-9a-f:]*\\])(?::\\d+)?",
    "(?<=\\bport )\\d+",
    "\\b\\d+(?=/(?:tcp|udp|sctp)\\b)",
    "(?<![\\w.-]):\\d+",
    "\\b\\d+ nodes?\\b",
  ].join("|"),
  "g",
);

/** Errors that differ only in a port, an id, an address or a count of nodes have one gist. */
export function gistOf(error: string): string {
  return commandErrorIn(error.slice(0, 2 * MAX_REASON)).summary.replace(VARYING, "#");
}

/** FNV-1a. It makes short keys and ids of long texts, and protects nothing. */
export function hashOf(text: string): string {
  return fnv1a(text).toString(36);
}
