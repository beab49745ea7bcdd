/** Parses and applies the map's filter (`?q=`), a list of words that must all match. */
import type { LiveNode, LiveService, LiveTask } from "../../../shared/features/live/protocol.ts";
import { type Mark, markOf } from "../../task-marks.ts";

/** A task with its name and service, which the filter also matches against. */
export interface TaskSubject {
  readonly task: LiveTask;
  readonly name: string;
  readonly service: LiveService | undefined;
  /** A task in a crash loop counts as failed, also while it runs. */
  readonly isCrashing?: boolean;
}

interface Term {
  readonly key: string;
  readonly value: string;
}

const KEYS = ["stack", "label", "node", "is"];

export class MapFilter {
  readonly #terms: readonly Term[];

  constructor(query: string) {
    this.#terms = query.toLowerCase().split(/\s+/).filter(Boolean).map(parseTerm);
  }

  get isEmpty(): boolean {
    return this.#terms.length === 0;
  }

  /** Returns true if the node itself matches the filter, whatever tasks run on it. */
  matchesNode(node: LiveNode): boolean {
    return this.#terms.every((term) => termMatchesNode(term, node));
  }

  /** @param node the task's node, or undefined if the task has none yet */
  matchesTask(subject: TaskSubject, node: LiveNode | undefined): boolean {
    return this.#terms.every(
      (term) =>
        termMatchesTask(term, subject) || (node !== undefined && termMatchesNode(term, node)),
    );
  }
}

/** Replaces the word with that key, such as `stack:shop`; an empty value removes it. */
export function withTerm(query: string, key: string, value: string): string {
  const others = query.split(/\s+/).filter((word) => word !== "" && !word.startsWith(`${key}:`));
  return [...others, ...(value === "" ? [] : [`${key}:${value}`])].join(" ");
}

/** Returns the value of the word with this key, such as `shop` for `stack:shop`, or else "". */
export function termOf(query: string, key: string): string {
  const word = query.split(/\s+/).find((one) => one.startsWith(`${key}:`));
  return word?.slice(key.length + 1) ?? "";
}

function parseTerm(word: string): Term {
  const colon = word.indexOf(":");
  const key = word.slice(0, colon);
  // Names of images have colons, too.
  return KEYS.includes(key) ? { key, value: word.slice(colon + 1) } : { key: "text", value: word };
}

function termMatchesNode({ key, value }: Term, node: LiveNode): boolean {
  switch (key) {
    case "node":
    case "text":
      return node.name.toLowerCase().includes(value);
    case "label":
      return hasLabel(node.labels, value);
    case "is":
      if (value === "absent" || value === "problem")
        return node.state !== "ready" || node.reachability === "unreachable";
      return value === node.state || value === node.role || value === node.availability;
    default:
      return false;
  }
}

function termMatchesTask({ key, value }: Term, subject: TaskSubject): boolean {
  const { task, name, service, isCrashing } = subject;
  switch (key) {
    case "stack":
      return service?.stack?.toLowerCase() === value;
    case "label":
      return service !== undefined && hasLabel(service.labels, value);
    case "is":
      return isMark(isCrashing ? "failed" : markOf(task), value);
    case "text":
      return name.toLowerCase().includes(value) || (service?.image.includes(value) ?? false);
    default:
      return false;
  }
}

function isMark(mark: Mark, value: string): boolean {
  return value === "problem" ? mark === "failed" || mark === "waiting" : mark === value;
}

/** `disk` matches any label with that key. `disk=ssd` requires that value too. */
function hasLabel(labels: Readonly<Record<string, string>>, wanted: string): boolean {
  return Object.entries(labels).some(([key, value]) =>
    wanted.includes("=")
      ? `${key}=${value}`.toLowerCase() === wanted
      : key.toLowerCase() === wanted,
  );
}
