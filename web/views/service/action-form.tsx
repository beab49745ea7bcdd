/** The form explains an action before it runs, and shows the API's error if the action fails. */
import { useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import { blocks, consentTo } from "../../../shared/domain/api/findings.ts";
import type { StackVersionReport } from "../../../shared/domain/api/stack.ts";
import type { ErrorReason, Finding } from "../../../shared/util/error-reason.ts";
import { ApiError } from "../../api-client.ts";
import { Badge } from "../../parts/badge.tsx";
import { Sentences } from "../../parts/command.tsx";
import { reasonOf } from "../answer-client.ts";
import { Ago } from "../lists.tsx";
import { changeWords } from "./change-words.ts";
import type { Conflict } from "./seen-client.ts";
import type { ConsentQuery } from "./service-client.ts";

interface ActionFormProps {
  readonly title: string;
  readonly explanation: string;
  readonly submit: string;
  readonly disabled?: boolean;
  /** May resolve with a list of warnings, which keep the form open until they are read. */
  readonly run: (consent: ConsentQuery) => Promise<unknown>;
  /** Is called if the leader refuses `run` because somebody else was first. */
  readonly findConflict?: () => Promise<Conflict>;
  readonly close: () => void;
  /** Is shown while `run` is under way. */
  readonly progress?: ComponentChildren;
  /** The form's input fields. */
  readonly children?: ComponentChildren;
}

export type FormFrame = Pick<ActionFormProps, "findConflict" | "close">;

/** What the leader wants confirmed. */
interface Question {
  readonly texts: readonly string[];
  readonly findings: readonly Finding[];
  readonly yes: ConsentQuery;
  /** True if the leader asks although the request had a yes. */
  readonly isAgain: boolean;
}

const OVERTAKEN = "Another change was made while this dialog was open.";

export function ActionForm(props: ActionFormProps): JSX.Element {
  const { title, explanation, submit, disabled = false, run, close, progress, children } = props;
  const problem = useSignal("");
  const warnings = useSignal<readonly string[]>([]);
  const refusals = useSignal<readonly Finding[]>([]);
  const question = useSignal<Question | undefined>(undefined);
  const conflict = useSignal<Conflict | undefined>(undefined);
  const isBusy = useSignal(false);
  const id = useId();
  const explain = async (error: unknown, isAgain: boolean): Promise<void> => {
    const reason = error instanceof ApiError ? error.reason : undefined;
    if (reason?.kind === "guarded") question.value = { ...questionOf(reason), isAgain };
    else if (reason?.findings?.some(({ Verdict }) => Verdict === "refuses"))
      refusals.value = reason.findings;
    else if (reason?.kind === "out-of-sequence" && props.findConflict !== undefined)
      conflict.value = await props.findConflict();
    else throw error;
  };
  const send = async (confirmed?: Question): Promise<void> => {
    isBusy.value = true;
    problem.value = "";
    refusals.value = [];
    question.value = undefined;
    try {
      const result = await run(confirmed?.yes ?? "guard=refuse");
      const isNews = (text: string) => !confirmed?.findings.some(({ Harm }) => text.includes(Harm));
      warnings.value = Array.isArray(result) ? result.filter(isNews) : [];
      if (warnings.value.length === 0) close();
    } catch (error) {
      await explain(error, confirmed !== undefined).catch((unexplained: unknown) => {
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
  if (question.value !== undefined)
    return (
      <Remarks
        title={`${title}: nothing was changed`}
        texts={question.value.texts}
        more={<Findings {...question.value} />}
        close={close}
      >
        <button type="button" class="danger" onClick={() => void send(question.value)}>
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
        void send();
      }}
    >
      <h2 id={id}>{title}</h2>
      {children}
      <p class="muted">{explanation}</p>
      {isBusy.value && progress}
      <Findings findings={refusals.value} isAgain={false} />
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

function questionOf({ findings, doubts }: ErrorReason & { kind: "guarded" }) {
  // For 0.7.0: its doubts have no ids, so a yes can only accept all.
  if (!findings?.length) return { texts: doubts, findings: [], yes: "guard=accept" } as const;
  return { texts: [], findings, yes: `guard=refuse&accept=${consentTo(findings).accept}` } as const;
}

/** Lists first what blocks the change. After a yes, that is what has appeared since the question. */
function Findings({ findings, isAgain }: Omit<Question, "texts" | "yes">): JSX.Element[] {
  return [...findings.filter(blocks), ...findings.filter((one) => !blocks(one))].map((one) => (
    <p key={one.ID} class="note" data-tone={blocks(one) ? "critical" : "warning"} role="alert">
      {isAgain && blocks(one) && <Badge tone="critical">New since you confirmed:</Badge>}{" "}
      <Sentences text={[one.Harm, one.WayAhead].filter(Boolean).join(". ")} />
    </p>
  ));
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
  readonly retry?: () => void;
}

/** Stands in for a form while what the form needs is on its way, or says why there is no form. */
export function Unready({ problem, retry, close }: UnreadyProps): JSX.Element {
  return (
    <div class="action-form">
      <p role="status">
        <Sentences text={problem ?? "Loading…"} />
      </p>
      <div class="row">
        <button type="button" onClick={close}>
          Close
        </button>
        {problem !== undefined && retry && (
          <button type="button" onClick={retry}>
            Try again
          </button>
        )}
      </div>
    </div>
  );
}

/** Is the `ref` of a form's first field. Typing then replaces a number, and adds to a text. */
export function focus(field: HTMLElement | null): void {
  field?.focus();
  if (field instanceof HTMLInputElement && field.type === "number") field.select();
}
