/** The search field filters a view and keeps its text in `?q=`. The key "/" focuses it. */
import type { JSX } from "preact";
import { query, setParams } from "./address-client.ts";
import { isSearchWanted } from "./keyboard-client.ts";

interface SearchProps {
  readonly label: string;
  readonly placeholder?: string;
}

export function Search({ label, placeholder = label }: SearchProps): JSX.Element {
  return (
    <input
      type="search"
      class="search"
      ref={takeFocus}
      aria-label={label}
      placeholder={placeholder}
      value={query.value}
      onInput={(event) => setParams({ q: event.currentTarget.value })}
    />
  );
}

function takeFocus(field: HTMLInputElement | null): void {
  if (field === null || !isSearchWanted.peek()) return;
  isSearchWanted.value = false;
  // The field is not in the document yet.
  queueMicrotask(() => field.focus());
}
