/** Plays the sequences that the command line names, and prints a line for each. */
import { inspect } from "node:util";
import { oneOf, words } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { type Sequence, type Sequences, Stage } from "./stage.ts";

export function sequenceProgram(sections: Readonly<Record<string, Sequences>>) {
  const all = Object.entries(sections).flatMap(([section, sequences]) =>
    Object.entries(sequences).map(([name, sequence]) => ({ section, name, sequence })),
  );
  const known = [...Object.keys(sections), ...all.map(({ name }) => name)];

  return declare({
    needs: "debian",
    options: { names: words("sequences or sections; all by default", "NAME", oneOf(known)) },
    async run({ names }, run) {
      const chosen = all
        .filter(
          ({ section, name }) => !names.length || names.includes(section) || names.includes(name),
        )
        // Those that share hosts come first, so that only one set of hosts runs at a time.
        .sort((a, b) => Number("hosts" in a.sequence) - Number("hosts" in b.sequence));
      let stage: Stage | undefined;
      const stopHosts = (): void => {
        stage?.hosts.stop();
        stage = undefined;
      };
      const play = async (sequence: Sequence): Promise<void> => {
        const isAlone = sequence.hosts !== undefined;
        if (isAlone) stopHosts();
        stage ??= await Stage.start(sequence.hosts);
        if (sequence.postgres) await stage.loadPostgres();
        await sequence.play(stage);
        if (isAlone || stage.isShifted) stopHosts();
        else await stage.removeServices();
      };
      run.atEnd(stopHosts);
      for (const { name, sequence } of chosen) {
        const since = performance.now();
        let result = "ok";
        try {
          await play(sequence);
        } catch (error) {
          result = "FAILED";
          run.fault(name);
          console.log(`${(await stage?.describe()) ?? ""}\n${inspect(error)}`);
          stopHosts();
        }
        const seconds = Math.round((performance.now() - since) / 1000);
        console.log(`${result} ${name}: ${sequence.title} (${seconds} s)`);
      }
    },
  });
}
