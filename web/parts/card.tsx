/** A card holds one subject of a view. */
import type { ComponentChildren, JSX } from "preact";

interface CardProps {
  readonly title?: string;
  /** Stands at the right of the title: a link, a count or a control. */
  readonly aside?: ComponentChildren;
  /** Lets the content reach the card's edges, as a table or a list should. */
  readonly flush?: boolean;
  readonly children: ComponentChildren;
}

export function Card({ title, aside, flush, children }: CardProps): JSX.Element {
  return (
    <section class="card" aria-label={title}>
      {title !== undefined && (
        <header>
          <h2>{title}</h2>
          {aside && <div class="row">{aside}</div>}
        </header>
      )}
      {flush ? children : <div class="card-body stack">{children}</div>}
    </section>
  );
}
