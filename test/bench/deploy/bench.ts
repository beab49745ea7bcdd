/** Times a deploy from a laptop over ssh, with Skep, its last release, Compose and Docker Swarm. */
import { table } from "../../../cli/base/output.ts";
import { startHosts } from "../../lib/hosts.ts";
import { flag, some, whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";
import { TRACING } from "../up/project.ts";
import type { Timed } from "./desk.ts";
import { type Site, TOOLS } from "./tools.ts";

const SERVES = "an edited line, until all replicas serve it (s)";
const UNCHANGED = "nothing has changed (s)";
const AIMS = [
  { figure: SERVES, peer: "swarm", aim: 0.2 },
  { figure: UNCHANGED, peer: "compose", aim: 1 },
];

/** By name. */
type Figures = Readonly<Record<string, number>>;

async function playRound({ desk, urls, ...commands }: Site, round: number): Promise<Figures> {
  const line = `edit-${round}`;
  desk.write("page", line);
  const [edited, visits] = await desk.visiting(urls, line, () => desk.run(commands.up));
  const both = (what: string, { seconds, roundTrips }: Timed): Figures => ({
    [`${what} (s)`]: seconds,
    [`${what} (round trips)`]: roundTrips,
  });
  return {
    [SERVES]: visits.seconds,
    "until its command ends (s)": edited.seconds,
    "requests that failed meanwhile": visits.failed,
    ...both("nothing has changed", await desk.run(commands.up)),
    ...both("status", await desk.run(commands.status)),
    ...both("logs", await desk.run(commands.logs)),
  };
}

function report(results: ReadonlyMap<string, readonly Figures[]>): string {
  const middle = (tool: string, figure: string): number =>
    median(results.get(tool).map((round) => round[figure]));
  const tools = [...results.keys()];
  const rows = Object.keys(results.get(tools[0])[0]).map((figure) => ({
    figure,
    ...Object.fromEntries(tools.map((tool) => [tool, +middle(tool, figure).toFixed(2)])),
  }));
  const ratios = AIMS.filter(({ peer }) => results.has("skep") && results.has(peer)).map(
    ({ figure, peer, aim }) => {
      const ratio = middle("skep", figure) / middle(peer, figure);
      return `${figure}: ${ratio.toFixed(2)} of ${peer}; the aim is ${aim}\n`;
    },
  );
  const columns = { figure: "", ...Object.fromEntries(tools.map((tool) => [tool, tool])) };
  return `\n${table(rows, columns)}\n${ratios.join("")}`;
}

export const program = declare({
  needs: "debian",
  options: {
    tools: some("what deploys, each on hosts of its own", Object.keys(TOOLS)),
    rounds: whole("how often each command runs", 3),
    delay: whole("the round trip of ssh, in ms", 50, 0),
    trace: flag("deploys one more edit with `skep`, and prints its requests"),
  },
  async run({ tools, rounds, delay, trace }, run) {
    const results = new Map<string, readonly Figures[]>();
    for (const name of tools) {
      const hosts = run.keep(await startHosts(await TOOLS[name].hosts()));
      hosts.image();
      const site = await TOOLS[name].prepare(hosts, delay);
      site.desk.write("page", "first");
      await site.desk.visiting(site.urls, "first", () => site.desk.run(site.up));
      const figures: Figures[] = [];
      for (let round = 1; round <= rounds; round++) {
        figures.push(await playRound(site, round));
        run.note(`${name}: ${JSON.stringify(figures.at(-1))}`);
      }
      if (trace && name === "skep") {
        site.desk.write("page", "traced");
        console.error((await site.desk.run(`${TRACING} ${site.up}`)).stderr);
      }
      results.set(name, figures);
      hosts.stop();
    }
    console.log(report(results));
  },
});
