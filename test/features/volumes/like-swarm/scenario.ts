/**
 * Plays sequences of the docker CLI on Skep and on the hosts' own Swarm. The engines say what runs.
 * A command that exits with 0 must take effect on both, and one that Skep refuses must change nothing.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { oneOf, words } from "../../../lib/options.ts";
import { eventually } from "../../../lib/wait.ts";
import { declare } from "../../../programs/program.ts";
import { ok, refused, SOON_MS, Stage } from "../sequences/stage.ts";
import { REMOVALS, SEQUENCES, type Sequence, type Step } from "./sequences.ts";

const RULES = new URL("../../../../docs/reference/rules.md", import.meta.url);
const WRITER = ["sh", "-c", "date >/data/row; exec sleep 1d"];
const SIDE_BY_SIDE = 4;

/** One orchestrator in one sequence. The two share their engines, so each has its own names. */
class Side {
  readonly stage: Stage;
  readonly isSkep: boolean;
  readonly name: string;

  constructor(stage: Stage, orchestrator: "skep" | "swarm", sequence: string) {
    this.stage = stage;
    this.isSkep = orchestrator === "skep";
    this.name = `${orchestrator}-${sequence}`;
  }

  docker(args: readonly string[], host: Host = this.stage.manager, isAtEngine = !this.isSkep) {
    return isAtEngine
      ? host.run("docker", "-H", host.engineAddress, ...args)
      : host.docker(...args);
  }

  async send(does: Step["does"]) {
    if (typeof does !== "string") {
      const file = join(this.stage.hosts.folder, `${this.name}.yaml`);
      const text = JSON.stringify({ services: does.services, volumes: { data: {} } });
      writeFileSync(file, text.replaceAll("IMAGE", BUSYBOX_IMAGE));
      const flags = ["-d", "--resolve-image=never", `--prune=${does.prune === true}`];
      return this.docker(["stack", "deploy", ...flags, "-c", file, this.name]);
    }
    if (does in REMOVALS) return this.#removeVolume(REMOVALS[does]);
    const line = does.replaceAll("@", this.name).replace("IMAGE", BUSYBOX_IMAGE);
    const args = line.split(/ +/).flatMap((word) => (word === "WRITER" ? WRITER : word));
    const resolves = args[0] === "service" && ["create", "update"].includes(args[1]);
    return this.docker(resolves ? args.toSpliced(2, 0, "--no-resolve-image") : args);
  }

  /** An engine refuses until the stack's containers are gone. */
  async #removeVolume({ words, isAtEngine }) {
    for (const host of this.stage.hosts.nodes) {
      const remove = () =>
        ok(this.docker([...words, `${this.name}_data`], host, isAtEngine || !this.isSkep));
      await eventually(`${host.name} removes the volume`, SOON_MS, remove);
    }
    return { code: 0, stdout: "", stderr: "" };
  }

  async #running(withHosts: boolean): Promise<string> {
    const format = '{{.Label "com.docker.swarm.service.name"}} v{{.Label "v"}}';
    const lists = this.stage.hosts.nodes.map(async (host) =>
      (await host.engine("ps", "--format", format))
        .split("\n")
        .filter((line) => line.startsWith(`${this.name}_`))
        .map((line) => line.slice(this.name.length + 1) + (withHosts ? ` on ${host.name}` : "")),
    );
    const groups = Map.groupBy((await Promise.all(lists)).flat().sort(), String);
    return Array.from(groups, ([line, all]) => `${all.length} ${line}`).join(", ");
  }

  async reaches(ends: string): Promise<void> {
    await eventually(`${this.name} runs "${ends}"`, SOON_MS, async () => {
      assert.equal(await this.#running(ends.includes(" on ")), ends);
      return true;
    });
  }

  async play({ does, ends, refusal, waitsForNode }: Step): Promise<void> {
    if (this.isSkep && refusal !== undefined) await this.#goAhead(does, refusal);
    else await ok(this.send(does));
    const waits = this.isSkep && waitsForNode !== undefined;
    await this.reaches(waits ? waitsForNode : ends);
    if (waits) await this.#shows(["service", "ps", "--no-trunc", `${this.name}_db`], /drain/);
    // Swarm refuses a deploy while it is still removing the stack's network.
    if (does === "stack rm @")
      await this.#shows(["network", "ls", "-q", "--filter", `name=${this.name}_`], /^$/);
  }

  #shows(args: readonly string[], expected: RegExp) {
    return eventually(`docker ${args.join(" ")} shows ${expected}`, SOON_MS, async () =>
      expected.test(await ok(this.docker(args))),
    );
  }

  async #goAhead(does: Step["does"], { rule, says, ahead }: Step["refusal"]): Promise<void> {
    assert.ok(readFileSync(RULES, "utf8").includes(`| \`${rule}\` |`), `no rule ${rule}`);
    const before = await this.#specs();
    const text = await refused(this.send(does));
    assert.match(text, says);
    assert.equal(await this.#specs(), before);
    if (ahead === "advice") await ok(this.stage.skep(.../`skep ([^`]+)`/.exec(text)[1].split(" ")));
    await ok(this.send(ahead === "advice" ? does : ahead));
  }

  async #services(): Promise<readonly string[]> {
    const names = await ok(this.docker(["service", "ls", "--format", "{{.Name}}"]));
    return names.split("\n").filter((name) => name.startsWith(`${this.name}_`));
  }

  async #specs(): Promise<string> {
    const format = ["--format", "{{json .Spec}}"];
    return ok(this.docker(["service", "inspect", ...format, ...(await this.#services())]));
  }

  async clear(): Promise<void> {
    const names = await this.#services();
    if (names.length > 0) await ok(this.docker(["service", "rm", ...names]));
  }
}

/** Returns what went wrong. */
async function play(side: Side, { steps }: Sequence): Promise<string | undefined> {
  for (const [at, step] of steps.entries()) {
    const error = await side.play(step).catch((cause) => cause);
    if (error !== undefined) return `${side.name}, step ${at + 1}: ${error.message}`;
  }
  await side.clear();
  return undefined;
}

export const program = declare({
  needs: "debian",
  options: { names: words("sequences; all by default", "NAME", oneOf(Object.keys(SEQUENCES))) },
  async run({ names }, run) {
    const stage = await Stage.start({ swarm: true });
    run.keep(stage.hosts);
    const chosen = Object.keys(SEQUENCES).filter((name) => !names.length || names.includes(name));
    const playAll = async (queue: Iterable<string>): Promise<void> => {
      for (const name of queue) {
        const sides = [new Side(stage, "skep", name), new Side(stage, "swarm", name)];
        const results = await Promise.all(sides.map((side) => play(side, SEQUENCES[name])));
        const faults = results.filter(Boolean);
        for (const fault of faults) run.fault(fault);
        run.note(`${faults.length > 0 ? "FAILED" : "ok"} ${name}: ${SEQUENCES[name].title}`);
      }
    };
    const shared = chosen.filter((name) => !SEQUENCES[name].isAlone).values();
    await Promise.all(Array.from({ length: SIDE_BY_SIDE }, () => playAll(shared)));
    await playAll(chosen.filter((name) => SEQUENCES[name].isAlone));
  },
});
