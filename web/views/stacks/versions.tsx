/** Lists a stack's versions, and shows the difference between any two. The address names the two. */
import type { JSX } from "preact";
import { commitText, type StackVersionReport } from "../../../shared/domain/api/stack.ts";
import { address, setParams } from "../../address-client.ts";
import { session } from "../../api-client.ts";
import { shownAt } from "../../cluster.ts";
import { Card } from "../../parts/card.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Empty } from "../../parts/empty.tsx";
import { useAnswer } from "../answer-client.ts";
import { Ago, Unanswered } from "../lists.tsx";
import { capitalized } from "../service/change-words.ts";
import { Difference } from "./difference.tsx";
import { changesText } from "./stack-words.ts";

interface VersionsProps {
  readonly stack: string;
  /** The stack's path in the API. */
  readonly path: `/skep/v1/stacks/${string}`;
  /** The newest comes first. */
  readonly versions: readonly StackVersionReport[];
  /** Changes with every service's spec, which the newest version may follow under one number. */
  readonly specs: string;
}

const NO_DEPLOY =
  "`docker stack deploy` stores no versions, so Skep knows at most the deploy before its last one. " +
  "`skep up` and `skep stack deploy` store each.";

export function Versions({ stack, path, versions, specs }: VersionsProps): JSX.Element {
  const { params } = address.value;
  const numbers = versions.map(({ Version }) => Version);
  const named = (param: string) => numbers.find((one) => String(one) === params[param]);
  const to = named("to") ?? numbers[0] ?? 0;
  const from = named("from") ?? numbers.find((one) => one < to);
  const route = session.value?.role === "operator" ? "difference/whole" : "difference";
  const asked =
    from === undefined ? undefined : (`${path}/${route}?from=${from}&to=${to}` as const);
  const { value, problem } = useAnswer(asked, specs);
  const choice = (
    <>
      <Choice label="Compare" param="from" value={from} numbers={numbers} />
      <Choice label="with" param="to" value={to} numbers={numbers} />
    </>
  );
  return (
    <Card title="Versions" aside={numbers.length > 1 && choice} flush>
      <div class="stack-versions">
        <ol>
          {versions.map((one, at) => (
            <Version
              key={one.Version}
              stack={stack}
              version={one}
              isCurrent={at === 0}
              isChosen={one.Version === to}
            />
          ))}
        </ol>
        <section aria-label="Difference">
          {from === undefined ? (
            <Empty icon="deploy" title={`Version ${to} is the oldest that is kept`}>
              {versions.some(({ Origin }) => Origin === "deploy" || Origin === "rollback") ? (
                "A later version shows here what it has changed."
              ) : (
                <Sentences text={NO_DEPLOY} />
              )}
            </Empty>
          ) : value === undefined ? (
            <Unanswered what="The difference" problem={problem} />
          ) : value.length === 0 ? (
            <Empty icon="check" title={`Versions ${from} and ${to} run the same services`} />
          ) : (
            <Difference title={`From version ${from} to version ${to}`} services={value} />
          )}
        </section>
      </div>
    </Card>
  );
}

interface VersionProps {
  readonly stack: string;
  readonly version: StackVersionReport;
  readonly isCurrent: boolean;
  readonly isChosen: boolean;
}

function Version({ stack, version, isCurrent, isChosen }: VersionProps): JSX.Element {
  const { Version: number, Cause, Client, CreatedAt, Commit } = version;
  return (
    <li>
      <button
        type="button"
        aria-pressed={isChosen}
        onClick={() => setParams({ from: undefined, to: String(number) })}
      >
        <span class="row">
          <strong>Version {number}</strong>
          {isCurrent && <span class="tag">current</span>}
          <span class="grow" />
          <span class="muted small">
            <Ago at={CreatedAt} from={shownAt.value} />
          </span>
        </span>
        <span>
          {capitalized(Cause)}
          {Client !== "" && ` by ${Client}`}
        </span>
        {Commit !== undefined && (
          <span class="detail" title={Commit}>
            Commit {commitText(version)}
          </span>
        )}
        <span class="detail">{changesText(stack, version)}</span>
      </button>
    </li>
  );
}

interface ChoiceProps {
  readonly label: string;
  readonly param: "from" | "to";
  readonly value: number | undefined;
  readonly numbers: readonly number[];
}

function Choice({ label, param, value, numbers }: ChoiceProps): JSX.Element {
  return (
    <label class="row">
      {label}
      <select
        value={value ?? ""}
        onChange={({ currentTarget }) => setParams({ [param]: currentTarget.value })}
      >
        {value === undefined && <option value="">–</option>}
        {numbers.map((one) => (
          <option key={one} value={one}>
            version {one}
          </option>
        ))}
      </select>
    </label>
  );
}
