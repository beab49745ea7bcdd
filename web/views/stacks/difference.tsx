/** Shows what differs between two versions of a stack, service by service. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type {
  ServiceDifference,
  SettingChange,
} from "../../../shared/domain/api/settings-report.ts";
import { shortDigests } from "../../format.ts";
import { withoutPasswords } from "../service/passwords.ts";
import { NAMED_BY_USER, PasswordSwitch } from "../service/spec.tsx";
import { changedLines } from "./stack-words.ts";

interface DifferenceProps {
  readonly title: string;
  readonly services: readonly ServiceDifference[];
}

const ACTIONS = { add: "added", change: "changed", remove: "removed" } as const;

export function Difference({ title, services }: DifferenceProps): JSX.Element {
  const [showsAll, setShowsAll] = useState(false);
  const hides = services.some(({ Changes }) =>
    Changes.some((one) =>
      [one.From ?? "", one.To ?? ""].some((text) => withoutPasswords(one, text) !== text),
    ),
  );
  return (
    <div class="difference stack">
      <div class="row">
        <h3 class="grow">{title}</h3>
        {hides && <PasswordSwitch isOn={showsAll} set={setShowsAll} />}
      </div>
      {services.map(({ Service, Action, Changes }) => (
        <div key={Service} class="changed-service">
          <h4>
            {Service} {Action !== "change" && <span class="tag">{ACTIONS[Action]}</span>}
          </h4>
          <dl>
            {Changes.map((change) => (
              <Change key={`${change.Group} ${change.Name}`} change={change} showsAll={showsAll} />
            ))}
          </dl>
        </div>
      ))}
    </div>
  );
}

function Change({
  change,
  showsAll,
}: {
  readonly change: SettingChange;
  readonly showsAll: boolean;
}) {
  const { Group, Name, Action } = change;
  const [removed, added] = changedLines(change);
  const shown = (line: string): string =>
    shortDigests(showsAll ? line : withoutPasswords(change, line)) || "(empty)";
  return (
    <div>
      <dt>
        {Group !== "Container" && Group !== Name && <span class="muted">{Group} </span>}
        {NAMED_BY_USER.includes(Group) ? <code>{Name}</code> : Name}
      </dt>
      <dd>
        {removed.map((line, at) => (
          <del key={at}>{shown(line)}</del>
        ))}
        {added.map((line, at) => (
          <ins key={at}>{shown(line)}</ins>
        ))}
        {removed.length + added.length === 0 && (
          <span class="muted">{ACTIONS[Action]}; only those who may deploy see the value</span>
        )}
      </dd>
    </div>
  );
}
