import { startHosts } from "../../../lib/hosts.ts";
import {
  flag,
  listOf,
  oneOf,
  optional,
  randomSeed,
  some,
  wholeFrom,
} from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { drawKinds, ROLES } from "./draws.ts";
import { GROUPS, KINDS, runDraws } from "./run.ts";
import { THREE_HOSTS } from "./world.ts";

const DRAWS = 40;
const HOLD_MS = 90_000;
const LOAD_MS = 45_000;
const CHOICES = [...Object.keys(GROUPS), ...Object.keys(KINDS)];

export const program = declare({
  needs: "debian",
  options: {
    seed: randomSeed("draws the kinds and their victims"),
    draws: optional(`${DRAWS} by default; with --only, one of each kind`, "N", wholeFrom(1)),
    only: optional(`groups or kinds: ${CHOICES.join(", ")}`, "KIND,…", listOf(oneOf(CHOICES))),
    victims: some("the hosts that may be hit", ROLES),
    hold: flag("holds each fault and load for 90 s, also if the status names it earlier"),
    keepGoing: flag("continues after a violation"),
  },
  async run({ seed, draws, only, victims, hold, keepGoing }, { note, fault, keep }) {
    note(`seed ${seed}`);
    const chosen = only?.flatMap((name) => (name in GROUPS ? Object.keys(GROUPS[name]) : name));
    const count = draws ?? chosen?.length ?? DRAWS;
    await runDraws(keep(await startHosts(THREE_HOSTS)), {
      draws: drawKinds(seed, count, chosen ?? Object.keys(KINDS), victims),
      faultMs: hold ? HOLD_MS : 0,
      loadMs: hold ? HOLD_MS : LOAD_MS,
      keepGoing,
      note,
      onViolation: fault,
    });
  },
});
