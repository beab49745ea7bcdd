/** Lets the user choose the dark theme, the light theme or the system's. */
import { effect, type Signal, signal } from "@preact/signals";
import type { JSX } from "preact";
import { Icon } from "./parts/icon.tsx";

const THEMES = ["system", "light", "dark"] as const;
type Theme = (typeof THEMES)[number];
const STORED = "skep-theme";

const theme: Signal<Theme> = signal(
  THEMES.find((name) => name === localStorage.getItem(STORED)) ?? "system",
);
effect(() => {
  document.documentElement.dataset["theme"] = theme.value;
  localStorage.setItem(STORED, theme.value);
});

export function ThemeButton(): JSX.Element {
  const next = THEMES[(THEMES.indexOf(theme.value) + 1) % THEMES.length] ?? "system";
  return (
    <button
      type="button"
      class="quiet"
      title={`Colours: ${theme.value}`}
      aria-label={`Colours: ${theme.value}. Change to ${next}`}
      onClick={() => {
        theme.value = next;
      }}
    >
      <Icon name={theme.value} />
    </button>
  );
}
