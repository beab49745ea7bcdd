/** The form explains an action before it runs, and shows the API's error if the action fails. */
import { useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import type { Guard } from "../../../shared/domain/api/guard.ts";
import type { StackVersionReport } from "../../../shared/domain/api/stack.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { ApiError } from "../../api-client.ts";
import { Sentences } from "../../parts/command.tsx";
import { reasonOf } from "../answer-client.ts";
import { Ago } from "../lists.tsx";
import { changeWords } from "./change-words.ts";
import type { Conflict } from "./seen-client.ts";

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
  /** Is called if the leader refuses `run` because somebody else was first. */
  readonly findConflict?: () => Promise<Conflict>;
  readonly close: () => void;
  /** Is shown while `run` is under way. */
  readonly progress?: ComponentChildren;
  /** The form's input fields. */
  readonly children?: ComponentChildren;
}

export type FormFrame = Pick<ActionFormProps, "findConflict" | "close">;

const OVERTAKEN = "Another change was made while this dialog was open.";

export function ActionForm(props: ActionFormProps): JSX.Element {
  const { title, explanation, submit, disabled = false, run, close, progress, children } = props;
  const problem = useSignal("");
  const warnings = useSignal<readonly string[]>([]);
  const doubts = useSignal<readonly string[]>([]);
  const conflict = useSignal<Conflict | undefined>(undefined);
  const isBusy = useSignal(false);
  const id = useId();
  const explain = async (error: unknown): Promise<void> => {
    if (error instanceof ApiError && error.reason?.kind === "guarded")
      doubts.value = error.reason.doubts;
    else if (isBecause(error, "out-of-sequence") && props.findConflict !== undefined)
      conflict.value = await props.findConflict();
    else throw error;
  };
  const send = async (guard: Guard): Promise<void> => {
    isBusy.value = true;
    problem.value = "";
    doubts.value = [];
    try {
      const result = await run(guard);
      if (Array.isArray(result) && result.length > 0) warnings.value = result;
      else close();
    } catch (error) {
      await explain(error).catch((unexplained: unknown) => {
        problem.value = reasonOf(unexplained);
      });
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
  if (conflict.value !== undefined) {
    const { changes, accept } = conflict.value;
    const review = (): void => {
      accept();
      conflict.value = undefined;
    };
    return (
      <Remarks
        title={`${title}: nothing was changed`}
        texts={[OVERTAKEN]}
        more={changes}
        close={close}
      >
        <button type="button" onClick={review}>
          Review with these changes
        </button>
      </Remarks>
    );
  }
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
          <Sentences text={problem.value} />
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
  readonly more?: ComponentChildren;
}

function Remarks({ title, texts, more, close, children }: RemarksProps): JSX.Element {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => button.current?.focus(), []);
  return (
    <div class="action-form">
      <h2>{title}</h2>
      {texts.map((text) => (
        <p key={text} class="problem" role="alert">
          <Sentences text={text} />
        </p>
      ))}
      {more}
      <div class="row">
        <button type="button" class="primary" ref={button} onClick={close}>
          Close
        </button>
        {children}
      </div>
    </div>
  );
}

/** Lists the versions of a service or a stack that a conflict has brought. */
export function NewVersions(props: {
  readonly versions: readonly Omit<StackVersionReport, "Origin">[];
}): JSX.Element {
  return (
    <>
      {props.versions.map(({ Version, CreatedAt, Cause, Client, Changes }) => (
        <p key={Version}>
          <strong>Version {Version}</strong>, <Ago at={CreatedAt} />: {Cause}
          {Client && ` by ${Client}`}
          {Changes.length > 0 && ` (${changeWords(Changes.join(", "))})`}
        </p>
      ))}
    </>
  );
}

interface UnreadyProps extends Pick<ActionFormProps, "close"> {
  readonly problem: string | undefined;
}

/** Stands in for a form while what the form needs is on its way, or says why there is no form. */
export function Unready({ problem, close }: UnreadyProps): JSX.Element {
  return (
    <div class="action-form">
      <p role="status">
        <Sentences text={problem ?? "Loading…"} />
      </p>
      <div class="row">
        <button type="button" onClick={close}>
          Close
        </button>
      </div>
    </div>
  );
}

/** Is the `ref` of a form's first field. Typing then replaces a number, and adds to a text. */
export function focus(field: HTMLElement | null): void {
  field?.focus();
  if (field instanceof HTMLInputElement && field.type === "number") field.select();
}
