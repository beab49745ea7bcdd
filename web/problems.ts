/** The cluster's problems at the shown moment, as signals. The managers decide what a problem is. */
import { computed, type ReadonlySignal } from "@preact/signals";
import type { Problem } from "../shared/problems/problem.ts";
import { moment } from "./address-client.ts";
import { connection, hasLeader, problemList } from "./cluster.ts";
import { type Verdict, verdictOf } from "./verdict.ts";

const known: ReadonlySignal<readonly Problem[] | undefined> = computed(() =>
  moment.value === undefined ? problemList.value?.problems : undefined,
);

/** The critical problems come first. */
export const problems: ReadonlySignal<readonly Problem[]> = computed(() => known.value ?? []);

export const verdict: ReadonlySignal<Verdict> = computed(() => {
  if (moment.value !== undefined) return verdictOf(known.value, true);
  const { kind } = connection.value;
  if (kind === "open") return verdictOf(known.value, hasLeader.value);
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
