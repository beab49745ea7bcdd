/** The form that rolls a stack back. It first has the leader say what the rollback would change. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type {
  StackRemark,
  StackRollback,
  StackVersionReport,
} from "../../../shared/domain/api/stack.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { api } from "../../api-client.ts";
import { formatCount, formatMoment } from "../../format.ts";
import { Sentences } from "../../parts/command.tsx";
import { useAnswer } from "../answer-client.ts";
import { ActionForm, NewVersions } from "../service/action-form.tsx";
import type { Conflict } from "../service/seen-client.ts";
import type { ConsentQuery } from "../service/service-client.ts";
import { Difference } from "./difference.tsx";

interface RollBackProps {
  readonly stack: string;
  /** The stack's path in the API. */
  readonly path: `/skep/v1/stacks/${string}`;
  /** The newest comes first. */
  readonly versions: readonly StackVersionReport[];
  readonly close: () => void;
}

const VERBS = { update: "updates", create: "creates", remove: "removes" } as const;
const LIST = new Intl.ListFormat("en-GB");

export function RollBack({ stack, path, versions: first, close }: RollBackProps): JSX.Element {
  // The form does not follow the cluster: it sends the rollback that it has shown.
  const [versions, setVersions] = useState(first);
  // Without a choice, the leader makes one: it skips a version whose update has failed.
  const [chosen, setChosen] = useState<number>();
  // With `accept`, the check lists what asks as warnings. The form asks about them when it is sent.
  const asked =
    `${path}/rollback?guard=accept${chosen === undefined ? "" : (`&to=${chosen}` as const)}` as const;
  const { value, problem, isCurrent } = useAnswer(asked, versions);
  const check = isCurrent ? value : undefined;
  const to = chosen ?? check?.To;
  const { Refusals = [], Warnings = [], Difference: difference = [] } = check ?? {};
  const plan = check && Refusals.length === 0 ? planOf(check) : "";
  const run = async (consent: ConsentQuery): Promise<readonly string[]> => {
    const body = { To: to, Basis: check?.Basis };
    const done = await api("POST", `${path}/rollback?${consent}`, { body });
    return done.Warnings.map(remarkText).filter((text) => !Warnings.map(remarkText).includes(text));
  };
  const findConflict = async (): Promise<Conflict> => {
    const now = await api("GET", `${path}/history`);
    // Other commands change the newest version under its number, so the times decide.
    const seenMs = Date.parse(versions[0]?.CreatedAt ?? "");
    const news = now.filter((one, at) =>
      at === 0 ? !isSame(one, versions[0]) : Date.parse(one.CreatedAt) > seenMs,
    );
    const accept = (): void => {
      setChosen(to);
      setVersions(now);
    };
    return { changes: <NewVersions versions={news} />, accept };
  };
  return (
    <ActionForm
      title={`Roll ${stack} back`}
      explanation={
        plan &&
        `${plan} Volumes keep their data. The rollback becomes a new version, so you can undo it.`
      }
      submit={to === undefined ? "Roll back" : `Roll back to version ${to}`}
      disabled={plan === ""}
      run={run}
      findConflict={findConflict}
      close={close}
    >
      <label>
        To
        <select
          value={to ?? ""}
          onChange={({ currentTarget }) => setChosen(Number(currentTarget.value))}
        >
          {versions.slice(1).map(({ Version, CreatedAt, Client }) => (
            <option key={Version} value={Version}>
              version {Version}, of {formatMoment(Date.parse(CreatedAt))}
              {Client && ` by ${Client}`}
            </option>
          ))}
        </select>
      </label>
      {check === undefined && (
        <p role="status">
          <Sentences text={problem ?? "Asking the managers what would change…"} />
        </p>
      )}
      {check && Refusals.length === 0 && plan === "" && (
        <p>The stack already runs what that version has.</p>
      )}
      {plan !== "" && difference.length > 0 && (
        <Difference title="What will change" services={difference} />
      )}
      {Refusals.length > 0 && <strong>The managers would refuse this rollback:</strong>}
      {[...Refusals, ...Warnings].map((remark) => (
        <p
          key={remarkText(remark)}
          class="note"
          data-tone={Refusals.includes(remark) ? "critical" : "warning"}
        >
          <Sentences text={remarkText(remark)} />
        </p>
      ))}
    </ActionForm>
  );
}

function remarkText({ Name, Message }: StackRemark): string {
  return `${Name}: ${Message}`;
}

/** Says "This updates 2 services and removes 1 service." Empty if nothing would change. */
function planOf({ Changes }: StackRollback): string {
  const parts = Object.entries(VERBS).flatMap(([action, verb]) => {
    const kinds = Changes.filter(({ Action }) => Action === action).map(({ Kind }) => Kind);
    const counts = [...new Set(kinds)].map((kind) =>
      formatCount(kinds.filter((one) => one === kind).length, kind),
    );
    return counts.length === 0 ? [] : `${verb} ${LIST.format(counts)}`;
  });
  return parts.length === 0 ? "" : `This ${LIST.format(parts)}.`;
}
