/** The search field filters a view and keeps its text in `?q=`. The key "/" focuses it. */
import type { JSX } from "preact";
import { query, setParams } from "./address-client.ts";

interface SearchProps {
  readonly label: string;
  readonly placeholder?: string;
}

export function Search({ label, placeholder = label }: SearchProps): JSX.Element {
  return (
    <input
      type="search"
      class="search"
      aria-label={label}
      placeholder={placeholder}
      value={query.value}
      onInput={(event) => setParams({ q: event.currentTarget.value })}
    />
  );
}
