/** Shows the progress of a service's update, with buttons for the decisions that it allows. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { LiveService, LiveUpdate } from "../../../shared/live/protocol.ts";
import { shownAt } from "../../cluster.ts";
import { formatDuration } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { ActionForm } from "./action-form.tsx";
import { actOn } from "./service-client.ts";
import { type SlotRow, updatedCount } from "./slots.ts";
import {
  DECISIONS,
  decisionsOf,
  isUnderWay,
  titleOf,
  type UpdateDecision,
} from "./update-state.ts";

interface UpdatePanelProps {
  readonly service: LiveService;
  readonly update: LiveUpdate;
  readonly rows: readonly SlotRow[];
}

export function UpdatePanel({ service, update, rows }: UpdatePanelProps): JSX.Element {
  const { state, startedMs, completedMs, message, canary } = update;
  const open = useSignal<UpdateDecision | undefined>(undefined);
  const close = (): void => {
    open.value = undefined;
  };
  const done = updatedCount(rows);
  const since = formatDuration(shownAt.value - (completedMs ?? startedMs));
  const needsUser = canary === "waiting" || state === "paused" || state === "rollback_paused";
  return (
    <section class={`panel stack update ${needsUser ? "needs-user" : ""}`} aria-label="Update">
      <div class="row">
        <h2>{titleOf(update)}</h2>
        <span class="muted">
          {isUnderWay(update) ? `for ${since}` : `${since} ago`}
          {message !== "" && `: ${message}`}
        </span>
      </div>
      {isUnderWay(update) && (
        <label class="row">
          <progress max={rows.length} value={done} />
          {done} of {rows.length} tasks are updated
        </label>
      )}
      {canAct.value && (
        <div class="row">
          {decisionsOf(update).map((decision) => (
            <button
              key={decision}
              type="button"
              class={decision === "promote" ? "primary" : ""}
              aria-expanded={open.value === decision}
              onClick={() => {
                open.value = open.value === decision ? undefined : decision;
              }}
            >
              {DECISIONS[decision].label}
            </button>
          ))}
        </div>
      )}
      {open.value !== undefined && canAct.value && (
        <ActionForm
          key={open.value}
          title={`${DECISIONS[open.value].label} the update`}
          explanation={DECISIONS[open.value].explanation}
          submit={DECISIONS[open.value].label}
          run={() => actOn(service.id, `${open.value}-update`)}
          close={close}
        />
      )}
    </section>
  );
}
