/**
 * Gives the `skep.*` labels that a request sets their clean spelling. The store then holds only
 * what every release reads alike, and a value that an earlier release stored keeps its meaning.
 */

import { showLabel } from "../../shared/domain/labels/label-problems.ts";
import { type Label, OFF } from "../../shared/domain/labels/service-labels.ts";
import { bareLabelName } from "../../shared/domain/labels/unknown-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { refuse, show } from "../../shared/util/document.ts";
import { bareText, parseSwitch, type Unclear } from "../../shared/util/typed-text.ts";

type Labels = Readonly<Record<string, string>>;

/** Nobody types a longer value, and the limit bounds the leader's work. */
const MAX_CHARACTERS = 10_000;

export const fieldOf = (label: string): string => `Labels[${show(label)}]`;

export function respellLabels(
  spec: ServiceSpec,
  known: readonly Label[],
  stored: ServiceSpec = {},
): ServiceSpec {
  if (spec.Labels === undefined) return spec;
  const before = stored.Labels ?? {};
  const typed = withCleanNames(spec.Labels, known, before);
  const labels = { ...typed };
  const changed = known.filter(({ name }) => name in typed && typed[name] !== before[name]);
  for (const label of changed) labels[label.name] = respell(label, typed[label.name] ?? "");
  for (const { name, implies } of changed) {
    for (const [other, text] of Object.entries(implies?.(bareText(typed[name] ?? "")) ?? {})) {
      const label = known.find((one) => one.name === other);
      const value = label === undefined ? text : respell(label, text);
      labels[other] ??= value;
      if (labels[other].toLowerCase() === value.toLowerCase()) continue;
      const problem = `it sets ${other} to ${show(value)}, but that label is ${show(labels[other])}`;
      refuse(fieldOf(name), `${show(typed[name])}: ${problem}: expected only one of them`);
    }
  }
  for (const { name, takesOff } of changed) {
    if (takesOff && labels[name] === OFF) delete labels[name];
  }
  return { ...spec, Labels: labels };
}

/** Renames `Skep.cron` and the like. Such a name stays, without effect, if it is stored already. */
function withCleanNames(given: Labels, known: readonly Label[], before: Labels): Labels {
  const labels = { ...given };
  const setBy = new Map<string, string>();
  for (const [key, value] of Object.entries(given)) {
    const name = bareLabelName(key);
    if (value === before[key] || !known.some((label) => label.name === name)) continue;
    const rival = setBy.get(name);
    if (rival !== undefined && given[rival] !== value) {
      refuse(fieldOf(key), `${show(rival)} is the same label: expected only one of them`);
    }
    setBy.set(name, key);
    if (key === name) continue;
    delete labels[key];
    // Quotes around the whole of `NAME=VALUE` leave one half on each side.
    const pair = bareText(`${key}=${value}`);
    labels[name] = /^\s*[^\w\s]/.test(key) ? pair.slice(pair.indexOf("=") + 1) : value;
  }
  return labels;
}

/** Returns an invalid value as it was typed, so that its refusal quotes the user's own text. */
export function cleanValue(label: Label, typed: string): string | Unclear {
  if (typed.length > MAX_CHARACTERS) return typed;
  const bare = bareText(typed);
  if (label.isProtection && bare.toLowerCase() === OFF) return OFF;
  if (label.takesOff && parseSwitch(bare) === false) return OFF;
  const clean = label.respell?.(bare) ?? bare;
  if (typeof clean !== "string") return clean;
  const isReadAsTyped = clean === typed.trim() && label.parse(typed) !== undefined;
  return isReadAsTyped || label.parse(clean) === undefined ? typed : clean;
}

function respell(label: Label, typed: string): string {
  const clean = cleanValue(label, typed);
  if (typeof clean === "string") return clean;
  const message = `${showLabel(label.name, typed)}: expected ${label.expected}; ${clean.problem}`;
  refuse(fieldOf(label.name), message);
}
