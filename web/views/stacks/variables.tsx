/** Lists the variables that the cluster keeps for a stack, and lets an operator change them. */
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import type {
  VariableReport,
  VariablesChange,
  VariablesReport,
} from "../../../shared/domain/api/stack-variables.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { api } from "../../api-client.ts";
import { canAct } from "../../live-client.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { Empty } from "../../parts/empty.tsx";
import { Table } from "../../parts/table.tsx";
import { useAnswer } from "../answer-client.ts";
import { None, Unanswered } from "../lists.tsx";
import { ActionButton } from "../service/action-button.tsx";
import { ActionForm } from "../service/action-form.tsx";
import { useSeen } from "../service/seen-client.ts";
import type { ConsentQuery } from "../service/service-client.ts";
import { withinStack } from "./stack-words.ts";

interface VariablesProps {
  readonly stack: string;
  /** The stack's path in the API. */
  readonly path: `/skep/v1/stacks/${string}`;
  /** Changes with the stack's services. */
  readonly specs: string;
}

/** What a dialog needs to change the variables that the table shows. */
interface Target extends Pick<VariablesProps, "path"> {
  readonly shown: VariablesReport;
  readonly onChange: () => void;
}

const REFRESH_MS = 15_000;
const MASK = "••••••••";
const EFFECT =
  "The services that have it in their environment are updated now. If the Compose file also has it " +
  "elsewhere, such as in a command, no service changes until the next deploy.";

export function Variables({ stack, path, specs }: VariablesProps): JSX.Element {
  const [changes, setChanges] = useState(0);
  const [showsValues, setShowsValues] = useState(false);
  const mayChange = canAct.value;
  const answer = useAnswer(
    mayChange ? `${path}/variables/values` : `${path}/variables`,
    `${specs} ${changes}`,
    REFRESH_MS,
  );
  // A failed refresh must not close a dialog with what the user has typed.
  const last = useRef(answer.value);
  last.current = answer.value ?? last.current;
  const [value, problem] = [last.current, answer.problem];
  if (value === undefined || value.Revision === 0) {
    return (
      <Card title="Variables" flush>
        {value === undefined ? (
          <Unanswered what="The variables" problem={problem} />
        ) : (
          <Empty
            title="The cluster keeps no variables for this stack"
            command={sh`skep env import .env -p ${stack}`}
          >
            Import them once, and nobody needs that file to deploy:
          </Empty>
        )}
      </Card>
    );
  }
  const target = { path, shown: value, onChange: () => setChanges((count) => count + 1) };
  const controls = mayChange && (
    <>
      <label>
        <input
          type="checkbox"
          checked={showsValues}
          onChange={() => setShowsValues(!showsValues)}
        />{" "}
        Show values
      </label>
      <ActionButton label="Add" subject="variable">
        {(close) => <SetForm target={target} close={close} />}
      </ActionButton>
    </>
  );
  return (
    <Card title="Variables" aside={controls} flush>
      {problem !== undefined && <Unanswered what="The latest variables" problem={problem} />}
      <Table
        caption="Variables"
        class="listing"
        columns={mayChange ? ["Name", "Value", ["Used by", "wide-only"], "Actions"] : ["Name"]}
      >
        {value.Variables.map((variable) => (
          <tr key={variable.Name}>
            <th scope="row">{variable.Name}</th>
            {mayChange && (
              <Cells stack={stack} variable={variable} showsValue={showsValues} target={target} />
            )}
          </tr>
        ))}
      </Table>
    </Card>
  );
}

interface CellsProps {
  readonly stack: string;
  readonly variable: VariableReport;
  readonly showsValue: boolean;
  readonly target: Target;
}

