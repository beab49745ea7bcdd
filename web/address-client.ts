/** Exposes the browser's address as signals, and changes it. */
import { computed, type ReadonlySignal, signal } from "@preact/signals";
import type { Instant } from "../shared/util/clock.ts";
import { type Address, formatAddress, momentOf, parseAddress, withParams } from "./address.ts";

/**
 * Delays writes to the address bar. Browsers refuse more than a few changes a second, and a drag
 * over the timeline would make more.
 */
const SETTLE_MS = 200;

const current = signal<Address>(read());
let writing: ReturnType<typeof setTimeout> | undefined;

export const address: ReadonlySignal<Address> = current;
/** The moment of the past that the page shows, undefined while it is live. */
export const moment: ReadonlySignal<Instant | undefined> = computed(() => momentOf(current.value));
/** The text that filters the view, from `?q=`. */
export const query: ReadonlySignal<string> = computed(() => current.value.params["q"] ?? "");

/** Returns the address of a view, and keeps the moment (`?at=`) that the page shows. */
export function link(path: string, params: Readonly<Record<string, string>> = {}): string {
  const at = current.value.params["at"];
  return formatAddress(withParams({ path, params }, { at }));
}

/** Returns the current address with some parameters changed. */
export function here(changes: Readonly<Record<string, string | undefined>>): string {
  return formatAddress(withParams(current.value, changes));
}

export function go(to: string): void {
  writeAddress();
  if (to !== formatAddress(current.peek())) history.pushState(null, "", to);
  current.value = read();
}

/** Changes parameters of the current address without adding to the browser's history. */
export function setParams(changes: Readonly<Record<string, string | undefined>>): void {
  current.value = withParams(current.peek(), changes);
  clearTimeout(writing);
  writing = setTimeout(writeAddress, SETTLE_MS);
}

function writeAddress(): void {
  clearTimeout(writing);
  history.replaceState(null, "", formatAddress(current.peek()));
}

/** Lets links within the page change the view without loading it again. */
export function followAddress(): void {
  addEventListener("popstate", () => {
    clearTimeout(writing);
    current.value = read();
  });
  document.addEventListener("click", (event) => {
    const anchor = event.target instanceof Element ? event.target.closest("a") : null;
    if (anchor === null || event.defaultPrevented || event.button !== 0) return;
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    // A fragment leads to a place in this view.
    if (anchor.origin !== location.origin || anchor.hash !== "") return;
    if (anchor.target !== "" || anchor.hasAttribute("download")) return;
    event.preventDefault();
    go(anchor.pathname + anchor.search);
  });
}

function read(): Address {
  return parseAddress(location.pathname, location.search);
}
