/** Handles the keyboard shortcuts that work in every view. */
import { type Signal, signal } from "@preact/signals";
import { address, go, link, moment, setParams } from "./address-client.ts";
import { stepToEvent } from "./views/timeline/timeline-client.ts";

/** Pressing "g" and then one of these keys opens the view. */
export const VIEW_KEYS: Readonly<Record<string, readonly [path: string, name: string]>> = {
  o: ["/", "overview"],
  m: ["/nodes", "map of the nodes"],
  k: ["/stacks", "stacks"],
  s: ["/services", "services"],
  h: ["/sites", "sites (HTTPS)"],
  v: ["/volumes", "volumes"],
  c: ["/schedules", "schedules (cron)"],
  t: ["/timeline", "timeline"],
  l: ["/logs", "logs"],
  u: ["/usage", "usage"],
  a: ["/audit", "audit"],
};

export const helpOpen: Signal<boolean> = signal(false);

/** The next search field that is drawn takes the focus. */
export const isSearchWanted: Signal<boolean> = signal(false);

const SEARCH = "main input[type=search]";
const SECOND_KEY_MS = 1500;
let firstKeyAt = Number.NEGATIVE_INFINITY;

export function followKeys(): void {
  addEventListener("keydown", (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "Escape") return leave();
    if (isTyping(event.target)) return;
    const view = event.timeStamp - firstKeyAt < SECOND_KEY_MS ? VIEW_KEYS[event.key] : undefined;
    firstKeyAt = event.key === "g" ? event.timeStamp : Number.NEGATIVE_INFINITY;
    if (view !== undefined) go(link(view[0]));
    else if (event.key === "?") helpOpen.value = !helpOpen.value;
    else if (event.key === "/") focusSearch(event);
    else if (event.key === "[") stepToEvent(-1);
    else if (event.key === "]") stepToEvent(1);
  });
}

/**
 * Handles Escape, unless a dialog does. Each press does the first of these that applies: it leaves
 * the focused field, closes the details, ends the filter, or returns from the past.
 */
function leave(): void {
  if (document.querySelector("dialog[open]") !== null) return;
  const { task, node, q } = address.peek().params;
  const field = document.activeElement as HTMLElement;
  if (isTyping(field)) {
    if (field.matches(SEARCH)) setParams({ q: undefined });
    field.blur();
  } else if (task ?? node) setParams({ task: undefined, node: undefined });
  else if (q !== undefined) setParams({ q: undefined });
  else if (moment.peek() !== undefined) setParams({ at: undefined });
}

/** A view without a search field leads to that of the services. */
function focusSearch(event: KeyboardEvent): void {
  if (document.querySelector("dialog[open]") !== null) return;
  event.preventDefault();
  const search = document.querySelector<HTMLInputElement>(SEARCH);
  isSearchWanted.value = search === null;
  if (search === null) go(link("/services"));
  else search.select();
}

/** Returns true if the target is a form field. That includes a terminal's hidden text area. */
function isTyping(target: EventTarget | null): boolean {
  return target instanceof Element && target.closest("input, textarea, select") !== null;
}
