/** The head of a view: where it is, its title and state, one line about it, and its controls. */
import type { ComponentChildren, JSX } from "preact";
import { link } from "../address-client.ts";

interface PageHeaderProps {
  readonly title: string;
  /** The views above this one, the outermost first. */
  readonly parents?: readonly (readonly [name: string, path: string])[];
  /** Stands beside the title. Usually it is a `Badge`. */
  readonly state?: ComponentChildren;
  readonly summary?: ComponentChildren;
  /** The search field and the buttons. */
  readonly children?: ComponentChildren;
}

export function PageHeader(props: PageHeaderProps): JSX.Element {
  const { title, parents, state, summary, children } = props;
  return (
    <header class="page-header">
      <div class="page-heading">
        {parents !== undefined && (
          <div class="page-parents">
            {parents.map(([name, path]) => (
              <a key={path} href={link(path)}>
                {name}
              </a>
            ))}
          </div>
        )}
        <div class="row">
          <h1>{title}</h1>
          {state}
        </div>
        {summary && <div class="muted text">{summary}</div>}
      </div>
      {children && <div class="row">{children}</div>}
    </header>
  );
}
