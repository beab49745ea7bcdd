/** Shows a service's whole spec in ordinary words. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import {
  SETTING_GROUPS,
  type Setting,
  type SettingGroup,
} from "../../../shared/domain/api/settings-report.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { moment } from "../../address-client.ts";
import { shortDigests } from "../../format.ts";
import { Card } from "../../parts/card.tsx";
import { useAnswer } from "../answer-client.ts";
import { Unanswered } from "../lists.tsx";
import { withoutPasswords } from "./passwords.ts";

/** The names in these groups are the user's own, like those of variables. */
export const NAMED_BY_USER: readonly SettingGroup[] = [
  "Environment",
  "Mounts",
  "Secrets",
  "Configs",
  "Labels",
  "Container labels",
];

export function Spec({ service }: { readonly service: LiveService }): JSX.Element {
  const path = `/skep/v1/services/${service.id}/settings` as const;
  const { value, problem } = useAnswer(path, service.version);
  const [showsAll, setShowsAll] = useState(false);
  const hides = value?.some((one) => withoutPasswords(one, one.Value) !== one.Value);
  const aside = (
    <>
      {moment.value !== undefined && <span>As it is now, not as it was then</span>}
      {hides && <PasswordSwitch isOn={showsAll} set={setShowsAll} />}
    </>
  );
  return (
    <Card title="Spec" aside={aside} flush>
      {value === undefined ? (
        <Unanswered what="The spec" problem={problem} />
      ) : (
        <div class="spec">
          {SETTING_GROUPS.map((group) => (
            <Group
              key={group}
              group={group}
              settings={value.filter(({ Group }) => Group === group)}
              showsAll={showsAll}
            />
          ))}
        </div>
      )}
    </Card>
  );
}

interface SwitchProps {
  readonly isOn: boolean;
  readonly set: (isOn: boolean) => void;
}

export function PasswordSwitch({ isOn, set }: SwitchProps): JSX.Element {
  return (
    <label class="row">
      <input type="checkbox" checked={isOn} onChange={() => set(!isOn)} />
      Show passwords
    </label>
  );
}

interface GroupProps {
  readonly group: SettingGroup;
  readonly settings: readonly Setting[];
  readonly showsAll: boolean;
}

function Group({ group, settings, showsAll }: GroupProps): JSX.Element | null {
  if (settings.length === 0) return null;
  return (
    <section>
      <h3>{group}</h3>
      <dl class={NAMED_BY_USER.includes(group) ? "named" : undefined}>
        {settings.map((one) => (
          <div key={one.Name}>
            <dt>{one.Name}</dt>
            <dd class={one.IsLiteral ? "mono" : undefined}>
              {shortDigests(showsAll ? one.Value : withoutPasswords(one, one.Value))}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
