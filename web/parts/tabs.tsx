/** Links to the parts of a view. Each part has an address, so that a user can send it on. */
import type { JSX } from "preact";

interface TabsProps {
  readonly label: string;
  readonly tabs: readonly (readonly [name: string, href: string])[];
  /** The name of the tab that is shown. */
  readonly current: string;
}

export function Tabs({ label, tabs, current }: TabsProps): JSX.Element {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(([name, href]) => (
        <a key={name} href={href} aria-current={name === current ? "page" : undefined}>
          {name}
        </a>
      ))}
    </nav>
  );
}
