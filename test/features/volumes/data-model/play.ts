/** Plays a sequence, and shrinks it if it breaks an invariant. */

import { followAdvice, reasonToWait } from "./advice.ts";
import {
  drawEditSequence,
  drawProjectSequence,
  drawVolumeSequence,
  type Sequence,
} from "./draw.ts";
import { Editor } from "./edits/editor.ts";
import { EDITED } from "./edits/file.ts";
import { INVARIANTS, type Invariant, type Violation } from "./ledger.ts";
import { Operator, SETUPS } from "./operator.ts";
import { Developer, PROJECTS } from "./project/developer.ts";
import { actionsOf, CALM_SECONDS, PLACES, type Step, take } from "./steps.ts";

export interface Failure {
  readonly violation: Violation;
  readonly sequence: Sequence;
  /** The steps that were not refused. */
  readonly acted: readonly Step[];
  readonly transcript: readonly string[];
}

export interface PlayOptions {
  readonly invariants?: readonly Invariant[];
  /** Hears each step that was not refused. */
  readonly onActed?: (step: Step) => void;
  /** Gets the cluster after the last step, if no invariant is broken before. */
  readonly onEnd?: (operator: Operator) => void;
}

/** `starts` and `advice` go by a volume's name, which a project's edits change. */
function invariantsOf({ setup }: Sequence, wanted: readonly Invariant[]): readonly Invariant[] {
  const ofVolume = (invariant: Invariant): boolean => ["starts", "advice"].includes(invariant);
  return wanted.filter(
    (one) => ["writes", "done"].includes(one) || ofVolume(one) === setup in SETUPS,
  );
}

/**
 * Checks the invariants after every step. Advice can only be judged by following it, so wherever a
 * task waits, the steps so far are played again on another cluster, which then follows it.
 */
export async function play(
  sequence: Sequence,
  { invariants: wanted = INVARIANTS, onActed, onEnd }: PlayOptions = {},
): Promise<Failure | undefined> {
  const invariants = invariantsOf(sequence, wanted);
  if (invariants.length === 0) return undefined;
  const waits: (readonly Step[])[] = [];
  const noteStep = (acted: readonly Step[], isWaiting: boolean): void => {
    onActed?.(acted.at(-1) as Step);
    if (isWaiting) waits.push([...acted]);
  };
  let failure = await playOnce(sequence, invariants, noteStep, onEnd);
  for (const steps of invariants.includes("advice") ? waits : []) {
    failure ??= await playOnce({ ...sequence, steps }, invariants);
  }
  return failure;
}

function startOperator({ setup }: Sequence): Promise<Operator> {
  if (setup in EDITED) return Editor.start(setup);
  return setup in PROJECTS ? Developer.start(setup) : Operator.start(setup);
}

async function playOnce(
  sequence: Sequence,
  invariants: readonly Invariant[],
  onActed: (acted: readonly Step[], isWaiting: boolean) => void = () => {},
  onEnd?: PlayOptions["onEnd"],
): Promise<Failure | undefined> {
  const operator = await startOperator(sequence);
  const { cluster, transcript } = operator;
  const acted: Step[] = [];
  const failureAfter = (count: number): Failure | undefined => {
    const violation = cluster.ledger.violations.find((one) => invariants.includes(one.invariant));
    const steps = sequence.steps.slice(0, count);
    return violation && { violation, sequence: { ...sequence, steps }, acted, transcript };
  };
  const scene = { operator };
  try {
    for (const [at, step] of sequence.steps.entries()) {
      const hasActed = await take(scene, step);
      if (hasActed) acted.push(step);
      const failure = failureAfter(at + 1);
      if (failure !== undefined) return failure;
      if (hasActed) onActed(acted, Boolean(await reasonToWait(operator)));
    }
    await (sequence.setup in SETUPS ? followAdvice(operator) : operator.finish());
    onEnd?.(operator);
    return failureAfter(sequence.steps.length);
  } finally {
    operator.close();
  }
}

export async function playSeed(
  seed: number,
  options: PlayOptions = {},
): Promise<Failure | undefined> {
  let failure: Failure | undefined;
  for (const draw of [drawVolumeSequence, drawProjectSequence, drawEditSequence]) {
    const sequence = await draw(seed);
    failure ??= await play(sequence, options).catch((cause) => {
      throw new Error(`seed ${seed}: ${formatSequence(sequence)}`, { cause });
    });
  }
  return failure;
}

/**
 * Returns a failure of the same kind from which no step can go. A play takes a fraction of a second,
 * and fast-check's own shrinking would need many hundreds of them.
 */
export async function shrink(failure: Failure): Promise<Failure> {
  const { invariant, kind } = failure.violation;
  let best = failure;
  const attempt = async (steps: readonly Step[]): Promise<void> => {
    const found = await playOnce({ ...best.sequence, steps }, [invariant]);
    if (found?.violation.kind === kind) best = found;
  };
  await attempt(best.acted);
  for (let before: Failure | undefined; before !== best;) {
    before = best;
    for (let at = best.sequence.steps.length - 1; at >= 0; at--) {
      const { steps } = best.sequence;
      if (at < steps.length) await attempt(steps.toSpliced(at, 1));
    }
  }
  for (const [at, step] of best.sequence.steps.entries()) {
    const { steps } = best.sequence;
    if (step.seconds === CALM_SECONDS || at >= steps.length) continue;
    await attempt(steps.with(at, { ...step, seconds: CALM_SECONDS }));
  }
  return best;
}

/** Like `plain: move away 0 8, off home 0 2.5`. */
function formatSequence({ setup, steps }: Sequence): string {
  const words = steps.map((one) => [one.action, one.place, one.variant, one.seconds].join(" "));
  return `${setup}: ${words.join(", ")}`;
}

/** A step may lack its later words: `move away, off` moves, and switches the new home off. */
export function parseSequence(text: string): Sequence {
  const [setup = "", list = ""] = text.split(":");
  const expect = (word: string, known: readonly string[]): string => {
    if (known.includes(word)) return word;
    throw new Error(`"${word}": expected one of ${known.join(", ")}`);
  };
  const steps = list.split(",").map((one) => {
    const [action = "", place = "home", variant = 0, seconds = CALM_SECONDS] = one
      .trim()
      .split(" ");
    return {
      action: expect(action, Object.keys(actionsOf(setup))),
      place: expect(place, PLACES),
      variant: Number(variant),
      seconds: Number(seconds),
    };
  });
  return {
    setup: expect(setup, Object.keys({ ...SETUPS, ...PROJECTS, ...EDITED })),
    steps,
  } as Sequence;
}

export function formatFailure({ violation, sequence, transcript }: Failure): string {
  return [
    `${violation.kind}: ${violation.detail}`,
    ...transcript.map((line) => `  ${line}`),
    `npm run scenario -- data-model --play "${formatSequence(sequence)}"`,
  ].join("\n");
}
