import { expect, test } from "vitest";
import { decideRestore } from "./decide.ts";
import { endOfWait } from "./wait.ts";

const MINUTE = 60_000;
const NOW = 100 * MINUTE;
/** The node went down five minutes ago, when its backup was as old as the label allows. */
const DUE = {
  withoutBackup: [],
  shrunk: [],
  currentMs: 80 * MINUTE,
  heardMs: 95 * MINUTE,
  maxAgeMs: 15 * MINUTE,
  isLost: true,
  isNeeded: true,
  reachedBy: [],
  dueMs: NOW,
};

const ROWS = [
  ["A", { isMoving: true }, "moving"],
  ["B", { neverFailsOver: true }, "never"],
  ["C", { isRebooting: true }, "rebooting"],
  ["D", { hasRejoined: true }, "rejoined"],
  ["E", { isCancelled: true }, "cancelled"],
  ["F", { unfit: "worker lacks the label" }, "unfit"],
  ["G", { predatesClusterRestore: true }, "cluster-restored"],
  ["H", { withoutBackup: ["data"] }, "no-backup"],
  ["I", { shrunk: ["data"] }, "shrunk"],
  ["J", { hasMixedRuns: true }, "mixed-runs"],
  ["K", { storedThere: "it has the address" }, "stored-there"],
  ["L", { currentMs: 80 * MINUTE - 1 }, "too-old"],
  ["M", { holdsQuorum: true }, "no-quorum"],
  ["N", { noTarget: "there is no other node" }, "no-target"],
  ["O", { isLost: false }, "ready"],
  ["P", { isNeeded: false }, "idle"],
  ["Q", { reachedBy: ["host-c"] }, "reached"],
  ["R", { dueMs: NOW + 1 }, "waiting"],
  ["S", {}, "restore"],
];

test.each(ROWS)("row %s: %j gives %s, also beside all later rows", (row, facts, verdict) => {
  expect(decideRestore({ ...DUE, ...facts }, NOW)).toBe(verdict);
  const later = ROWS.filter(([letter]) => letter > row).map(([, some]) => some);
  expect(decideRestore(Object.assign({}, DUE, ...later, facts), NOW)).toBe(verdict);
});

const WAIT = {
  waitMs: 5 * MINUTE,
  downMs: 90 * MINUTE,
  leadingSince: 0,
  answersDueMs: 0,
  failedMs: [],
};

test.each([
  ["counts from the loss", {}, 95],
  ["begins again when the machine was last reached", { reachedMs: 93 * MINUTE }, 98],
  ["goes on under a new leader", { leadingSince: 92 * MINUTE }, 95],
  ["lets the node find a leader that has just begun", { leadingSince: 95 * MINUTE }, 95 + 1 / 6],
  ["begins again after an outage of the managers", { leadingSince: 99 * MINUTE }, 104],
  [
    "ignores a time from a clock that was ahead",
    { downMs: 500 * MINUTE, leadingSince: 97 * MINUTE },
    102,
  ],
  ["lasts until the other nodes have answered", { answersDueMs: 96 * MINUTE }, 96],
  ["is longer after each failure", { failedMs: [96 * MINUTE, 97 * MINUTE] }, 98],
  ["is an hour at most after a failure", { failedMs: Array(9).fill(NOW) }, 160],
])("the wait %s", (_name, wait, minute) => {
  expect(endOfWait({ ...WAIT, ...wait }, NOW)).toBeCloseTo(minute * MINUTE);
});
