/** The form explains an action before it runs, and shows the API's error if the action fails. */
import { useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import type { Guard } from "../../../shared/domain/api/guard.ts";
import { ApiError } from "../../api-client.ts";
import { reasonOf } from "../answer-client.ts";

interface ActionFormProps {
  readonly title: string;
  readonly explanation: string;
  readonly submit: string;
  readonly disabled?: boolean;
  /**
   * May resolve with a list of warnings, which keep the form open until they are read.
   * It gets `accept` once the user has confirmed what the leader doubts.
   */
  readonly run: (guard: Guard) => Promise<unknown>;
  readonly close: () => void;
  /** Is shown while `run` is under way. */
  readonly progress?: ComponentChildren;
  /** The form's input fields. */
  readonly children?: ComponentChildren;
}

export function ActionForm(props: ActionFormProps): JSX.Element {
  const { title, explanation, submit, disabled = false, run, close, progress, children } = props;
  const problem = useSignal("");
  const warnings = useSignal<readonly string[]>([]);
  const doubts = useSignal<readonly string[]>([]);
  const isBusy = useSignal(false);
  const id = useId();
  const send = async (guard: Guard): Promise<void> => {
    isBusy.value = true;
    problem.value = "";
    doubts.value = [];
    try {
      const result = await run(guard);
      if (Array.isArray(result) && result.length > 0) warnings.value = result;
      else close();
    } catch (error) {
      if (error instanceof ApiError && error.doubts.length > 0) doubts.value = error.doubts;
      else problem.value = reasonOf(error);
    }
    isBusy.value = false;
  };
  if (warnings.value.length > 0)
    return (
      <Remarks title={`${title}: accepted with warnings`} texts={warnings.value} close={close} />
    );
  // The fields are hidden meanwhile, so the user confirms the values that the leader has judged.
  if (doubts.value.length > 0)
    return (
      <Remarks title={`${title}: nothing was changed`} texts={doubts.value} close={close}>
        <button type="button" class="danger" onClick={() => void send("accept")}>
          {submit} anyway
        </button>
      </Remarks>
    );
  return (
    <form
      class="action-form"
      aria-labelledby={id}
      onSubmit={(event) => {
        event.preventDefault();
        void send("refuse");
      }}
    >
      <h2 id={id}>{title}</h2>
      {children}
      <p class="muted">{explanation}</p>
      {isBusy.value && progress}
      {problem.value !== "" && (
        <p class="problem" role="alert">
          {problem.value}
        </p>
      )}
      <div class="row">
        <button type="submit" class="primary" disabled={disabled || isBusy.value}>
          {isBusy.value ? "Sending…" : submit}
        </button>
        <button type="button" onClick={close}>
          Cancel
        </button>
      </div>
    </form>
  );
}

interface RemarksProps extends Pick<ActionFormProps, "title" | "close" | "children"> {
  readonly texts: readonly string[];
}

function Remarks({ title, texts, close, children }: RemarksProps): JSX.Element {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => button.current?.focus(), []);
  return (
    <div class="action-form">
      <h2>{title}</h2>
      {texts.map((text) => (
        <p key={text} class="problem" role="alert">
          {text}
        </p>
      ))}
      <div class="row">
        <button type="button" class="primary" ref={button} onClick={close}>
          Close
        </button>
        {children}
      </div>
    </div>
  );
}

interface UnreadyProps extends Pick<ActionFormProps, "close"> {
  readonly problem: string | undefined;
}

/** Stands in for a form while what the form needs is on its way, or says why there is no form. */
export function Unready({ problem, close }: UnreadyProps): JSX.Element {
  return (
    <div class="action-form">
      <p role="status">{problem ?? "Loading…"}</p>
      <div class="row">
        <button type="button" onClick={close}>
          Close
        </button>
      </div>
    </div>
  );
}
