/** Times `skep up` in turns with `docker compose up -d --wait`, and `skep status` with `docker service ls`. */
import { startHosts } from "../../lib/hosts.ts";
import { flag, whole } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";
import { Project, type Timed, TRACING } from "./project.ts";

const METHOD = `
skep up and docker compose up -d --wait get the same four services on one host, in turns and without
a registry. A round changes nothing, a variable of the web server, or a source file of its image,
and checks that the site shows the change. That server has one replica and no health check. Compose
gets --build where the project has a build, since skep up follows its sources.

After a change, skep up watches the new task for 5 s. The ratio leaves those out, and "it serves" is
the time until Skep names the address that answers. docker service ls asks the same skepd as skep
status, with Debian's docker CLI and with conda-forge's, which starts faster.
`;

const WATCH_SECONDS = 5;
const UP_AIM = 1.3;
const STATUS_AIM = 2;
const WAIT_MS = 30_000;

interface Row {
  readonly title: string;
  readonly ours: string;
  readonly theirs: string;
  readonly aim: number;
  /** Changes the project before each command. The site must then show the text at that path. */
  readonly change?: { readonly path: "greeting" | "page"; readonly make: Change };
}

type Change = (project: Project, text: string) => void;
type Pair = readonly [ours: Timed, theirs: Timed];

let changes = 0;

async function play({ change }: Row, project: Project, command: string): Promise<Timed> {
  const text = `change-${++changes}`;
  change?.make(project, text);
  const timed = await project.time(command);
  if (change === undefined) return timed;
  const isShown = async (): Promise<boolean> => (await project.shows(change.path)) === text;
  await eventually("the site shows the change", WAIT_MS, isShown);
  return timed;
}

function lineOf({ title, aim, change }: Row, pairs: readonly Pair[]): string {
  const seconds = (side: number, what: keyof Timed): string => {
    const all = pairs.flatMap((pair) => pair[side][what] ?? []);
    return all.length === 0 ? "" : `${median(all).toFixed(2)} s`;
  };
  const watched = change === undefined ? 0 : WATCH_SECONDS;
  const ratio = median(pairs.map(([ours, theirs]) => (ours.seconds - watched) / theirs.seconds));
  const cells = [
    ...[title, seconds(0, "seconds"), seconds(0, "servesSeconds"), seconds(1, "seconds")],
    ...[ratio.toFixed(2), `${aim}: ${ratio <= aim ? "met" : "missed"}`],
    `${seconds(0, "cpuSeconds")}, ${seconds(1, "cpuSeconds")}`,
  ];
  return `| ${cells.join(" | ")} |`;
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: {
    rounds: whole("how often each command runs", 7),
    trace: flag("runs each of Skep's commands once more, and prints its requests"),
  },
  async run({ rounds, trace }, run) {
    const hosts = run.keep(await startHosts({ count: 1 }));
    hosts.image();
    await hosts.init();
    const [skep, compose] = [new Project(hosts.first, "skep"), new Project(hosts.first, "compose")];
    const up = {
      ours: `${skep.program} up`,
      theirs: `${compose.program} up -d --wait`,
      aim: UP_AIM,
    };
    const built = { ...up, theirs: `${up.theirs} --build` };
    const rows: readonly Row[] = [
      { ...up, title: "nothing has changed" },
      {
        ...up,
        title: "a variable has changed",
        change: { path: "greeting", make: (project, text) => project.greet(text) },
      },
      {
        ...built,
        title: "a source file has changed",
        change: { path: "page", make: (project, text) => project.edit(text) },
      },
      { ...built, title: "nothing has changed, with a build" },
      // The hosts have a second docker CLI, which starts faster than Debian's.
      ...["/usr/bin/docker", "docker"].map((docker) => ({
        title: `\`skep status\`, \`${docker} service ls\``,
        ours: `${skep.program} status`,
        theirs: `${docker} -H ${hosts.first.host} service ls`,
        aim: STATUS_AIM,
      })),
    ];
    await Promise.all([skep.time(up.ours), compose.time(up.theirs)]);
    console.log(
      `\nMedians of ${rounds} rounds. After a change, the ratio leaves out Skep's watch.\n`,
    );
    console.log("| | Skep | it serves | Docker | ratio | aim | the commands' CPU |");
    console.log("| --- | --- | --- | --- | --- | --- | --- |");
    for (const row of rows) {
      const pairs: Pair[] = [];
      for (let round = 0; round < rounds; round++) {
        pairs.push([await play(row, skep, row.ours), await play(row, compose, row.theirs)]);
      }
      console.log(lineOf(row, pairs));
      if (trace) console.error((await play(row, skep, `${TRACING} ${row.ours}`)).stderr);
    }
  },
});
