/** Draws what the clients do. The seed decides this, and the machine decides how it interleaves. */
import { seededRng } from "../../../../shared/util/rng.ts";

export const STACKS = ["shop", "blog"] as const;
export const CLIENTS = ["ann", "bob", "cid"] as const;

export interface Build {
  readonly content: string;
  readonly buildSeconds: number;
  readonly migrationSeconds: number;
}

export interface Move {
  readonly client: (typeof CLIENTS)[number];
  readonly stack: string;
  readonly isLogin: boolean;
  readonly afterMs: number;
  /** `again` deploys what the stack last had when a round ended well, and `rollback-to` the one before. */
  readonly action: Build | "again" | "rollback" | "rollback-to";
  readonly killAfterMs?: number;
}

export interface Round {
  readonly moves: readonly Move[];
  readonly killLeaderAfterMs?: number;
}

const ROUNDS_PER_ELECTION = 4;

/** The first and the last round deploy each stack without a rival, so they must succeed. */
export function drawRounds(seed: number, count: number): readonly Round[] {
  const rng = seededRng(seed);
  const pick = <T>(choices: readonly T[]): T => choices[rng.below(choices.length)];
  let builds = 0;
  const build = (suffix = "", buildSeconds = 0, migrationSeconds = 1): Build => ({
    content: `c${++builds}${suffix}`,
    buildSeconds,
    migrationSeconds,
  });
  const calm = (): Round => ({
    moves: STACKS.map((stack, at) => ({
      client: CLIENTS[at],
      stack,
      isLogin: pick([true, false]),
      afterMs: 0,
      action: build(),
    })),
  });
  const action = (): Move["action"] => {
    const kind = pick([
      "",
      "",
      "",
      "",
      "",
      "",
      "-sick",
      "again",
      "rollback",
      "rollback-to",
    ] as const);
    if (kind !== "" && kind !== "-sick") return kind;
    return build(kind, pick([0, 0, 0, 3, 20]), pick([1, 4, 10]));
  };
  const race = (_: unknown, at: number): Round => {
    const contested = pick(STACKS);
    const moves = CLIENTS.map((client) => ({
      client,
      stack: pick([contested, pick(STACKS)]),
      isLogin: pick([true, false]),
      afterMs: rng.below(12_000),
      action: action(),
      ...(rng.below(4) === 0 && { killAfterMs: rng.below(12_000) }),
    }));
    const hasElection = at % ROUNDS_PER_ELECTION === 1;
    return { moves, ...(hasElection && { killLeaderAfterMs: rng.below(15_000) }) };
  };
  return [calm(), ...Array.from({ length: count }, race), calm()];
}
