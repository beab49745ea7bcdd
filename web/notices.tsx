/** Warns above the view if the connection is lost, there is no leader, or the past is shown. */
import type { JSX } from "preact";
import { formatDuration } from "../shared/util/duration.ts";
import { moment, setParams } from "./address-client.ts";
import { connection, hasLeader, now, past } from "./cluster.ts";
import { formatMoment } from "./format.ts";

export function Notices(): JSX.Element {
  return (
    <div class="notices">
      <p class="unseen" role="status">
        {spoken()}
      </p>
      <Past />
      <Lost />
      {!hasLeader.value && moment.value === undefined && (
        <p class="notice" data-tone="critical">
          <strong>The managers have no leader.</strong> This is the last known state. Tasks keep
          running, but the cluster accepts no change.
        </p>
      )}
    </div>
  );
}

/** Returns the notice for screen readers. It omits ages, which would be read out every second. */
function spoken(): string {
  if (moment.value !== undefined) return past.value.kind === "shown" ? "Showing the past" : "";
  if (connection.value.kind === "lost") return "The connection is lost";
  return hasLeader.value ? "" : "The managers have no leader";
}

function Past(): JSX.Element | null {
  const at = moment.value;
  if (at === undefined) return null;
  const state = past.value;
  return (
    <p class="notice" data-tone="busy">
      <strong>{formatMoment(at)}</strong>
      {state.kind === "fetching" && "Loading…"}
      {state.kind === "shown" && "This is the cluster as it was then."}
      {state.kind === "failed" && state.reason}
      <button type="button" onClick={() => setParams({ at: undefined })}>
        Back to now
      </button>
    </p>
  );
}

function Lost(): JSX.Element | null {
  const state = connection.value;
  if (state.kind !== "lost" || moment.value !== undefined) return null;
  return (
    <p class="notice" data-tone="critical">
      <strong>No connection for {formatDuration(now.value - state.sinceMs)}</strong>
      <span>({state.reason}). This is the last known state; the page keeps trying.</span>
    </p>
  );
}
