/** Draws a bar that shows how much of a node's CPU or memory is in use. */
import type { JSX } from "preact";
import { formatBytes, formatCores } from "../../format.ts";

interface MeterProps {
  readonly kind: "cpu" | "memory";
  /** The cores or bytes in use, or undefined if the usage is not known. */
  readonly used: number | undefined;
  readonly whole: number;
  readonly labelled: boolean;
}

const HIGH = 0.9;

export function Meter({ kind, used, whole, labelled }: MeterProps): JSX.Element {
  const share = used === undefined || whole === 0 ? 0 : Math.min(1, used / whole);
  const format = kind === "cpu" ? formatCores : formatBytes;
  const style = { backgroundSize: `${(share * 100).toFixed(1)}% 100%` };
  const bar = <div class={share > HIGH ? "meter high" : "meter"} style={style} />;
  if (!labelled) return bar;
  return (
    <div>
      <div class="row small muted">
        <span class="grow">{kind === "cpu" ? "CPU" : "Memory"}</span>
        <span class="number">
          {used === undefined ? "–" : format(used)} of {format(whole)}
        </span>
      </div>
      {bar}
    </div>
  );
}
