import { expect, test } from "vitest";
import { decideFirstStart, type FirstStartFacts } from "./first-start.ts";

const [live, silent] = ["live", "silent"].map((name) => ({ name, version: "0.3.0" }));
const STOPPED: FirstStartFacts = {
  met: undefined,
  unheard: [silent],
  hasListened: true,
  leader: "current",
};
const [BEGIN, WAIT] = [{ kind: "begin" }, { kind: "wait" }];
const refuse = (node: object) => ({ kind: "refuse", node });

test.each([
  ["a: refuses beside an old node that runs", { met: live, hasListened: false }, refuse(live)],
  ["a: also if the store shows it as upgraded", { met: live, unheard: [] }, refuse(live)],
  [
    "b: begins at once without old nodes",
    { unheard: [], hasListened: false, leader: "none" },
    BEGIN,
  ],
  ["c: refuses under a leader that was not stopped", { leader: "earlier" }, refuse(silent)],
  ["d: begins in a stopped cluster, although a node stays away", {}, BEGIN],
  ["e: waits until every node could have called", { hasListened: false }, WAIT],
  ["e: waits for the other managers, which may come back old", { leader: "none" }, WAIT],
  ["e: waits for a leader that may just have been upgraded", { leader: "unsure" }, WAIT],
])("%s", (_, facts, step) => {
  expect(decideFirstStart({ ...STOPPED, ...facts })).toEqual(step);
});
