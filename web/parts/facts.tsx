/** Lists names with their values: `Facts` in small type, and `Stats` as a band of large numbers. */
import type { ComponentChildren, JSX } from "preact";
import type { Tone } from "../service-state.ts";

interface Parent {
  readonly children?: ComponentChildren;
}

/** @param across puts the facts side by side, each with its name above its value */
export function Facts({ across, children }: Parent & { readonly across?: boolean }): JSX.Element {
  return <dl class={across ? "facts across" : "facts"}>{children}</dl>;
}

export function Fact({ name, children }: Parent & { readonly name: string }): JSX.Element {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

export function Stats({ children }: Parent): JSX.Element {
  return <dl class="card stats">{children}</dl>;
}

interface StatProps extends Parent {
  readonly name: string;
  readonly value: string | number;
  /** Only "warning" and "critical" colour the value. */
  readonly tone?: Tone | undefined;
}

/** The children follow the value in small type: "of 3 ready". */
export function Stat({ name, value, tone, children }: StatProps): JSX.Element {
  return (
    <div class="stat" data-tone={tone}>
      <dt class="stat-name">{name}</dt>
      <dd class="stat-value">
        <strong>{value.toLocaleString("en")}</strong> {children}
      </dd>
    </div>
  );
}
