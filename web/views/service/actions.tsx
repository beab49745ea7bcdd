/** The forms that scale, update, roll back or restart a service, and run or pause a cron job. */

import { useSignal } from "@preact/signals";
import type { ComponentType, JSX } from "preact";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { formatMoment } from "../../format.ts";
import { isScheduled } from "../../service-state.ts";
import { useAnswer } from "../answer-client.ts";
import { ActionButton } from "./action-button.tsx";
import { ActionForm, Unready } from "./action-form.tsx";
import { shortImage } from "./change-words.ts";
import { NewImageProgress } from "./image-progress.tsx";
import { followsLoad } from "./load-panel.tsx";
import { actOn, changeSpec } from "./service-client.ts";
import {
  explainReplacement,
  explainScale,
  templateOf,
  versionBefore,
  withReplicas,
  withTemplate,
} from "./spec-change.ts";

export interface ActionProps {
  readonly service: LiveService;
  /** The number of the service's slots that have a task now. */
  readonly tasks: number;
  readonly close: () => void;
}

interface Action {
  readonly label: string;
  readonly isOffered: (service: LiveService) => boolean;
  readonly Form: ComponentType<ActionProps>;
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

export function Actions(props: Omit<ActionProps, "close">): JSX.Element {
  return (
    <fieldset class="row actions" aria-label="Actions">
      {Object.entries(ACTIONS)
        .filter(([, { isOffered }]) => isOffered(props.service))
        .map(([name, { label, Form }]) => (
          <ActionButton key={name} label={label}>
            {(close) => <Form {...props} close={close} />}
          </ActionButton>
        ))}
    </fieldset>
  );
}

function Scale({ service, close }: ActionProps): JSX.Element {
  const { id, name, replicas = 0 } = service;
  const wanted = useSignal(replicas);
  const pins = followsLoad(service);
  const change = explainScale(replicas, wanted.value);
  return (
    <ActionForm
      title={`${pins ? "Pin" : "Scale"} ${name}`}
      explanation={pins ? `${change} The count ignores the load until it is unpinned.` : change}
      submit={`${pins ? "Pin at" : "Scale to"} ${wanted.value}`}
      disabled={!pins && wanted.value === replicas}
      run={(guard) =>
        pins
          ? actOn(id, guard, "pin", { Replicas: wanted.value })
          : changeSpec(id, guard, (spec) => withReplicas(spec, wanted.value))
      }
      close={close}
    >
      <label>
        Replicas
        <input
          type="number"
          min="0"
          value={wanted.value}
          ref={focus}
          onInput={({ currentTarget }) => {
            wanted.value = Math.max(0, Math.floor(currentTarget.valueAsNumber || 0));
          }}
        />
      </label>
    </ActionForm>
  );
}

function Unpin({ service: { id, name }, close }: ActionProps): JSX.Element {
  return (
    <ActionForm
      title={`Unpin ${name}`}
      explanation="The count moves into its range at once, and follows the load again."
      submit="Follow the load"
      run={(guard) => actOn(id, guard, "unpin")}
      close={close}
    />
  );
}

/** Fetches the service's spec when the form opens, and leaves out its invalid labels. */
function useSpec({ id, invalidLabels = [] }: LiveService) {
  const { value, problem } = useAnswer(`/services/${id}`, undefined);
  const labels = Object.entries(value?.Spec.Labels ?? {});
  const Labels = Object.fromEntries(labels.filter(([label]) => !invalidLabels.includes(label)));
  return { spec: value && { ...value.Spec, Labels }, problem };
}

function Update({ service, tasks, close }: ActionProps): JSX.Element {
  const { id, name } = service;
  const { spec, problem } = useSpec(service);
  const before = spec && templateOf(spec);
  const image = useSignal<string | undefined>(undefined);
  const environment = useSignal<string | undefined>(undefined);
  if (spec === undefined || before === undefined)
    return <Unready problem={problem} close={close} />;
  const change = {
    image: image.value ?? before.image,
    environment: environment.value ?? before.environment,
  };
  const isSame = change.image === before.image && change.environment === before.environment;
  return (
    <ActionForm
      title={`Update ${name}`}
      explanation={explainReplacement(spec, tasks)}
      submit="Update"
      disabled={isSame || change.image.trim() === ""}
      run={(guard) => changeSpec(id, guard, (current) => withTemplate(current, change))}
      progress={change.image !== before.image && <NewImageProgress image={change.image} />}
      close={close}
    >
      <label>
        Image
        <input
          type="text"
          class="mono"
          spellcheck={false}
          value={change.image}
          ref={focus}
          onInput={({ currentTarget }) => {
            image.value = currentTarget.value;
          }}
        />
      </label>
      <label>
        Environment, one variable on each line
        <textarea
          class="mono"
          rows={4}
          spellcheck={false}
          value={change.environment}
          onInput={({ currentTarget }) => {
            environment.value = currentTarget.value;
          }}
        />
      </label>
    </ActionForm>
  );
}

function RollBack({ service, tasks, close }: ActionProps): JSX.Element {
  const { id, name, version } = service;
  const { spec, problem } = useSpec(service);
  const history = useAnswer(`/skep/v1/services/${id}/history`, version);
  const chosen = useSignal<number | undefined>(undefined);
  if (spec === undefined || history.value === undefined)
    return <Unready problem={problem ?? history.problem} close={close} />;
  const others = history.value.filter((one) => one.Version !== version);
  const to = chosen.value ?? versionBefore(history.value) ?? others[0]?.Version;
  if (to === undefined)
    return <Unready problem="No earlier version is kept: this is the first one." close={close} />;
  return (
    <ActionForm
      title={`Roll ${name} back`}
      explanation={`${explainReplacement(spec, tasks)} The number of replicas stays.`}
      submit={`Roll back to version ${to}`}
      run={(guard) => actOn(id, guard, "rollback", { To: to })}
      close={close}
    >
      <label>
        To
        <select
          value={to}
          ref={focus}
          onChange={({ currentTarget }) => {
            chosen.value = Number(currentTarget.value);
          }}
        >
          {others.map((one) => (
            <option key={one.Version} value={one.Version}>
              version {one.Version}: {shortImage(one.Image)}, of{" "}
              {formatMoment(Date.parse(one.CreatedAt))}
            </option>
          ))}
        </select>
      </label>
    </ActionForm>
  );
}

function Restart({ service, tasks, close }: ActionProps): JSX.Element {
  const { id, name } = service;
  const { spec, problem } = useSpec(service);
  if (spec === undefined) return <Unready problem={problem} close={close} />;
  return (
    <ActionForm
      title={`Restart ${name}`}
      explanation={explainReplacement(spec, tasks)}
      submit="Restart"
      run={(guard) => actOn(id, guard, "restart")}
      close={close}
    />
  );
}

export function Run({ service: { id, name }, close }: Omit<ActionProps, "tasks">): JSX.Element {
  return (
    <ActionForm
      title={`Run ${name} now`}
      explanation="Starts one run now. The schedule stays as it is."
      submit="Run now"
      run={(guard) => actOn(id, guard, "run")}
      close={close}
    />
  );
}

function PauseSchedule({ service: { id, name }, close }: ActionProps): JSX.Element {
  const { value, problem } = useAnswer(`/skep/v1/schedules/${id}`, undefined);
  if (value === undefined) return <Unready problem={problem} close={close} />;
  const next = value.NextRun === undefined ? 0 : Date.parse(value.NextRun) - Date.now();
  const soon = next > 0 ? ` The next one would be in ${formatDuration(next)}.` : "";
  return (
    <ActionForm
      title={`Schedule of ${name}`}
      explanation={
        value.Paused
          ? "The job follows its schedule again, from the next run on."
          : `Starts no runs until the schedule is resumed.${soon}`
      }
      submit={value.Paused ? "Resume" : "Pause"}
      run={(guard) => actOn(id, guard, value.Paused ? "resume-schedule" : "pause-schedule")}
      close={close}
    />
  );
}

function focus(field: HTMLElement | null): void {
  field?.focus();
}
