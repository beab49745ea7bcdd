/** Words a stack's replicas and versions, and the lines in which two values differ. */
import type { SettingChange } from "../../../shared/domain/api/settings-report.ts";
import type { StackVersionReport } from "../../../shared/domain/api/stack.ts";
import type { StackRow } from "../overview/summary.ts";
import { changeWords } from "../service/change-words.ts";

/** Counts the replicas of all services: "7 of 8". */
export function replicasText({ services }: StackRow): string {
  const sum = (which: "running" | "wanted"): number =>
    services.reduce((total, one) => total + one[which], 0);
  return `${sum("running")} of ${sum("wanted")}`;
}

/** Leaves out the stack's name, with which its services' names begin. */
export function withinStack(stack: string, name: string): string {
  return (name.startsWith(`${stack}_`) && name.slice(stack.length + 1)) || name;
}

const MOST_CHANGES = 3;

/** Sums a version up in one line: "web: image, environment; new service db". */
export function changesText(stack: string, { Changes }: StackVersionReport): string {
  const texts = Changes.slice(0, MOST_CHANGES).map((change) => {
    const [, service, fields] = /^(\S+): (.*)$/.exec(change) ?? [];
    if (service === undefined || fields === undefined)
      return change.replace(/\S+$/, (name) => withinStack(stack, name));
    return `${withinStack(stack, service)}: ${changeWords(fields).replace(/ \S+ → [^\s,]+/g, "")}`;
  });
  const more = Changes.length - texts.length;
  return [...texts, ...(more > 0 ? [`${more} more`] : [])].join("; ");
}

/** Leaves out the lines that both values have, unless only their order has changed. */
export function changedLines({
  From,
  To,
}: SettingChange): readonly [removed: readonly string[], added: readonly string[]] {
  const [before, after] = [From?.split("\n") ?? [], To?.split("\n") ?? []];
  const removed = before.filter((line) => !after.includes(line));
  const added = after.filter((line) => !before.includes(line));
  return removed.length + added.length === 0 ? [before, after] : [removed, added];
}
