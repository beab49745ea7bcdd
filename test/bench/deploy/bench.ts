/** Times a deploy from a laptop over ssh, with Skep, its last release, Compose and Docker Swarm. */
import { table } from "../../../cli/base/output.ts";
import { startHosts } from "../../lib/hosts.ts";
import { flag, some, whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";
import { TRACING } from "../up/project.ts";
import type { Timed } from "./desk.ts";
import { type Site, TOOLS } from "./tools.ts";

const METHOD = `
Each round edits a line of a site, and deploys it from a laptop. ssh passes through a relay that
delays it, and each tool has a shared connection that is open already. The site has three replicas,
a health check every 30 s, a server that ends on SIGTERM, and a base image that the engines have.
All other settings are each tool's defaults. A visitor asks each address ten times a second, until
it gets only the edited line. The figures are medians of the rounds.

- skep, and the last release: skep up, on three hosts with a published port.
- start-first: the same with that order of updates, which is the default of a site with routes.
- compose: docker compose up --detach --build --wait, on one host with a port for each replica.
- swarm: docker compose build, a push to a registry, and docker stack deploy --detach=false. Each of
  three hosts publishes its replica's port, because Swarm's routing mesh needs IPVS.
`;

const SERVES = "an edited line, until all replicas serve it (s)";
const UNCHANGED = "nothing has changed (s)";
const ENDS = "until its command ends (s)";
const AIMS = [
  { figure: SERVES, peer: "swarm", aim: 0.2 },
  { figure: SERVES, peer: "compose", aim: 0.8 },
  { figure: ENDS, peer: "compose", aim: 0.33 },
  { figure: UNCHANGED, peer: "compose", aim: 0.3 },
];
const THIS_BUILD = ["skep", "start-first"];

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
    [ENDS]: edited.seconds,
    "requests that failed meanwhile": visits.failed,
    ...both("nothing has changed", await desk.run(commands.up)),
    ...both("status", await desk.run(commands.status)),
    ...both("logs", await desk.run(commands.logs)),
  };
}

async function traceDeploys({ desk, up }: Site): Promise<void> {
  desk.write("page", "traced");
  const beganMs = Date.now();
  console.error((await desk.run(`${TRACING} ${up}`)).stderr);
  const tasks = "$(docker service ps --quiet shop_web)";
  const { stdout } = await desk.run(`docker inspect --type task ${tasks}`);
  for (const { Slot, CreatedAt, UpdatedAt, Status } of JSON.parse(stdout)) {
    const [created, updated] = [CreatedAt, UpdatedAt].map((time) => Date.parse(time) - beganMs);
    if (updated > 0)
      console.error(`slot ${Slot}: created at ${created} ms, ${Status.State} at ${updated} ms`);
  }
  console.error((await desk.run(`${TRACING} ${up}`)).stderr);
}

function report(results: ReadonlyMap<string, readonly Figures[]>): string {
  const middle = (tool: string, figure: string): number =>
    median(results.get(tool).map((round) => round[figure]));
  const tools = [...results.keys()];
  const rows = Object.keys(results.get(tools[0])[0]).map((figure) => ({
    figure,
    ...Object.fromEntries(tools.map((tool) => [tool, +middle(tool, figure).toFixed(2)])),
  }));
  const ratios = THIS_BUILD.filter((tool) => results.has(tool)).flatMap((tool) =>
    AIMS.filter(({ peer }) => results.has(peer)).map(({ figure, peer, aim }) => {
      const ratio = middle(tool, figure) / middle(peer, figure);
      return `${tool}, ${figure}: ${ratio.toFixed(2)} of ${peer}; the aim is ${aim}\n`;
    }),
  );
  const columns = { figure: "", ...Object.fromEntries(tools.map((tool) => [tool, tool])) };
  return `\n${table(rows, columns)}\n${ratios.join("")}`;
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: {
    tools: some("what deploys, each on hosts of its own", Object.keys(TOOLS)),
    rounds: whole("how often each command runs", 3),
    delay: whole("the round trip of ssh, in ms", 50, 0),
    trace: flag("prints the requests and tasks of one more edit, and of an unchanged deploy"),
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
      if (trace && THIS_BUILD.includes(name)) await traceDeploys(site);
      results.set(name, figures);
      hosts.stop();
    }
    console.log(report(results));
  },
});
