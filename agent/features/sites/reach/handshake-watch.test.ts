import { expect, test } from "vitest";
import { HandshakeWatch } from "./handshake-watch.ts";

/** The attempts and answers of a round: all, some or none get in, a few are lost, or nobody comes. */
const ROUNDS = { A: [5, 5], S: [12, 1], N: [5, 0], F: [6, 5], 1: [1, 0], ".": [0, 0] };

test.each([
  ["an edge without visitors", ".".repeat(12), false, 2],
  ["steady visitors", "A".repeat(12), false, 2],
  ["a host that answers nobody", "AAANNNNN", true, 6],
  ["a rate limit", "AAASSSSS", true, 6],
  ["a host that is closed when the first visitor comes", ".NNNNNNNNN", true, 5],
  ["a few lost attempts", "AFFFFFFFF", false, 4],
  ["one client's retransmissions", "AN111", false, 5],
  ["a repair", "ANNNNA", false, 6],
  ["a short pause of the visitors", "ANNNN...", true, 8],
  ["visitors who stay away", "ANNNN....", false, 9],
])("judges %s", (_what, rounds, isFailing, expectedReadings) => {
  const watch = new HandshakeWatch();
  let [asked, answered, readings] = [0, 0, 0];
  for (const round of rounds) {
    asked += ROUNDS[round][0];
    answered += ROUNDS[round][1];
    if (!watch.isReadingDue(answered)) continue;
    watch.noteReading({ asked, answered });
    readings++;
  }
  expect([watch.isFailing, readings]).toEqual([isFailing, expectedReadings]);
});
