/** Shows the progress of a service's update, with buttons for the decisions that it allows. */
import type { JSX } from "preact";
import type { LiveService, LiveUpdate } from "../../../shared/features/live/protocol.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { shownAt } from "../../cluster.ts";
import { shortDigests } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { Icon } from "../../parts/icon.tsx";
import { ActionButton } from "./action-button.tsx";
import { ActionForm } from "./action-form.tsx";
import { capitalized } from "./change-words.ts";
import { actOn } from "./service-client.ts";
import { type SlotRow, updatedCount } from "./slots.ts";
import { DECISIONS, decisionsOf, isUnderWay, titleOf } from "./update-state.ts";

interface UpdatePanelProps {
  readonly service: LiveService;
  readonly update: LiveUpdate;
  readonly rows: readonly SlotRow[];
}

export function UpdatePanel({ service, update, rows }: UpdatePanelProps): JSX.Element {
  const { state, startedMs, completedMs, message, canary } = update;
  const done = updatedCount(rows);
  const since = formatDuration(shownAt.value - (completedMs ?? startedMs));
  const isPaused = canary !== "waiting" && (state === "paused" || state === "rollback_paused");
  const tone = isPaused ? "warning" : isUnderWay(update) ? "busy" : "idle";
  // The message of a finished update only repeats its title, unless the update was taken back.
  const reason = state === "completed" ? "" : shortDigests(message);
  return (
    <section class="card update" data-tone={tone} aria-label="Update">
      <Icon name="deploy" tone={tone} />
      <div class="grow">
        <div class="row">
          <h2>{titleOf(update)}</h2>
          <span class="muted small">{isUnderWay(update) ? `for ${since}` : `${since} ago`}</span>
        </div>
        {reason !== "" && <p class="muted">{capitalized(reason)}</p>}
      </div>
      {isUnderWay(update) && (
        <label class="progress">
          {done} of {rows.length} tasks are updated
          <progress max={rows.length} value={done} />
        </label>
      )}
      {canAct.value && isUnderWay(update) && (
        <div class="row">
          {decisionsOf(update).map((decision) => {
            const { label, explanation } = DECISIONS[decision];
            return (
              <ActionButton key={decision} label={label} isPrimary={decision === "promote"}>
                {(close) => (
                  <ActionForm
                    title={`${label} the update`}
                    explanation={explanation}
                    submit={label}
                    run={(guard) => actOn(service.id, guard, `${decision}-update`)}
                    close={close}
                  />
                )}
              </ActionButton>
            );
          })}
        </div>
      )}
    </section>
  );
}