function Cells({ stack, variable, showsValue, target }: CellsProps): JSX.Element {
  const { Name, Value, UsedBy = [], Waits } = variable;
  return (
    <>
      <td>
        <code class="variable-value">{showsValue ? Value : MASK}</code>{" "}
        {Waits && (
          <Badge tone="warning" plain>
            waits for a deploy
          </Badge>
        )}
      </td>
      <td class="wide-only">
        {UsedBy.map((name) => withinStack(stack, name)).join(", ") || <None />}
      </td>
      <td>
        <div class="row">
          <ActionButton label="Change" subject={Name}>
            {(close) => (
              <SetForm
                name={Name}
                given={showsValue ? Value : undefined}
                target={target}
                close={close}
              />
            )}
          </ActionButton>
          <ActionButton label="Remove" subject={Name}>
            {(close) => <RemoveForm name={Name} target={target} close={close} />}
          </ActionButton>
        </div>
      </td>
    </>
  );
}

/** A dialog's write names the revision that its user has seen, so it undoes no later change. */
function useChange({ path, shown, onChange }: Target) {
  const { value: seen = shown, findConflict } = useSeen(
    async (isFirst) => (isFirst ? shown : api("GET", `${path}/variables/values`)),
    (before, now) => <p>Changed: {changedNames(before, now).join(", ") || <None />}</p>,
  );
  const send = async (change: VariablesChange, consent: ConsentQuery) => {
    const body = { ...change, Revision: seen.Revision };
    const { Waits, Warnings } = await api("POST", `${path}/variables?${consent}`, { body }).finally(
      onChange,
    );
    const waits = Waits && `The change waits for the next deploy, because ${Waits}.`;
    return [
      ...(waits ? [waits] : []),
      ...Warnings.map(({ Name, Message }) => `${Name}: ${Message}`),
    ];
  };
  return { seen, send, findConflict };
}

function changedNames(before: VariablesReport, now: VariablesReport): readonly string[] {
  const lackedBy =
    ({ Variables }: VariablesReport) =>
    (variable: VariableReport) =>
      !Variables.some(({ Name, Value }) => Name === variable.Name && Value === variable.Value);
  const changed = [
    ...now.Variables.filter(lackedBy(before)),
    ...before.Variables.filter(lackedBy(now)),
  ];
  return [...new Set(changed.map(({ Name }) => Name))];
}

interface FormProps {
  readonly target: Target;
  readonly close: () => void;
}

function RemoveForm({ name, target, close }: FormProps & { readonly name: string }): JSX.Element {
  const { send, findConflict } = useChange(target);
  return (
    <ActionForm
      title={`Remove ${name}`}
      explanation={EFFECT}
      submit="Remove"
      run={(consent) => send({ Remove: [name] }, consent)}
      findConflict={findConflict}
      close={close}
    />
  );
}

interface SetFormProps extends FormProps {
  /** Absent for a new variable. */
  readonly name?: string;
  /** Its value, if the page shows values. */
  readonly given?: string | undefined;
}

function SetForm({ name, given = "", target, close }: SetFormProps): JSX.Element {
  const { seen, send, findConflict } = useChange(target);
  const [Name, setName] = useState(name ?? "");
  // Undefined until the user types, so that a slip of the finger empties no password.
  const [typed, setTyped] = useState<string>();
  const exists = name === undefined && seen.Variables.some((one) => one.Name === Name);
  return (
    <ActionForm
      title={name === undefined ? "Add a variable" : `Change ${name}`}
      explanation={exists ? `${Name} exists already. Change it in its row.` : EFFECT}
      submit="Save"
      disabled={exists || (name === undefined ? Name === "" : typed === undefined)}
      run={(consent) => send({ Set: [{ Name, Value: typed ?? "" }] }, consent)}
      findConflict={findConflict}
      close={close}
    >
      {name === undefined && (
        <label>
          Name
          <input
            value={Name}
            spellcheck={false}
            onInput={({ currentTarget }) => setName(currentTarget.value.trim())}
          />
        </label>
      )}
      <label>
        Value
        <textarea
          class="mono"
          rows={3}
          spellcheck={false}
          autocomplete="off"
          value={typed ?? given}
          onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        />
      </label>
    </ActionForm>
  );
}
