/** The strip below every view shows the events of the last hour, day or week. */
import type { JSX } from "preact";
import { moment, setParams } from "../address-client.ts";
import { connection } from "../cluster.ts";
import { formatTick } from "../format.ts";
import { Lanes } from "./timeline/lanes.tsx";
import { range, shownWindow, timelineProblem } from "./timeline/timeline-client.ts";
import { RANGES } from "./timeline/window.ts";

const TICKS = 6;

export function TimelineStrip(): JSX.Element {
  const isLive = moment.value === undefined;
  const isConnected = connection.value.kind === "open";
  return (
    <section class="strip" aria-label="Timeline">
      <fieldset class="ranges" aria-label="Length of the timeline">
        {RANGES.map((name) => (
          <button
            key={name}
            type="button"
            class="quiet"
            aria-pressed={name === shownWindow.value.range}
            onClick={() => {
              range.value = name;
            }}
          >
            {name}
          </button>
        ))}
      </fieldset>
      <div class="grow">
        <Lanes />
        <Axis />
      </div>
      <button
        type="button"
        class={isLive && isConnected ? "live on" : "live"}
        aria-pressed={isLive}
        title={isLive ? "The page shows the cluster as it is" : "Back to now (Esc)"}
        onClick={() => setParams({ at: undefined })}
      >
        Live
      </button>
      {isConnected && timelineProblem.value !== undefined && (
        <p class="problem small">No timeline: {timelineProblem.value}</p>
      )}
    </section>
  );
}

function Axis(): JSX.Element {
  const { fromMs, toMs, range } = shownWindow.value;
  const step = (toMs - fromMs) / TICKS;
  return (
    <div class="axis" aria-hidden="true">
      {Array.from({ length: TICKS }, (_, i) => (
        <span key={i}>{formatTick(fromMs + i * step, range === "week")}</span>
      ))}
    </div>
  );
}
