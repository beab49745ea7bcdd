/** The scenario's faults and changes, and how a seed draws them. */
import { seededRng } from "../../../../shared/util/rng.ts";

/** A host by what it is when the step begins. `follower` is a worker if there is one manager. */
export type Target = "leader" | "follower" | "database" | "other";

export type Step =
  | { readonly kind: "cut"; readonly target: Target; readonly seconds: number }
  | { readonly kind: "reboot" | "drain"; readonly target: Target }
  | { readonly kind: "update"; readonly service: "db" | "client"; readonly order: string };

/** A gap up to this long must end no container. */
export const SHORT_GAP_SECONDS = 12;
const LONGEST_GAP_SECONDS = 30;
const TARGETS: readonly Target[] = ["leader", "follower", "database", "other"];

/** Deals shuffled rounds for ever, so that five minutes have every kind of step. */
export function* drawSteps(seed: number): Iterable<Step> {
  const rng = seededRng(seed);
  const target = (): Target => TARGETS[rng.below(TARGETS.length)] ?? "leader";
  const between = (least: number, most: number): number => least + rng.below(most - least + 1);
  const order = (): string => (rng.below(2) === 0 ? "stop-first" : "start-first");
  for (;;) {
    const round: Step[] = [
      ...TARGETS.map(
        (one): Step => ({ kind: "cut", target: one, seconds: between(1, SHORT_GAP_SECONDS) }),
      ),
      {
        kind: "cut",
        target: target(),
        seconds: between(SHORT_GAP_SECONDS + 1, LONGEST_GAP_SECONDS),
      },
      { kind: "reboot", target: "database" },
      { kind: "reboot", target: target() },
      { kind: "drain", target: target() },
      { kind: "update", service: "db", order: order() },
      { kind: "update", service: "client", order: order() },
    ];
    while (round.length > 0) yield* round.splice(rng.below(round.length), 1);
  }
}
