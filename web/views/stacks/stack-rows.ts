/** Groups services into stacks, and says how each stack is doing. */
import { compareNames } from "../../../shared/compare-names.ts";
import type { Problem } from "../../../shared/problems/problem.ts";
import { type Tone, worstTone } from "../../service-state.ts";
import { byTrouble, type StatedService } from "../service/stated-services.ts";

export interface StackRow {
  readonly name: string;
  readonly services: readonly StatedService[];
  readonly state: { readonly word: string; readonly tone: Tone };
  /** The replicas of all services, like "7 of 8". */
  readonly count: string;
  readonly problems: readonly Problem[];
}

/** The stacks in trouble come first. */
export function stackRows(services: readonly StatedService[]): readonly StackRow[] {
  const stacks = new Map<string, StatedService[]>();
  for (const one of services) {
    const { stack } = one.service;
    if (stack) stacks.set(stack, [...(stacks.get(stack) ?? []), one]);
  }
  return [...stacks]
    .map(([name, own]) => rowOf(name, own))
    .sort((a, b) => byTrouble(a.state.tone, b.state.tone) || compareNames(a.name, b.name));
}

function rowOf(name: string, services: readonly StatedService[]): StackRow {
  const states = services.map(({ state }) => state);
  const tone = worstTone(states.map((state) => state.tone));
  const worst = states.find((state) => state.tone === tone)?.word ?? "";
  const sum = (which: "running" | "wanted"): number =>
    states.reduce((total, state) => total + state[which], 0);
  return {
    name,
    services,
    state: { word: tone === "good" ? "Healthy" : worst, tone },
    count: `${sum("running")} of ${sum("wanted")}`,
    problems: [...new Set(states.flatMap(({ problems }) => problems))],
  };
}

/** Leaves out the stack's name, with which its services' names begin. */
export function withinStack(stack: string, name: string): string {
  return (name.startsWith(`${stack}_`) && name.slice(stack.length + 1)) || name;
}
