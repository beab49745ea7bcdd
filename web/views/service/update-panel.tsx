/** Shows the progress of a service's update, with buttons for the decisions that it allows. */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { requestsText } from "../../../shared/domain/specs/update-requests.ts";
import type { LiveService, LiveUpdate } from "../../../shared/features/live/protocol.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { shownAt } from "../../cluster.ts";
import { shortDigests } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { Sentences } from "../../parts/command.tsx";
import { Icon } from "../../parts/icon.tsx";
import { ActionDialog } from "./action-button.tsx";
import { ActionForm } from "./action-form.tsx";
import { capitalized } from "./change-words.ts";
import { ServiceForm, type ServiceFormProps } from "./seen-service.tsx";
import { actOn } from "./service-client.ts";
import { type SlotRow, updatedCount } from "./slots.ts";
import {
  DECISIONS,
  decisionsOf,
  isUnderWay,
  titleOf,
  type UpdateDecision,
} from "./update-state.ts";

const RECENT_MS = 3_600_000;

interface UpdatePanelProps {
  readonly service: LiveService;
  readonly rows: readonly SlotRow[];
}

/** The dialog outlives the update that it was opened for, so that it can tell of a newer one. */
export function UpdatePanel({ service, rows }: UpdatePanelProps): JSX.Element {
  const { update } = service;
  const [decision, setDecision] = useState<UpdateDecision>();
  const Form = useMemo(() => decision && formOf(decision), [decision]);
  return (
    <>
      {update !== undefined && isRecent(update) && (
        <Progress update={update} rows={rows} decide={setDecision} />
      )}
      {decision && Form && (
        <ActionDialog label={DECISIONS[decision].label} closed={() => setDecision(undefined)}>
          {(close) => <ServiceForm service={service} Form={Form} close={close} />}
        </ActionDialog>
      )}
    </>
  );
}

function isRecent(update: LiveUpdate): boolean {
  return isUnderWay(update) || shownAt.value - (update.completedMs ?? 0) < RECENT_MS;
}

function formOf(decision: UpdateDecision): (props: ServiceFormProps) => JSX.Element {
  const { label, explanation } = DECISIONS[decision];
  return ({ seen, frame }) => (
    <ActionForm
      {...frame}
      title={`${label} the update to version ${seen.version}`}
      explanation={explanation}
      submit={label}
      run={(consent) => actOn(seen, consent, `${decision}-update`)}
    />
  );
}

interface ProgressProps extends Pick<UpdatePanelProps, "rows"> {
  readonly update: LiveUpdate;
  readonly decide: (decision: UpdateDecision) => void;
}

function Progress({ update, rows, decide }: ProgressProps): JSX.Element {
  const { state, startedMs, completedMs, message, canary, requests } = update;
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
        {reason !== "" && (
          <p class="muted">
            <Sentences text={capitalized(reason)} />
          </p>
        )}
        {requests !== undefined && update.reason?.kind !== "more-errors" && (
          <p class="muted">
            {capitalized(requestsText(requests))}.
            {requests.verdict === "suspected" && " The update waits while Skep compares them."}
          </p>
        )}
      </div>
      {isUnderWay(update) && (
        <label class="progress">
          {done} of {rows.length} tasks are updated
          <progress max={rows.length} value={done} />
        </label>
      )}
      {canAct.value && isUnderWay(update) && (
        <div class="row">
          {decisionsOf(update).map((decision) => (
            <button
              key={decision}
              type="button"
              class={decision === "promote" ? "primary" : undefined}
              aria-haspopup="dialog"
              onClick={() => decide(decision)}
            >
              {DECISIONS[decision].label}
            </button>
          ))}
        </div>
      )}
    </section>
  );
}
