/** The strip below every view shows the problems and events of the last hour, day or week. */
import type { JSX } from "preact";
import { moment, setParams } from "../address-client.ts";
import { connection } from "../cluster.ts";
import { Axis } from "./timeline/axis.tsx";
import { Lanes } from "./timeline/lanes.tsx";
import { range, shownWindow, timelineProblem } from "./timeline/timeline-client.ts";
import { RANGES } from "./timeline/window.ts";

export function TimelineStrip(): JSX.Element {
  const isLive = moment.value === undefined;
  const isConnected = connection.value.kind === "open";
  return (
    <section class="strip" aria-label="Timeline">
      <fieldset class="segments ranges" aria-label="Length of the timeline">
        {RANGES.map((name) => (
          <button
            key={name}
            type="button"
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
