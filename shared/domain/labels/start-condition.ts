/** Parses the label `skep.after`: `db:healthy,migrate:completed`. */
import { bareText, respellList, type Unclear } from "../../util/typed-text.ts";

export const CONDITIONS = ["started", "healthy", "completed"] as const;
export type StartCondition = (typeof CONDITIONS)[number];

export interface Dependency {
  readonly service: string;
  readonly condition: StartCondition;
}

export type Dependencies = readonly Dependency[];

/** Undefined for invalid text. */
export function parseAfter(text: string): readonly Dependency[] | undefined {
  const dependencies = text.split(",").flatMap((part): Dependency[] => {
    const [service = "", word, ...more] = part.trim().split(":");
    const condition = CONDITIONS.find((one) => one === word);
    const isValid = service !== "" && condition !== undefined && more.length === 0;
    return isValid ? [{ service, condition }] : [];
  });
  return dependencies.length === text.split(",").length ? dependencies : undefined;
}

/** Rewrites `db: Healthy; migrate:service_completed_successfully` and the like. */
export function respellAfter(text: string): string | Unclear {
  const items = respellList(text)
    .split(",")
    .map((item) => item.split(/[:=]/).map(bareText));
  const [alone] = items.find((parts) => parts.length === 1) ?? [];
  if (alone !== undefined && /^[\w.-]{1,100}$/.test(alone)) {
    return { problem: `${alone} has no condition: write ${alone}:started or ${alone}:healthy` };
  }
  const clean = items
    .map(([service, ...words]) => [service, ...words.map(conditionOf)].join(":"))
    .join(",");
  // `parseAfter` would keep a space or a quote as a part of the service's name.
  if (!/^[\w.,:-]+$/.test(clean)) return { problem: "this is no list of services" };
  return clean ===
    text
      .split(",")
      .map((item) => item.trim())
      .join(",")
    ? text
    : clean;
}

/** Compose's `depends_on` has longer names for the conditions. */
function conditionOf(word: string): string {
  const short = word.toLowerCase().replace(/^service[_-]|[_-]successfully$/g, "");
  return short === "complete" ? "completed" : short;
}

/** The update's message of an awaited job that a rollback has given no tasks. Its state is `completed`. */
export const NOT_RUN_AGAIN =
  "rolled back to a spec that has completed before; it does not run again";
