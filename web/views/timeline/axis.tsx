/** Labels the shown period with six times. */
import type { JSX } from "preact";
import { formatTick } from "../../format.ts";
import { shownWindow } from "./timeline-client.ts";

export function Axis(): JSX.Element {
  const { fromMs, toMs, range } = shownWindow.value;
  const step = (toMs - fromMs) / 6;
  return (
    <div class="axis" aria-hidden="true">
      {Array.from({ length: 6 }, (_, i) => (
        <span key={i}>{formatTick(fromMs + i * step, range === "week")}</span>
      ))}
    </div>
  );
}
