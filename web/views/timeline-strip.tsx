/** The strip below every view shows the problems and events of the chosen period. */
import type { JSX } from "preact";
import { moment, setParams } from "../address-client.ts";
import { connection } from "../cluster.ts";
import { Axis } from "./timeline/axis.tsx";
import { Lanes } from "./timeline/lanes.tsx";
import { range, shownWindow, timelineProblem } from "./timeline/timeline-client.ts";
import { RANGES } from "./timeline/window.ts";

const SHORT = { "15 minutes": "15m", hour: "1h", day: "1d", week: "7d" } as const;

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
            title={`The last ${name}`}
            aria-pressed={name === shownWindow.value.range}
            onClick={() => {
              range.value = name;
            }}
          >
            {SHORT[name]}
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
