import { expect, test } from "vitest";
import { FirewallWatch } from "./firewall-watch.ts";

/** Each letter is a round with open or closed rules. A capital one has requests. */
function play(watch: FirewallWatch, rounds: string): number {
  let [requests, readings] = [0, 0];
  for (const letter of rounds) {
    if ("OC".includes(letter)) requests++;
    if (!watch.isReadingDue(requests)) continue;
    readings++;
    watch.noteReading("cC".includes(letter));
  }
  return readings;
}

test.each([
  ["requests that go on", "OOOCCCC", false, 1],
  ["a pause of the visitors", "OOoooooo", false, 2],
  ["requests that cease as the port closes", "OOcc", true, 2],
  ["a port that opens again", "OOccoo", false, 3],
  ["a port that closes a second time", "OOccOcc", true, 4],
  ["a late request on an old connection", "OOccCcc", true, 4],
  ["rules that let requests in after all", `OOcc${"C".repeat(66)}cc`, false, 69],
  ["a single request long after the port has closed", `OOcc${"c".repeat(70)}Ccc`, true, 39],
  ["half a minute of requests, long after", `OOcc${"c".repeat(70)}CCCCCCcc`, false, 44],
  ["single requests, minutes apart", `OOcc${`${"c".repeat(70)}C`.repeat(7)}cc`, true, 255],
  ["rules that always looked closed", "CCcccc", false, 2],
  ["a port that closes without visitors", `o${"c".repeat(60)}`, true, 2],
])("judges %s", (_what, rounds, keepsOut, expectedReadings) => {
  const watch = new FirewallWatch(false);
  const readings = play(watch, rounds);
  expect([watch.keepsVisitorsOut, readings]).toEqual([keepsOut, expectedReadings]);
});

test.each([
  ["a port that had closed", "OOcc", "c", [true, false]],
  ["a port that the reboot has closed", "OO", "c", [true, false]],
  ["a port that the reboot has opened", "OOcc", "o", [false, false]],
  ["rules that always looked closed", "cc", "c", [false, true]],
  ["such rules once a request has come", "cc", "cCccc", [false, false]],
  ["rules that had let requests in after all", `OOcc${"C".repeat(66)}`, "c", [false, true]],
])("after a restart, judges %s", (_what, before, after, expected) => {
  const earlier = new FirewallWatch(false);
  play(earlier, before);
  const watch = new FirewallWatch(earlier.wasOpen);
  play(watch, after);
  expect([watch.keepsVisitorsOut, watch.mayKeepVisitorsOut]).toEqual(expected);
});
