/** Times `skep run` in turns with `docker compose run --rm`, from the folder of the same file. */
import { Folder } from "../../features/run/folder.ts";
import { startHosts } from "../../lib/hosts.ts";
import { flag, whole } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";
import { TRACING } from "../up/project.ts";

const METHOD = `
skep run and docker compose run --rm get the same file and commands, in turns. Skep's run is on a
worker, and Compose's on the client's own engine. The clock runs from the command's start to its
exit, and starts only when the last run's container is gone. A ratio is the median of the rounds'
ratios.
`;

const AIM = 1.5;
const WAIT_MS = 60_000;

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: {
    rounds: whole("how often each command runs", 7),
    mb: whole("the size of a stream", 200),
    trace: flag("runs each of Skep's commands once more, and prints its requests"),
  },
  async run({ rounds, mb, trace }, run) {
    const hosts = run.keep(await startHosts({ count: 2 }));
    hosts.image();
    await hosts.init();
    // Skep's run is on the other host, and Compose's on the client's own.
    const skep = new Folder(hosts.first, "shop", "skep", hosts.node(1).name);
    const compose = new Folder(hosts.first, "peer", "compose");
    await Promise.all([skep.ok("tool up"), compose.ok("tool up --detach")]);
    const commands = {
      "`true`": "$RUN app true",
      "`true`, with `--no-deps`": "$RUN --no-deps app true",
      "a service under a profile": "$RUN --entrypoint true tool",
      [`${mb} MB in`]: `head -c ${mb}000000 /dev/zero | $RUN app dd of=/dev/null bs=1M`,
      [`${mb} MB out`]: `$RUN app dd if=/dev/zero bs=1000000 count=${mb} | wc -c`,
    };
    const isQuiet = async (): Promise<boolean> => {
      const left = hosts.nodes.map((host) => host.engine("ps", "-aq", "-f", "name=-run-"));
      return (await Promise.all(left)).join("") === "";
    };
    const seconds = async (side: Folder, script: string): Promise<number> => {
      // Skep removes the last container after its command has returned.
      await eventually("the last run is gone", WAIT_MS, isQuiet);
      const began = performance.now();
      await side.ok(script);
      return (performance.now() - began) / 1_000;
    };
    for (const side of [skep, compose]) await seconds(side, "$RUN --entrypoint true tool");
    console.log(`\nMedians of ${rounds} rounds:\n`);
    console.log(
      "| | skep run | docker compose run | ratio | aim |\n| --- | --- | --- | --- | --- |",
    );
    for (const [title, script] of Object.entries(commands)) {
      const pairs: (readonly [ours: number, theirs: number])[] = [];
      for (let round = 0; round < rounds; round++) {
        pairs.push([await seconds(skep, script), await seconds(compose, script)]);
      }
      const times = [0, 1].map((at) => `${median(pairs.map((pair) => pair[at])).toFixed(2)} s`);
      const ratio = median(pairs.map(([ours, theirs]) => ours / theirs));
      const verdict = `${AIM}: ${ratio <= AIM ? "met" : "missed"}`;
      console.log(`| ${[title, ...times, ratio.toFixed(2), verdict].join(" | ")} |`);
      if (trace) console.error((await skep.sh(`export ${TRACING}; ${script}`)).stderr);
    }
  },
});
