/** The model's short form. `npm run scenario -- teams-model` plays more seeds. */
import { expect, test } from "vitest";
import { draw, formatFailure, play } from "./play.ts";

/** The pattern shows that the seed still comes to that situation. */
test.each([
  [
    "a lasting label plants no code in a sealed service",
    244,
    /^joan\$ .*store_agent \(.*\/srv\/ops.*store_bin2:\/usr\/bin:.*skep.lasting=image.* # exit 1/m,
  ],
  [
    "an admin's log shipper leaves a team its tasks",
    90,
    /ops_shipper \(.*store_data:\/logs:ro\)\n[\s\S]*^joan\$ skep attach store_db +# on host-.$/m,
  ],
  [
    "an admin's stack gets no volume that a team has named first",
    17,
    /^root\$ skep up -p store_staging .*store_staging_data.* # exit 1/m,
  ],
])("%s (seed %i)", async (_title, seed, situation) => {
  const played = await play(draw(seed));
  expect(formatFailure(played)).toBeUndefined();
  expect(played.world.transcript.join("\n")).toMatch(situation);
});
