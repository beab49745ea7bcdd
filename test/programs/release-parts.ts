/** The parts of `npm run release-check`, and the order in which they run. */

export interface Part {
  /** Of `npm run scenario`. */
  readonly args: readonly string[];
  /** A guess, by which the longest part starts first. */
  readonly minutes: number;
  /** It runs no cluster and no real clock, so it can take what processor time the others leave. */
  readonly onlyComputes?: true;
  /** It runs several clusters itself, so no other part runs beside it. */
  readonly isAlone?: true;
}

/** Two cores carry no more. */
export const MOST_CLUSTERS = 2;
const SIM_SEEDS = 200;
const DATA_MODEL_SEEDS = 300;

/** By the scenario's name. `raft-conformance` is missing, because CI runs the whole of it. */
export function releaseParts(seed: number, soakMinutes: number): Readonly<Record<string, Part>> {
  const seeded = ["--seed", String(seed)];
  const soaking = ["--minutes", String(soakMinutes)];
  const range = `${seed}-${seed + DATA_MODEL_SEEDS - 1}`;
  return {
    "long-tests": { args: [], minutes: 60, isAlone: true },
    properties: { args: seeded, minutes: 5, onlyComputes: true },
    sim: {
      args: [...seeded, "--seeds", String(SIM_SEEDS), "--keep-going"],
      minutes: 15,
      onlyComputes: true,
    },
    "sim-tests": { args: seeded, minutes: 4, onlyComputes: true },
    "sim-verdict": { args: [...seeded, "--seeds", "30"], minutes: 12, onlyComputes: true },
    "sim-releases": { args: seeded, minutes: 2, onlyComputes: true },
    "sim-churn": { args: [], minutes: 4, onlyComputes: true },
    "data-model": { args: ["--seeds", range], minutes: 20, onlyComputes: true },
    "teams-model": { args: seeded, minutes: 6, onlyComputes: true },
    swarm: { args: [], minutes: 30 },
    setup: { args: [], minutes: 35 },
    reboots: { args: ["--interrupt"], minutes: 15 },
    "encrypt-in-place": { args: [], minutes: 6 },
    monitoring: { args: [], minutes: 30 },
    "api-sockets": { args: [], minutes: 3 },
    "private-access": { args: [], minutes: 6 },
    sites: { args: [], minutes: 12 },
    "bad-releases": { args: [], minutes: 7 },
    run: { args: [], minutes: 5 },
    stacks: { args: [], minutes: 8 },
    "deploy-sequences": { args: [], minutes: 38 },
    "deploy-over-ssh": { args: [], minutes: 4 },
    "deploy-races": { args: seeded, minutes: 8 },
    "postgres-ha": { args: [], minutes: 55 },
    daily: { args: [], minutes: 10 },
    environments: { args: [], minutes: 12 },
    teams: { args: [], minutes: 8 },
    "team-sequences": { args: [], minutes: 6 },
    autoscale: { args: [], minutes: 5 },
    queues: { args: [], minutes: 6 },
    problems: { args: [], minutes: 35 },
    evidence: { args: [...seeded, "--keep-going"], minutes: 40 },
    logs: { args: [], minutes: 5 },
    entrusted: { args: seeded, minutes: 7 },
    sequences: { args: [], minutes: 56 },
    "like-swarm": { args: [], minutes: 6 },
    "volume-moves": { args: seeded, minutes: 12 },
    "volume-backups": { args: [], minutes: 11 },
    memory: { args: [], minutes: 20 },
    "machine-sequences": { args: [], minutes: 20 },
    private: { args: [], minutes: 12 },
    hoster: { args: [], minutes: 12 },
    plugs: { args: [], minutes: 30 },
    survival: { args: [], minutes: 28 },
    comeback: { args: [], minutes: 8 },
    recover: { args: [], minutes: 5 },
    migration: { args: [], minutes: 6 },
    "migration-import": { args: [], minutes: 2 },
    "migration-mesh": { args: [], minutes: 15 },
    upgrade: { args: [], minutes: 7 },
    "old-scripts": { args: [], minutes: 5 },
    "broken-streams": { args: seeded, minutes: 4 },
    chaos: { args: seeded, minutes: 2 },
    // A short run has short pauses, since each sample needs a deploy of its own.
    soak: {
      args: [...soaking, "--pause", String(Math.min(20, soakMinutes))],
      minutes: soakMinutes + 1,
    },
    "raft-soak": { args: soaking, minutes: soakMinutes },
  };
}

/**
 * Runs the parts that must be alone first. Then it runs those with clusters `clusters` at a time,
 * and the others one by one beside them.
 */
export async function runParts(
  parts: Readonly<Record<string, Part>>,
  clusters: number,
  run: (name: string, part: Part) => Promise<void>,
): Promise<void> {
  const sorted = Object.entries(parts).sort(([, a], [, b]) => b.minutes - a.minutes);
  for (const next of sorted.filter(([, part]) => part.isAlone)) await run(...next);
  const computing = sorted.filter(([, part]) => part.onlyComputes);
  const others = sorted.filter(([, part]) => !part.onlyComputes && !part.isAlone);
  const lanes = [computing, ...Array.from({ length: clusters }, () => others)];
  await Promise.all(
    lanes.map(async (queue) => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) await run(...next);
    }),
  );
}
