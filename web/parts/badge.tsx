/** Shows a state with a colour, an icon and a word, so that no reader depends on the colour. */
import type { ComponentChildren, JSX } from "preact";
import type { Tone } from "../service-state.ts";
import { Icon } from "./icon.tsx";

interface BadgeProps {
  readonly tone: Tone;
  /** Leaves out the coloured ground, for the rows of a table. */
  readonly plain?: boolean;
  readonly children: ComponentChildren;
}

export function Badge({ tone, plain, children }: BadgeProps): JSX.Element {
  return (
    <span class={plain ? "state" : "badge"} data-tone={tone}>
      <Icon name={tone} tone={tone} />
      {children}
    </span>
  );
}
