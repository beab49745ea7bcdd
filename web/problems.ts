/** The problems and the verdicts at the shown moment, as signals. The managers decide what a problem is. */

import { computed, type ReadonlySignal } from "@preact/signals";
import { noticesOf, type ShownNotice } from "../shared/domain/verdict/notices.ts";
import type { Problem, ProblemList } from "../shared/domain/verdict/problem.ts";
import { moment } from "./address-client.ts";
import {
  connection,
  hasLeader,
  nodes,
  past,
  pastProblemList,
  problemList,
  services,
  shownAt,
} from "./cluster.ts";
import type { ServiceRow } from "./service-state.ts";
import { rowOf } from "./standings.ts";
import { type ClusterVerdict, clusterVerdict } from "./verdict.ts";
import { seesPart } from "./visitor-client.ts";

/** The list that the managers had at the shown moment. */
const list: ReadonlySignal<ProblemList | undefined> = computed(() =>
  moment.value === undefined ? problemList.value : pastProblemList.value,
);

/** True if the page should show the present, but can show only the last known state. */
export const isStale: ReadonlySignal<boolean> = computed(
  () => moment.value === undefined && (connection.value.kind === "lost" || !hasLeader.value),
);

/** True if the page shows a moment whose problems were not recorded. */
export const isUnjudged: ReadonlySignal<boolean> = computed(
  () => moment.value !== undefined && list.value === undefined,
);

/** The critical problems come first. */
export const problems: ReadonlySignal<readonly Problem[]> = computed(
  () => list.value?.problems ?? [],
);

export const notices: ReadonlySignal<readonly ShownNotice[]> = computed(() =>
  list.value ? noticesOf({ ...list.value, atMs: shownAt.value }) : [],
);

/** It follows the tasks only once a second, because rows and numbers that flicker can't be read. */
export const serviceRows: ReadonlySignal<readonly ServiceRow[]> = computed(() => {
  shownAt.value;
  services.ids.value; // A new service shows at once.
  const all = problems.value;
  return services.peekAll().map((service) => rowOf(service, all));
});

function verdictWith(hasLeader: boolean): ClusterVerdict {
  const verdicts = serviceRows.value.map(({ verdict }) => verdict);
  const stacks = seesPart.value
    ? [...new Set(services.peekAll().flatMap(({ stack }) => stack ?? []))]
    : undefined;
  const facts = { problems: list.value?.problems, hasLeader, nodes: nodes.all.value, stacks };
  return clusterVerdict({ ...facts, services: verdicts, notices: notices.value });
}

export const verdict: ReadonlySignal<ClusterVerdict> = computed(() => {
  // A manager that has just started, or has just been elected, may not have found them all yet.
  const isSettling = list.value?.settling === true && problems.value.length === 0;
  if (moment.value !== undefined) {
    if (past.value.kind === "unrecorded") return { kind: "unknown", text: "Not recorded" };
    return isSettling ? { kind: "unknown", text: "Checking…" } : verdictWith(true);
  }
  const { kind } = connection.value;
  // The list may arrive a frame before the objects are shown.
  const isEmpty = nodes.ids.value.length === 0 && problems.value.length === 0;
  const isChecking = problemList.value === undefined || isSettling || isEmpty;
  if (kind === "open" && isChecking && hasLeader.value)
    return { kind: "unknown", text: "Checking…" };
  if (kind === "open") return verdictWith(hasLeader.value);
  return { kind: "unknown", text: kind === "lost" ? "No connection" : "Connecting…" };
});

/** The name that a user gave the cluster. Swarm's "default" counts as no name. */
export const clusterName: ReadonlySignal<string | undefined> = computed(() => {
  const name = problemList.value?.cluster;
  return name === "default" || name === "" ? undefined : name;
});

export function problemsOfNode(id: string): readonly Problem[] {
  return problems.value.filter(({ nodes }) => nodes.some((node) => node.id === id));
}
