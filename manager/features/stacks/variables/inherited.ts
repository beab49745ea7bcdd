/** Tells which values a preview has from its parent, and which of those have changed there since. */

import type { Variable } from "../../../../shared/domain/objects.ts";
import { isPreview } from "../../../store/previews.ts";
import type { ReadTx } from "../../../store/types.ts";

/** The `setIndex` of a value that nobody has set on the preview itself. Each deploy renews those. */
export const INHERITED = 0;

/** Lists the variables that the next deploy of a preview renews. Another stack has none. */
export function outdatedInPreview(tx: ReadTx, stack: string): readonly string[] {
  const owned = tx.get("ownedStack", stack);
  if (!isPreview(owned)) return [];
  const { values = [], forPreviews = [] } = tx.get("stackVariables", owned.preview.parent) ?? {};
  const sources = new Map([...values, ...forPreviews].map((one) => [one.name, one]));
  const domain = tx.get("previewSettings", owned.preview.parent)?.domain ?? "";
  const isOutdated = ({ name, value, setIndex }: Variable): boolean => {
    const source = sources.get(name);
    if (setIndex !== INHERITED || name.startsWith("SKEP_PREVIEW")) return false;
    if (source === undefined) return true;
    // A value with the preview's hosts always differs from the parent's. Each deploy writes `owned`.
    return value.includes(domain)
      ? source.setIndex > owned.meta.versionIndex
      : source.value !== value;
  };
  return (tx.get("stackVariables", stack)?.values ?? []).filter(isOutdated).map(({ name }) => name);
}
