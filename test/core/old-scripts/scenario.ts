/**
 * Plays the files of scripts/ on a host with the last release and on one with today's build, with
 * and without a terminal, and compares how each command ends.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formSwarm, runCommand, SKEP } from "../../lib/cluster.ts";
import { Terminal } from "../../lib/hosts/terminal.ts";
import { type Host, Hosts } from "../../lib/hosts.ts";
import { some } from "../../lib/options.ts";
import { buildRelease, LAST_RELEASE, releaseProgram } from "../../lib/release.ts";
import { declare, type Run } from "../../programs/program.ts";
import { CORRECTIONS, type Correction } from "./corrections.ts";
import {
  MODES,
  type Mode,
  type Outcome,
  parseOutcomes,
  parseScript,
  QUESTION,
  withExitCodes,
} from "./script.ts";

const FOLDER = new URL("scripts/", import.meta.url);
const SCRIPTS = readdirSync(FOLDER).map((file) => file.replace(".sh", ""));
/** It drains the node, and asks for the status of the whole cluster. */
const ALONE = "cluster";
const SCRIPT_TIMEOUT_MS = 600_000;

interface Side {
  readonly name: string;
  readonly host: Host;
  /** The path of its CLI. */
  readonly skep: string;
}

/** By the script's name. */
type Played = ReadonlyMap<string, readonly Outcome[]>;

const stepsOf = (script: string) =>
  parseScript(readFileSync(new URL(`${script}.sh`, FOLDER), "utf8"));

/** Runs in an empty folder called `$NAME`, which is also the name of a project there. */
async function playScript(side: Side, mode: Mode, script: string): Promise<readonly Outcome[]> {
  const name = `${script}-${side.name}-${mode}`;
  const [work, bin] = [join(side.host.folder, name), join(side.host.folder, `${name}-bin`)];
  for (const folder of [work, bin]) mkdirSync(folder);
  const skep = `#!/bin/sh\nexec '${process.execPath}' '${side.skep}' "$@"\n`;
  writeFileSync(join(bin, "skep"), skep, { mode: 0o755 });
  const file = join(bin, "script.sh");
  const start = `cd '${work}'\nexport NAME=${name} DOCKER_HOST=${side.host.host} PATH=${bin}:$PATH\n`;
  writeFileSync(file, start + withExitCodes(stepsOf(script)));
  if (mode === "terminal") {
    const terminal = new Terminal(side.host.enter, `bash ${file}`, [[QUESTION, "y"]]);
    return parseOutcomes(await terminal.succeeds());
  }
  const [command, ...args] = [...side.host.enter, "sh", "-c", `bash ${file} 2>&1`];
  return parseOutcomes((await runCommand(command, args, { timeoutMs: SCRIPT_TIMEOUT_MS })).stdout);
}

async function playAll(side: Side, mode: Mode, scripts: readonly string[]): Promise<Played> {
  const played = new Map<string, readonly Outcome[]>();
  const play = async (script: string) => played.set(script, await playScript(side, mode, script));
  if (scripts.includes(ALONE)) await play(ALONE);
  await Promise.all(scripts.filter((script) => script !== ALONE).map(play));
  return played;
}

/** Two runs would also agree if every command failed, as without an image. */
function checkRelease(played: Played, mode: Mode, run: Run): void {
  for (const [script, outcomes] of played) {
    for (const [at, { command, failsIn }] of stepsOf(script).entries()) {
      const { result = "no end", output = "" } = outcomes[at] ?? {};
      if ((failsIn.includes(mode) ? /exit [1-9]/ : /exit 0/).test(result)) continue;
      run.fault(`${script}.sh, release, ${mode}: unexpected ${result}: ${command}\n${output}`);
    }
  }
}

/** Returns the corrections that explain a difference. Every other difference is a fault. */
function compare(
  release: Played,
  today: Played,
  side: string,
  mode: Mode,
  run: Run,
): readonly Correction[] {
  return [...release].flatMap(([script, outcomes]) =>
    stepsOf(script).flatMap(({ command }, at) => {
      const [before, now] = [outcomes[at], today.get(script)?.[at]];
      const results = [before?.result ?? "no end", now?.result ?? "no end"];
      if (results[0] === results[1]) return [];
      const difference = `${script}.sh, ${side}, ${mode}: ${results.join(" became ")}: ${command}`;
      const known = CORRECTIONS.find(
        (one) =>
          one.command === command &&
          one.results.join() === results.join() &&
          (one.onlyWith ?? side) === side,
      );
      if (known) run.note(`${difference}\n  corrected: ${known.reason}`);
      else run.fault(`${difference}\n--- before\n${before?.output}\n--- now\n${now?.output}`);
      return known ?? [];
    }),
  );
}

export const program = declare({
  needs: "hosts",
  options: { scripts: some("what is played", SCRIPTS) },
  async run({ scripts }, run) {
    const oldSkep = join(await buildRelease(LAST_RELEASE), "cli/bin/skep.js");
    const hosts = run.keep(new Hosts({ count: 2, managers: 2 }));
    const [oldHost, newHost] = hosts.nodes;
    oldHost.program = await releaseProgram(LAST_RELEASE);
    await Promise.all(hosts.nodes.map((host) => host.powerOn()));
    hosts.image();
    await Promise.all(hosts.nodes.map((host) => formSwarm([host])));
    const logs = run.logFolder();
    const play = async (side: Side): Promise<readonly Played[]> => {
      const all: Played[] = [];
      for (const mode of MODES) {
        const played = await playAll(side, mode, scripts);
        writeFileSync(
          join(logs, `${side.name}-${mode}.json`),
          JSON.stringify([...played], null, 1),
        );
        run.note(`${side.name}, ${mode}: ${[...played.values()].flat().length} commands`);
        all.push(played);
      }
      return all;
    };
    const [release, today] = await Promise.all([
      play({ name: "release", host: oldHost, skep: oldSkep }),
      play({ name: "today", host: newHost, skep: SKEP }),
    ]);
    const oldCli = await play({ name: "old-cli", host: newHost, skep: oldSkep });
    const met = MODES.flatMap((mode, at) => {
      checkRelease(release[at], mode, run);
      return [
        ...compare(release[at], today[at], "today", mode, run),
        ...compare(release[at], oldCli[at], "old-cli", mode, run),
      ];
    });
    if (scripts.length < SCRIPTS.length) return;
    for (const { command } of CORRECTIONS.filter((one) => !met.includes(one))) {
      run.fault(`corrections.ts has an entry that no run has met: ${command}`);
    }
  },
});
