/** Draws three sequences from a seed: a volume's, a project's, and one of edits. */
import * as fc from "fast-check";
import { seededRng } from "../../../../shared/util/rng.ts";
import { EDITED, type EditSetup } from "./edits/file.ts";
import { EDIT_ACTIONS } from "./edits/steps.ts";
import { SETUPS, type Setup } from "./operator.ts";
import { PROJECTS, type ProjectSetup } from "./project/developer.ts";
import { CALM_SECONDS, PLACES, type Step } from "./steps.ts";

export interface Sequence {
  readonly setup: Setup | ProjectSetup | EditSetup;
  readonly steps: readonly Step[];
}

type Themes = readonly (readonly Step["action"][])[];

const LENGTH = { maxLength: 50 };
const EDIT_LENGTH = { minLength: 10, maxLength: 20 };
const PROJECT_LENGTH = { minLength: 15, maxLength: 30 };

/** Actions that make sense together. A seed takes a few of these, so that they meet often. */
const THEMES: Themes = [
  ["deploy", "update", "rollback", "scale", "stack-rm"],
  ["move", "cancel", "drain", "exclude"],
  ["backup", "backup", "restore", "restore"],
  ["forget", "discard", "discard-copy"],
  ["use", "use-copy", "rm", "scale"],
  ["prune", "docker-run", "docker-run", "docker-rm"],
  ["backup-cluster", "restore-cluster"],
  ["off", "off", "destroy", "on", "on"],
  ["rejoin", "node-rm"],
  ["crash", "kill-skepd", "election", "clients"],
  ["jump", "jump"],
  ["cut-off", "cut-off", "reconnect"],
];
const THEME_SHARE = 0.45;
const MIGRATION = ["migrate-move", "migrate-move", "migrate-back", "migrate-back"] as const;

const LOSSES = ["off", "cut-off", "on", "on", "reconnect", "election"] as const;

const PROJECT_THEMES: Themes = [
  ["rename-service", "rename-service"],
  ["rename-source", "source"],
  ["target", "image"],
  ["replicas", "scale", "scale", "shared"],
  ["checkout", "checkout", "down", "up"],
  ["down", "stop", "start", "run"],
  ["rollback", "rollback", "update"],
  ["yes", "yes", "renew", "label"],
  ["client", "client", "up"],
  ["move", "drain", "retire", "on"],
  ["off", "on", "on", "cut-off", "reconnect", "reconnect"],
  ["destroy", "node-rm", "rejoin", "on", "forget", "use"],
  ["crash", "kill-skepd", "election", "jump"],
];

export async function drawVolumeSequence(seed: number): Promise<Sequence> {
  const rng = seededRng(seed);
  const setups = ["plain", ...Object.keys(SETUPS)] as Setup[];
  const setup = setups[rng.below(setups.length)] as Setup;
  const themes = THEMES.filter(() => rng.fraction() < THEME_SHARE);
  const actions = [
    "move",
    "move",
    "advice",
    ...themes.flat(),
    ...(setup === "swarm" ? MIGRATION : []),
    ...(setup === "restore-on-loss" ? LOSSES : []),
  ];
  return { setup, steps: await drawSteps(seed, actions, LENGTH) };
}

export async function drawProjectSequence(seed: number): Promise<Sequence> {
  const rng = seededRng(seed);
  const setups = Object.keys(PROJECTS) as ProjectSetup[];
  const setup = setups[rng.below(setups.length)] as ProjectSetup;
  const themes = PROJECT_THEMES.filter(() => rng.fraction() < THEME_SHARE);
  const actions = ["up", "yes", "accept-data", ...themes.flat()];
  return { setup, steps: await drawSteps(seed, actions, PROJECT_LENGTH) };
}

export async function drawEditSequence(seed: number): Promise<Sequence> {
  const setups = Object.keys(EDITED) as EditSetup[];
  const setup = setups[seededRng(seed).below(setups.length)] as EditSetup;
  const frequent = ["write", "write", "answer", "roll-back"];
  const actions = [...Object.keys(EDIT_ACTIONS), ...frequent, "kill-skepd", "election", "jump"];
  const steps = await drawSteps(seed, actions, EDIT_LENGTH);
  // Each edit waits for its own outcome.
  return { setup, steps: steps.map((step) => ({ ...step, seconds: 1 })) };
}

async function drawSteps(
  seed: number,
  actions: readonly string[],
  length: fc.ArrayConstraints,
): Promise<readonly Step[]> {
  const step = fc.record({
    action: fc.constantFrom(...actions),
    place: fc.constantFrom("home", "away", ...PLACES),
    variant: fc.nat(11),
    seconds: fc.oneof(
      { arbitrary: fc.constant(CALM_SECONDS), weight: 3 },
      { arbitrary: fc.nat(10).map((halves) => halves / 2), weight: 2 },
    ),
  });
  const steps = fc.array(step, { ...length, size: "max" });
  const [drawn] = await fc.sample(steps, { seed, numRuns: 1, plugins: [fc.unbiased()] });
  return drawn;
}
