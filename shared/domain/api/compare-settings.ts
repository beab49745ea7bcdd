/** Lists the settings that differ between two specs. */
import { type Change, changesBetween } from "../../util/changes.ts";
import { SETTING_GROUPS, type Setting, type SettingChange } from "./settings-report.ts";

export function compareSettings(
  before: readonly Setting[],
  after: readonly Setting[],
): readonly SettingChange[] {
  const named = (settings: readonly Setting[]) =>
    settings.map((one) => [`${one.Group} ${one.Name}`, one] as const);
  const isSame = ({ from, to }: Change<Setting>): boolean => from?.Value === to?.Value;
  return changesBetween(named(before), named(after), isSame, "after").map(worded).sort(byGroup);
}

function worded({ from, to }: Change<Setting>): SettingChange {
  // The earlier row may be private, although the later one is not.
  const { Value: _, ...setting } = { ...from, ...to } as Setting;
  const Action = from === undefined ? "add" : to === undefined ? "remove" : "change";
  return { ...setting, Action, ...(from && { From: from.Value }), ...(to && { To: to.Value }) };
}

export function byGroup(a: Pick<Setting, "Group">, b: Pick<Setting, "Group">): number {
  return SETTING_GROUPS.indexOf(a.Group) - SETTING_GROUPS.indexOf(b.Group);
}
