/** The forms that scale, update, roll back or restart a service, and run or pause a cron job. */

import type { ComponentType, JSX } from "preact";
import { useState } from "preact/hooks";
import { isUpdateFailure } from "../../../shared/domain/specs/update-reason.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { formatMoment } from "../../format.ts";
import { isScheduled } from "../../service-state.ts";
import { useAnswer } from "../answer-client.ts";
import { Unanswered } from "../lists.tsx";
import { Difference } from "../stacks/difference.tsx";
import { ActionButton } from "./action-button.tsx";
import { ActionForm, focus, Unready } from "./action-form.tsx";
import { shortImage } from "./change-words.ts";
import { followsLoad } from "./load-panel.tsx";
import { ServiceForm, type ServiceFormProps } from "./seen-service.tsx";
import { actOn, replaceSpec } from "./service-client.ts";
import { explainScale, replicasIn, versionBefore, withReplicas } from "./spec-change.ts";
import { Update } from "./update-form.tsx";

interface Action {
  readonly label: string;
  readonly isOffered: (service: LiveService) => boolean;
  readonly Form: ComponentType<ServiceFormProps>;
}

const ACTIONS: Readonly<Record<string, Action>> = {
  scale: {
    label: "Scale",
    isOffered: (service) => service.replicas !== undefined && !followsLoad(service),
    Form: Scale,
  },
  pin: { label: "Pin", isOffered: followsLoad, Form: Scale },
  unpin: { label: "Unpin", isOffered: followsLoad, Form: Unpin },
  update: { label: "Update", isOffered: () => true, Form: Update },
  rollback: { label: "Roll back", isOffered: () => true, Form: RollBack },
  restart: { label: "Restart", isOffered: (service) => !isScheduled(service), Form: Restart },
  run: { label: "Run now", isOffered: isScheduled, Form: Run },
  schedule: { label: "Pause or resume", isOffered: isScheduled, Form: PauseSchedule },
};

export function Actions(props: {
  readonly service: LiveService;
  readonly tasks: number;
}): JSX.Element {
  return (
    <fieldset class="row actions" aria-label="Actions">
      {Object.entries(ACTIONS)
        .filter(([, { isOffered }]) => isOffered(props.service))
        .map(([name, { label, Form }]) => (
          <ActionButton key={name} label={label}>
            {(close) => <ServiceForm {...props} Form={Form} close={close} />}
          </ActionButton>
        ))}
    </fieldset>
  );
}

function Scale({ service, seen, frame }: ServiceFormProps): JSX.Element {
  const [pins] = useState(followsLoad(service));
  const replicas = pins ? (service.replicas ?? 0) : replicasIn(seen.spec);
  const [text, setText] = useState(String(replicas));
  const wanted = /^\d+$/.test(text) ? Number(text) : undefined;
  const change =
    wanted === undefined ? "Enter a whole number of replicas." : explainScale(replicas, wanted);
  const Replicas = wanted ?? replicas;
  const { update } = service;
  const resumes = update?.state === "paused" && isUpdateFailure(update.reason);
  const scaling = resumes ? `${change} This also resumes the update that has failed.` : change;
  return (
    <ActionForm
      {...frame}
      title={`${pins ? "Pin" : "Scale"} ${service.name}`}
      explanation={pins ? `${change} The count ignores the load until it is unpinned.` : scaling}
      submit={`${pins ? "Pin at" : "Scale to"} ${wanted ?? "…"}`}
      disabled={wanted === undefined || (!pins && wanted === replicas)}
      run={(consent) =>
        pins
          ? actOn(seen, consent, "pin", { Replicas })
          : replaceSpec(seen, consent, withReplicas(seen.spec, Replicas))
      }
    >
      <label>
        Replicas
        <input
          type="number"
          min="0"
          value={text}
          ref={focus}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
      </label>
    </ActionForm>
  );
}

function Unpin({ service, seen, frame }: ServiceFormProps): JSX.Element {
  return (
    <ActionForm
      {...frame}
      title={`Unpin ${service.name}`}
      explanation="The count moves into its range at once, and follows the load again."
      submit="Follow the load"
      run={(consent) => actOn(seen, consent, "unpin")}
    />
  );
}

function RollBack({ service, seen, frame, replacement }: ServiceFormProps): JSX.Element {
  const others = seen.history.slice(1);
  const [chosen, setChosen] = useState(versionBefore(seen.history));
  const to = (others.find(({ Version }) => Version === chosen) ?? others[0])?.Version;
  const asked = `/skep/v1/services/${seen.id}/difference?to=${to}` as const;
  const { value: Changes, problem, isCurrent } = useAnswer(to ? asked : undefined, seen.version);
  if (to === undefined)
    return (
      <Unready problem="No earlier version is kept: this is the first one." close={frame.close} />
    );
  return (
    <ActionForm
      {...frame}
      title={`Roll ${service.name} back`}
      explanation={`${replacement} The number of replicas stays.`}
      submit={`Roll back to version ${to}`}
      disabled={!isCurrent || Changes === undefined}
      run={(consent) => actOn(seen, consent, "rollback", { To: to })}
    >
      <label>
        To
        <select
          value={to}
          ref={focus}
          onChange={({ currentTarget }) => setChosen(Number(currentTarget.value))}
        >
          {others.map((one) => (
            <option key={one.Version} value={one.Version}>
              version {one.Version}: {shortImage(one.Image)}, of{" "}
              {formatMoment(Date.parse(one.CreatedAt))}
            </option>
          ))}
        </select>
      </label>
      {!isCurrent || Changes === undefined ? (
        <Unanswered what="The difference" problem={problem} />
      ) : Changes.length === 0 ? (
        <p>That version has the same settings.</p>
      ) : (
        <Difference
          title="What will change"
          services={[{ Service: service.name, Action: "change", Changes }]}
        />
      )}
    </ActionForm>
  );
}

function Restart({ service, seen, frame, replacement }: ServiceFormProps): JSX.Element {
  return (
    <ActionForm
      {...frame}
      title={`Restart ${service.name}`}
      explanation={replacement}
      submit="Restart"
      run={(consent) => actOn(seen, consent, "restart")}
    />
  );
}

export function Run({ service, seen, frame }: ServiceFormProps): JSX.Element {
  return (
    <ActionForm
      {...frame}
      title={`Run ${service.name} now`}
      explanation="Starts one run now. The schedule stays as it is."
      submit="Run now"
      run={(consent) => actOn(seen, consent, "run")}
    />
  );
}

function PauseSchedule({ service, seen, frame }: ServiceFormProps): JSX.Element {
  const { value, problem } = useAnswer(`/skep/v1/schedules/${service.id}`, seen.version);
  if (value === undefined) return <Unready problem={problem} close={frame.close} />;
  const next = value.NextRun === undefined ? 0 : Date.parse(value.NextRun) - Date.now();
  const soon = next > 0 ? ` The next one would be in ${formatDuration(next)}.` : "";
  return (
    <ActionForm
      {...frame}
      title={`Schedule of ${service.name}`}
      explanation={
        value.Paused
          ? "The job follows its schedule again, from the next run on."
          : `Starts no runs until the schedule is resumed.${soon}`
      }
      submit={value.Paused ? "Resume" : "Pause"}
      run={(consent) => actOn(seen, consent, value.Paused ? "resume-schedule" : "pause-schedule")}
    />
  );
}
