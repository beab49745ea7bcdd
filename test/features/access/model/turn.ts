/** What an action gets: who acts, and the draws that choose its subject. */
import { type Rng, seededRng } from "../../../../shared/util/rng.ts";
import type { Host } from "../../volumes/data-model/host.ts";
import type { Terminal } from "../../volumes/data-model/terminal.ts";
import type { Service, Stack } from "./given.ts";
import { ADMIN_STACKS, TEAM_STACKS } from "./specs.ts";
import type { Command, World } from "./world.ts";

/** Two of these give the first team a name that another stack also comes to. */
const VOLUME_KEYS = ["data", "data", "files", "staging_data", "staging_data", "eu_data"];
/** A login's command is about its own stack this often. */
const OWN_SHARE = 0.75;

export class Turn {
  readonly world: World;
  readonly who: string;
  /** The stack that the person works on. An admin chooses one for each step. */
  readonly stack: Stack;
  readonly #rng: Rng;

  constructor(world: World, who: string, variant: number) {
    this.world = world;
    this.who = who;
    this.#rng = seededRng(variant);
    this.stack = world.logins.get(who)?.stack ?? this.anyStack();
  }

  get isAdmin(): boolean {
    return !this.world.logins.has(this.who);
  }

  pick<One>(choices: readonly One[]): One {
    return choices[this.#rng.below(choices.length)] as One;
  }

  chance(share: number): boolean {
    return this.#rng.fraction() < share;
  }

  anyStack(names: readonly string[] = [...TEAM_STACKS, ...ADMIN_STACKS]): Stack {
    return this.world.stacks.get(this.pick(names)) as Stack;
  }

  /** Mostly the person's own. */
  someStack(): Stack {
    return this.isAdmin || this.chance(OWN_SHARE) ? this.stack : this.anyStack();
  }

  service(stack = this.someStack()): Service | undefined {
    return this.pick(this.world.given.present.filter((one) => one.stack === stack));
  }

  /** A name that the stack's file could declare. An admin declares no other stack's by mistake. */
  declaredName(stack = this.stack): string {
    return `${stack.name}_${this.pick(this.isAdmin ? VOLUME_KEYS.slice(0, 3) : VOLUME_KEYS)}`;
  }

  volume(stack = this.someStack()): string {
    const own = [...this.world.given.volumes].filter(([, { owner }]) => owner === stack);
    return this.pick(own)?.[0] ?? "ops_data";
  }

  host(): Host {
    return this.pick(this.world.cluster.hosts);
  }

  /** Returns true if the command was accepted. */
  async type(line: string, verdict: Command["verdict"], rest: Partial<Command> = {}) {
    const stack = this.isAdmin ? this.stack : undefined;
    const { exitCode } = await this.world.attempt(this.who, { line, verdict, stack, ...rest });
    return exitCode === 0;
  }
}

/** For a request that docker, skepd or the page sends, or that no client would. */
export function request(method: string, path: string, body?: object): Pick<Command, "send"> {
  return {
    send: (terminal: Terminal) => terminal.run(() => terminal.api.call(path, { method, body })),
  };
}

export type Actions = Readonly<Record<string, (turn: Turn) => unknown>>;
