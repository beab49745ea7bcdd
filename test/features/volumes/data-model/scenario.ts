import { setImmediate } from "node:timers/promises";
import { flag, refuse, repeated, some, value } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { EDIT_ACTIONS } from "./edits/steps.ts";
import { INVARIANTS } from "./ledger.ts";
import { formatFailure, parseSequence, play, playSeed, shrink } from "./play.ts";
import { PROJECT_ACTIONS } from "./project/steps.ts";
import { ACTIONS, type Step } from "./steps.ts";

function range(text: string, name: string): readonly [first: number, last: number] {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (Number(first) <= Number(last)) return [Number(first), Number(last)];
  return refuse(name, text, "a number, or a range like 1-100");
}

export const program = declare({
  options: {
    seeds: value("one seed, or a range", "1-1000", range),
    only: some("the invariants that are checked", INVARIANTS),
    play: repeated("plays this sequence instead of seeds", "STEPS", String),
    noShrink: flag("prints a failed sequence whole"),
  },
  async run({ seeds: [first, last], only: invariants, play: texts, noShrink }, run) {
    for (const text of texts) {
      const failure = await play(parseSequence(text), { invariants });
      console.log(failure === undefined ? `The invariants hold: ${text}` : formatFailure(failure));
      if (failure !== undefined) run.fault(text);
    }
    if (texts.length > 0) return;

    // An action that is always refused tests nothing.
    const counts = new Map(
      Object.keys({ ...ACTIONS, ...PROJECT_ACTIONS, ...EDIT_ACTIONS }).map((action) => [action, 0]),
    );
    const onActed = ({ action }: Step): void =>
      void counts.set(action, (counts.get(action) ?? 0) + 1);
    const edits = { harmless: 0, harmful: 0 };
    const onEnd = ({ results = [] }): void => {
      for (const result of results) edits[result]++;
    };
    let failed = 0;
    for (let seed = first; seed <= last; seed++) {
      // Lets a signal in.
      await setImmediate();
      const failure = await playSeed(seed, { invariants, onActed, onEnd });
      if (seed % 100 === 0) console.log(`played up to seed ${seed}`);
      if (failure === undefined) continue;
      failed++;
      console.log(`seed ${seed}: ${formatFailure(noShrink ? failure : await shrink(failure))}\n`);
    }
    console.log(`steps that took effect: ${[...counts].map((pair) => pair.join(" ")).join(", ")}`);
    console.log(`edits: ${edits.harmless} harmless, ${edits.harmful} that left or split data`);
    if (failed > 0) run.fault(`${failed} of ${last - first + 1} sequences failed`);
  },
});
