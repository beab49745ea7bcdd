/** Labels the round times of the shown period. */
import type { JSX } from "preact";
import { formatTick } from "../../format.ts";
import { shownWindow } from "./timeline-client.ts";
import { percent, positionOf, ticksOf } from "./window.ts";

export function Axis(): JSX.Element {
  const window = shownWindow.value;
  const aheadMs = -new Date(window.toMs).getTimezoneOffset() * 60_000;
  return (
    <div class="axis" aria-hidden="true">
      {ticksOf(window, aheadMs).map((at) => (
        <span key={at} style={{ left: percent(positionOf(window, at)) }}>
          {formatTick(at, window.range === "week")}
        </span>
      ))}
    </div>
  );
}
