/** Lists the settings that differ between two specs. */
import type { Setting, SettingChange } from "../../../shared/domain/api/settings-report.ts";
import { type Change, changesBetween } from "../../../shared/util/changes.ts";
import { byGroup, keyOf } from "./rows.ts";

export function compareSettings(
  before: readonly Setting[],
  after: readonly Setting[],
): readonly SettingChange[] {
  const named = (settings: readonly Setting[]) => settings.map((one) => [keyOf(one), one] as const);
  const isSame = ({ from, to }: Change<Setting>): boolean => from?.Value === to?.Value;
  return changesBetween(named(before), named(after), isSame, "after").map(worded).sort(byGroup);
}

function worded({ from, to }: Change<Setting>): SettingChange {
  // The earlier row may be private, although the later one is not.
  const { Value: _, ...setting } = { ...from, ...to } as Setting;
  const Action = from === undefined ? "add" : to === undefined ? "remove" : "change";
  return { ...setting, Action, ...(from && { From: from.Value }), ...(to && { To: to.Value }) };
}
