/** Draws a bar that shows how much of something is in use. */
import type { JSX } from "preact";
import { formatShare } from "../format.ts";

interface MeterProps {
  /** Undefined if the usage is not known. */
  readonly used: number | undefined;
  readonly whole: number;
  /** Puts this name and the percentage above the bar. */
  readonly label?: string | undefined;
}

const HIGH = 0.9;

export function Meter({ used, whole, label }: MeterProps): JSX.Element {
  const share = used === undefined || whole === 0 ? 0 : Math.min(1, used / whole);
  const style = { backgroundSize: `${(share * 100).toFixed(1)}% 100%` };
  const bar = <div class={share > HIGH ? "meter high" : "meter"} style={style} />;
  if (label === undefined) return bar;
  return (
    <div>
      <div class="meter-label">
        <span>{label}</span>
        <span class="number">{formatShare(used, whole)}</span>
      </div>
      {bar}
    </div>
  );
}
