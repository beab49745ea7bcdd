/** The model's short form. `npm run scenario -- teams-model` plays more seeds. */
import { expect, test } from "vitest";
import { draw, formatFailure, parseSteps, play } from "./play.ts";

/** The pattern shows that the seed still comes to that situation. */
test.each([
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

test.each([
  [
    "an admin's log shipper leaves a team its tasks",
    "root ship 0 8, joan exec 0 8",
    /ops_shipper \(.*store_data:\/logs:ro\)\n[\s\S]*^joan\$ skep attach store_db +# on host-.$/m,
  ],
  [
    "a lasting label plants no code in a sealed service",
    "root seal 5783 1.5, joan plant 377 3",
    /^joan\$ .*store_agent \(.*\/srv\/ops.*store_bin2:\/usr\/bin:.*skep.lasting=image.* # exit 1/m,
  ],
  [
    "a login's deploy does not bring back the spec from before an admin's update",
    "root seal 469 8, root seal 34 1.5, root site 3126 0.5, max edit 4564 3",
    /^max\$ skep up -p store_eu .*\/srv\/ops.*other.example:80\/api, node.hostname==host-a\)$/m,
  ],
  [
    "a login writes to the volume of a task that has just started",
    "root seal 5930 1.5, joan edit 1 0.5, joan exec 6 8",
    /^joan\$ skep exec store_web +# on host-.$/m,
  ],
  [
    "a login scales a service whose host it has lost",
    "max share 2222 1.5, root revoke 2714 8, max scale 4963 8",
    /^max\$ skep service scale -d store_eu_web=0$/m,
  ],
  [
    "nocopy is a change of a mount that only a colleague was granted",
    "root grant 6932 0.5, kim share 8170 0.5, joan mount 3085 8",
    /^joan\$ .*ops_data:\/shared:ro:nocopy.* # exit 1/m,
  ],
])("%s", async (_title, steps, situation) => {
  const played = await play(parseSteps(steps));
  expect(formatFailure(played)).toBeUndefined();
  expect(played.world.transcript.join("\n")).toMatch(situation);
});
