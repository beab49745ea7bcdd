/** Makes one list of all that a cluster has to tell beside its problems. The CLI and the page show it. */

import { coverageText } from "../../features/cluster-backups/coverage.ts";
import type { Notice, ProblemList } from "./problem.ts";

export interface ShownNotice extends Pick<Notice, "text" | "title" | "command"> {
  /** Stands before the text, like "Backups". */
  readonly label: string;
}

const MAX_NAMED = 10;

/** The API has fields of their own for some notices, with their facts for programs. */
export function noticesOf(list: ProblemList): readonly ShownNotice[] {
  const own = [writersNotice(list), rebootNotice(list), failoverNotice(list), backupsNotice(list)];
  return [
    ...own.filter((notice) => notice !== undefined),
    ...(list.notices ?? []).map((notice) => ({ ...notice, label: "Notice" })),
    ...(list.previewProblems ?? []).map(({ title, cause }) => ({
      label: "Preview",
      text: `${title}. ${cause}`,
    })),
  ];
}

function writersNotice({ twinWriters }: ProblemList): ShownNotice | undefined {
  if (!twinWriters?.length) return undefined;
  const facts = twinWriters.map(
    ({ storage, services }) =>
      `${fewOf(services).join(", ")} write the ${storage} with the same program.`,
  );
  const advice =
    "Two writers destroy the data of most databases. After a rename, remove the old service " +
    "with `skep service rm`. If both may write, add the label skep.volume=shared.";
  const text = [...fewOf(facts), advice].join(" ");
  return { label: "Writers", title: "Several services write the same data", text };
}

function rebootNotice({ needReboot }: ProblemList): ShownNotice | undefined {
  if (!needReboot?.length) return undefined;
  const names = fewOf(needReboot.map(({ name }) => name)).join(", ");
  const text = `needed by ${names}; see \`skep node reboot --all --if-needed\``;
  return { label: "Reboot", text };
}

function failoverNotice({ indispensable }: ProblemList): ShownNotice | undefined {
  if (indispensable === undefined) return undefined;
  const { nodes, soleImages, shortages, text } = indispensable;
  const more =
    nodes.length > 0 || soleImages || shortages ? "; see `skep status --without NODE`" : "";
  return { label: "Failover", text: `${text}${more}` };
}

function backupsNotice({ backups, atMs }: ProblemList): ShownNotice | undefined {
  return backups && { label: "Backups", text: coverageText(backups, atMs) };
}

export function fewOf(texts: readonly string[]): readonly string[] {
  const more = texts.length - MAX_NAMED;
  if (more <= 0) return texts;
  return [...texts.slice(0, MAX_NAMED), `and ${more} more, which --json lists`];
}
