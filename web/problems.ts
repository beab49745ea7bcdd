/** The problems and the verdicts at the shown moment, as signals. The managers decide what a problem is. */

import { computed, type ReadonlySignal } from "@preact/signals";
import { noticesOf, type ShownNotice } from "../shared/domain/verdict/notices.ts";
import { type Problem, SEVERITIES } from "../shared/domain/verdict/problem.ts";
import { moment } from "./address-client.ts";
import { connection, hasLeader, nodes, past, problemList, services, shownAt } from "./cluster.ts";
import type { ServiceRow } from "./service-state.ts";
import { rowOf } from "./standings.ts";
import { type ClusterVerdict, clusterVerdict, lastedAt } from "./verdict.ts";
import { fetchedFromMs, timeline, timelineProblems } from "./views/timeline/timeline-client.ts";
import { isRecorded } from "./views/timeline/window.ts";
import { seesPart } from "./visitor-client.ts";

const known: ReadonlySignal<readonly Problem[] | undefined> = computed(() => {
  const at = moment.value;
  if (at === undefined) return problemList.value?.problems;
  const record = timeline.value;
  if (record === undefined || !isRecorded(record, at) || past.value.kind === "failed")
    return undefined;
  if (at < fetchedFromMs.value) return undefined;
  return timelineProblems.value
    .filter((problem) => lastedAt(problem, at))
    .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
});

/** True if the page should show the present, but can show only the last known state. */
export const isStale: ReadonlySignal<boolean> = computed(
  () => moment.value === undefined && (connection.value.kind === "lost" || !hasLeader.value),
);

/** The critical problems come first. */
export const problems: ReadonlySignal<readonly Problem[]> = computed(() => known.value ?? []);

/** The history does not record them. */
export const notices: ReadonlySignal<readonly ShownNotice[]> = computed(() =>
  moment.value === undefined && problemList.value
    ? noticesOf({ ...problemList.value, atMs: shownAt.value })
    : [],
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
  const facts = { problems: known.value, hasLeader, nodes: nodes.all.value, stacks };
  return clusterVerdict({ ...facts, services: verdicts, notices: notices.value });
}

export const verdict: ReadonlySignal<ClusterVerdict> = computed(() => {
  if (moment.value !== undefined) {
    // A record from before an upgrade has no problems, so the past is never "all is well".
    const then = verdictWith(true);
    return then.kind === "ok" ? { ...then, text: "No problem recorded" } : then;
  }
  const { kind } = connection.value;
  // A manager that has just started, or has just been elected, may not have found them all yet.
  const isSettling = problemList.value?.settling === true && problems.value.length === 0;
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
