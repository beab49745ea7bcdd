/** Warns above the view if the connection is lost, there is no leader, or the past is shown. */
import type { JSX } from "preact";
import { formatDuration } from "../shared/util/duration.ts";
import { moment, setParams } from "./address-client.ts";
import { connection, hasLeader, now, past, pastProblemList } from "./cluster.ts";
import { formatMoment } from "./format.ts";
import { Empty, Failed } from "./parts/empty.tsx";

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
      {state.kind === "shown" && !pastProblemList.value && " Its problems were not recorded."}
      <button type="button" onClick={() => setParams({ at: undefined })}>
        Back to now
      </button>
    </p>
  );
}

/** Returns what stands in for every view, if the page has nothing of the moment that it should show. */
export function missingPast(): JSX.Element | undefined {
  const [at, state] = [moment.value, past.value];
  if (at === undefined) return undefined;
  if (state.kind === "failed")
    return <Failed title="This time could not be loaded">{state.reason}</Failed>;
  if (state.kind !== "unrecorded") return undefined;
  return (
    <Empty icon="timeline" title="Nothing is recorded for this time">
      {at > now.peek()
        ? "It is in the future."
        : "The strip below is hatched where this manager has no record."}
    </Empty>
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
