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
 * Handles Escape. Each press does the first of these that applies: it closes the help, leaves the
 * focused field, closes the details, or returns from the past to the live view.
 */
function leave(): void {
  const { task, node } = address.peek().params;
  if (helpOpen.peek()) helpOpen.value = false;
  else if (isTyping(document.activeElement)) (document.activeElement as HTMLElement).blur();
  else if (task ?? node) setParams({ task: undefined, node: undefined });
  else if (moment.peek() !== undefined) setParams({ at: undefined });
}

function focusSearch(event: KeyboardEvent): void {
  const search = document.querySelector<HTMLInputElement>("main input[type=search]");
  if (search === null) return;
  event.preventDefault();
  search.select();
}

/** Returns true if the target is a form field. That includes a terminal's hidden text area. */
function isTyping(target: EventTarget | null): boolean {
  return target instanceof Element && target.closest("input, textarea, select") !== null;
}
