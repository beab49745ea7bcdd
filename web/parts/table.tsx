/** A table with its head. It scrolls sideways if the screen is too narrow. */
import type { ComponentChildren, JSX } from "preact";

/** A column's name, or its name and its class, such as "number" or "wide-only". */
type Column = string | readonly [name: string, className: string];

interface TableProps {
  /** Tells screen readers what the table lists. */
  readonly caption: string;
  readonly columns: readonly Column[];
  readonly class?: string;
  /** The rows. Each should start with a `<th scope="row">`. */
  readonly children: ComponentChildren;
}

export function Table(props: TableProps): JSX.Element {
  const columns = props.columns.map((one) => (typeof one === "string" ? [one] : one));
  return (
    <div class="scroll">
      <table class={props.class}>
        <caption class="unseen">{props.caption}</caption>
        <thead>
          <tr>
            {columns.map(([name, className]) => (
              <th key={name} scope="col" class={className}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{props.children}</tbody>
      </table>
    </div>
  );
}
