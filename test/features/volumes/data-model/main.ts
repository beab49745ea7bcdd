/** `npm run data-model` plays many random sequences of commands and faults: see README.md. */
import { parseArgs } from "node:util";
import { INVARIANTS, type Invariant } from "./ledger.ts";
import { formatFailure, parseSequence, play, playSeed, shrink } from "./play.ts";
import { ACTIONS, type Step } from "./steps.ts";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "1-1000" },
    only: { type: "string" },
    play: { type: "string", multiple: true },
    "no-shrink": { type: "boolean", default: false },
  },
});

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

const invariants = (values.only?.split(",") ?? INVARIANTS) as readonly Invariant[];
if (!invariants.every((one) => INVARIANTS.includes(one))) {
  refuse(`--only: "${values.only}": expected some of ${INVARIANTS.join(",")}`);
}
const [, first, last = first] =
  /^(\d+)(?:-(\d+))?$/.exec(values.seeds) ??
  refuse(`--seeds: "${values.seeds}": expected a number, or a range like 1-100`);

if (values.play !== undefined) {
  for (const text of values.play) {
    const failure = await play(parseSequence(text), { invariants });
    console.log(failure === undefined ? `The invariants hold: ${text}` : formatFailure(failure));
    if (failure !== undefined) process.exitCode = 1;
  }
  process.exit();
}

// An action that is always refused tests nothing.
const counts = new Map(Object.keys(ACTIONS).map((action) => [action, 0]));
const onActed = ({ action }: Step): void => void counts.set(action, (counts.get(action) ?? 0) + 1);
let failed = 0;
for (let seed = Number(first); seed <= Number(last); seed++) {
  const failure = await playSeed(seed, { invariants, onActed });
  if (seed % 100 === 0) console.log(`played up to seed ${seed}`);
  if (failure === undefined) continue;
  failed++;
  console.log(
    `seed ${seed}: ${formatFailure(values["no-shrink"] ? failure : await shrink(failure))}\n`,
  );
}
console.log(`steps that took effect: ${[...counts].map((pair) => pair.join(" ")).join(", ")}`);
console.log(`${Number(last) - Number(first) + 1} sequences, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
