/** Lists the settings that differ between two specs. */
import type { Setting, SettingChange } from "../../../shared/domain/settings-report.ts";
import { byGroup, keyOf } from "./rows.ts";

export function compareSettings(
  before: readonly Setting[],
  after: readonly Setting[],
): readonly SettingChange[] {
  const old = new Map(before.map((setting) => [keyOf(setting), setting]));
  const kept = new Set(after.map(keyOf));
  const changed = after.flatMap(({ Value: To, ...setting }): SettingChange[] => {
    const was = old.get(keyOf(setting));
    if (was === undefined) return [{ ...setting, Action: "add", To }];
    const { Value: From, ...earlier } = was;
    // The earlier row may be private, although the later one is not.
    return From === To ? [] : [{ ...earlier, ...setting, Action: "change", From, To }];
  });
  const removed = before
    .filter((setting) => !kept.has(keyOf(setting)))
    .map(({ Value: From, ...setting }): SettingChange => ({ ...setting, Action: "remove", From }));
  return [...changed, ...removed].sort(byGroup);
}
