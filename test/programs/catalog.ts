/** Every scenario and benchmark. The list loads none of them, which would take many seconds. */
import type { Program } from "./program.ts";

export type Kind = "scenario" | "bench";
/** The file lies below test/, and exports `program`. */
type Entry = readonly [file: string, about: string];

export const CATALOG: Readonly<Record<Kind, Readonly<Record<string, Entry>>>> = {
  scenario: {
    swarm: [
      "features/swarm/scenario.ts",
      "tries what Swarm's users rely on, on Skep or on Docker's own Swarm",
    ],
    setup: [
      "features/setup/scenario.ts",
      "follows the tutorial from bare servers to a site, interrupts `skep setup`, and upgrades",
    ],
    reboots: [
      "features/setup/reboots/scenario.ts",
      "upgrades and reboots three machines under a site and two databases, and prints each gap",
    ],
    private: [
      "features/encryption/private/scenario.ts",
      "follows the tutorial on public addresses, and looks for its passwords wherever others can see",
    ],
    "encrypt-in-place": [
      "features/encryption/scenario.ts",
      "upgrades a plain cluster, encrypts its networks under load, and prints the gap",
    ],
    monitoring: [
      "features/monitoring/scenario.ts",
      "deploys Prometheus and Alertmanager, breaks things, and prints the alarms",
    ],
    "api-sockets": [
      "features/api-sockets/scenario.ts",
      "uses the tasks' Docker sockets on every runtime, while daemons and leaders come and go",
    ],
    "private-access": [
      "features/api-sockets/private/scenario.ts",
      "checks what a socket with :ro gives a task, and which tasks a node's ordinary user reaches",
    ],
    sites: [
      "features/sites/scenario.ts",
      "deploys, restarts and kills under sites that must fail no request",
    ],
    "bad-releases": [
      "features/sites/bad-releases/scenario.ts",
      "deploys versions that fail their requests, and harmless ones amid errors, and times the verdicts",
    ],
    run: [
      "features/run/scenario.ts",
      "compares `skep run` with `docker compose run`, and kills its client, its stream and the leader",
    ],
    stacks: [
      "features/stacks/scenario.ts",
      "compares Compose files under Compose and under Skep, and deploys an application under load",
    ],
    "deploy-sequences": [
      "features/stacks/sequences/scenario.ts",
      "plays deploys that could ship something else than was meant",
    ],
    "deploy-over-ssh": [
      "features/stacks/over-ssh-scenario.ts",
      "deploys good, broken and slow versions from a laptop, with early checks and --rollback",
    ],
    "deploy-races": [
      "features/stacks/races/scenario.ts",
      "lets three clients deploy, roll back and get killed at random, and checks what ran",
    ],
    "postgres-ha": [
      "features/postgres-ha/scenario.ts",
      "deploys the stack of a replicated PostgreSQL, and updates, cuts, freezes, empties, repairs, imports and recovers it under writes",
    ],
    daily: [
      "features/daily/scenario.ts",
      "spends a day with Gitea from a laptop over ssh, and compares each verb with Compose's",
    ],
    environments: [
      "features/previews/scenario.ts",
      "takes a Django shop through staging, previews, a promotion, a changed value and a rollback",
    ],
    teams: [
      "features/access/scenario.ts",
      "lets two teams and a CI job deploy beside an admin, and tries their ways to the host and to each other",
    ],
    "team-sequences": [
      "features/access/sequences/scenario.ts",
      "plays commands by which a team could get more than it was given, or less",
    ],
    "teams-model": [
      "features/access/model/scenario.ts",
      "plays random commands of two teams and an admin, and checks that each gets only what it was given",
    ],
    autoscale: [
      "features/autoscale/scenario.ts",
      "lets each signal scale a service under real load, down to zero",
    ],
    queues: [
      "features/autoscale/queues/scenario.ts",
      "gives jobs of every kind to sleeping workers of BullMQ, Sidekiq, Celery and RQ",
    ],
    problems: [
      "features/problems/scenario.ts",
      "stages troubles that the page, `skep status` and a webhook must explain",
    ],
    evidence: [
      "features/problems/evidence/scenario.ts",
      "draws faults and harmless loads, and compares `skep status` with what an outside observer sees",
    ],
    logs: [
      "features/logs/scenario.ts",
      "searches the logs of removed tasks through deploys, a flood, a full disk and lost nodes",
    ],
    entrusted: [
      "features/volumes/entrusted/scenario.ts",
      "takes a database through an upgrade and five minutes of faults",
    ],
    sequences: [
      "features/volumes/sequences/scenario.ts",
      "plays commands in orders that could lose data, also days apart",
    ],
    "like-swarm": [
      "features/volumes/like-swarm/scenario.ts",
      "plays ordinary sequences of the docker CLI on Skep and on Docker's own Swarm, and compares their ends",
    ],
    "data-model": [
      "features/volumes/data-model/scenario.ts",
      "plays random commands and faults on simulated disks, and checks for lost data and false alarms",
    ],
    "volume-moves": [
      "features/volume-moves/scenario.ts",
      "moves a database between hosts, and kills skepd in every step",
    ],
    "volume-backups": [
      "features/volume-backups/scenario.ts",
      "backs a database up to S3, loses its home and restores it, breaks backups midway, and measures pauses",
    ],
    recover: [
      "features/cluster-backups/scenario.ts",
      "drills a shop's backups, destroys its three hosts, and recovers it on others",
    ],
    migration: [
      "features/migration/scenario.ts",
      "moves a real Docker Swarm to Skep, back and again, and prints each service's gap",
    ],
    "migration-import": [
      "features/migration/import/scenario.ts",
      "imports a real Swarm: killed, without the Raft files, repeated, and after changes",
    ],
    "migration-mesh": [
      "features/migration/mesh/scenario.ts",
      "takes published ports from Docker Swarm's real routing mesh, and gives them back",
    ],
    "machine-sequences": [
      "features/machines/scenario.ts",
      "reboots machines with systemd, and breaks their engines and firewalls",
    ],
    memory: [
      "features/memory/scenario.ts",
      "cuts the power of each node of a full cluster, beside Swarm, and lets a task leak beside PostgreSQL",
    ],
    hoster: [
      "features/setup/hoster/scenario.ts",
      "follows the tutorial on a hoster's network, and loses the registry and each machine",
    ],
    plugs: [
      "features/postgres-ha/plugs/scenario.ts",
      "takes each of three machines away under a site with a replicated database, and prints each gap",
    ],
    survival: [
      "features/restore-on-loss/survival/scenario.ts",
      "loses and replaces each machine under Gitea and MariaDB, and prints the gaps and the losses",
    ],
    comeback: [
      "features/comeback/scenario.ts",
      "brings a cluster back from expired certificates, wrong clocks, old managers and old disks",
    ],
    upgrade: [
      "core/upgrade-scenario.ts",
      "upgrades a cluster of the last release under load and takes it back, and refuses older nodes",
    ],
    "old-scripts": [
      "core/old-scripts/scenario.ts",
      "plays users' scripts against the last release and today's build, and compares their exit codes",
    ],
    "broken-streams": [
      "core/broken-streams/scenario.ts",
      "drops and stalls the clients of every route, kills the children, and checks what the daemons keep",
    ],
    chaos: [
      "core/chaos/scenario.ts",
      "puts real managers under random faults, and checks that no acknowledged write is lost",
    ],
    soak: [
      "core/soak/scenario.ts",
      "lives a cluster's day in an hour on three hosts, and shows what keeps growing",
    ],
    "raft-soak": [
      "core/soak/raft-scenario.ts",
      "keeps three managers writing at full speed, and fails if they hold an election",
    ],
    "raft-conformance": [
      "conformance/raft/scenario.ts",
      "runs etcd's Raft scripts against raft-ts",
    ],
    "long-tests": [
      "core/long-tests-scenario.ts",
      "runs all that CI runs and the long tests, except the files that are scenarios of their own",
    ],
    properties: [
      "core/properties-scenario.ts",
      "checks every property with other examples than CI's",
    ],
    sim: [
      "sim/seeds-scenario.ts",
      "simulates a whole cluster under faults on virtual time, for any seeds",
    ],
    "sim-tests": [
      "sim/tests-scenario.ts",
      "plays each simulation that has seeds with others than CI's",
    ],
    "sim-verdict": [
      "sim/verdict-scenario.ts",
      "simulates lasting faults and slow deploys, and checks the verdict and the problems",
    ],
    "sim-releases": [
      "features/sites/bad-releases/simulation-scenario.ts",
      "draws rates, bursts, outages and broken URLs, and prints how requests judge the updates",
    ],
    "sim-churn": [
      "sim/churn-scenario.ts",
      "simulates many tasks in one /24 under faults, and checks that no address leaks",
    ],
  },
  bench: {
    cluster: [
      "bench/cluster/bench.ts",
      "measures the control plane: real managers, and thousands of agents with fake runtimes",
    ],
    schedule: ["bench/schedule/bench.ts", "measures how fast the scheduler alone places tasks"],
    "task-memory": [
      "bench/task-memory/bench.ts",
      "measures what a task costs the leader in memory",
    ],
    "large-stack": [
      "bench/large-stack/bench.ts",
      "measures what a stack of 50 and of 500 services costs a manager",
    ],
    "deploy-memory": [
      "bench/deploy-memory/bench.ts",
      "shows what thousands of deploys leave in the memory of a manager and its skepd",
    ],
    connections: [
      "bench/connections/bench.ts",
      "measures what an agent's connection costs a manager, beside Node.js alone",
    ],
    raft: [
      "bench/raft/bench.ts",
      "compares durable writes through Skep's API with those through etcd's",
    ],
    failover: [
      "bench/failover/bench.ts",
      "measures how long three managers accept no write after losing their leader",
    ],
    "heartbeat-gap": [
      "bench/heartbeat-gap/bench.ts",
      "measures the longest gaps between Raft's heartbeats, and elections, under load",
    ],
    consistency: [
      "bench/consistency/bench.ts",
      "measures what it costs a manager to hash its state",
    ],
    engine: [
      "bench/engine/bench.ts",
      "times containers on one engine, beside the engine alone, Docker Swarm and Nomad",
    ],
    stack: [
      "bench/stack/bench.ts",
      "times an ordinary stack on three hosts, beside Docker Swarm and the engines alone",
    ],
    network: [
      "bench/network/bench.ts",
      "measures virtual addresses, published ports and health checks on real hosts",
    ],
    neighbours: [
      "bench/neighbours/bench.ts",
      "measures what the change of one published service costs beside many other containers",
    ],
    http: [
      "bench/http/bench.ts",
      "measures an edge that serves HTTPS, beside HAProxy alone and Traefik",
    ],
    volumes: ["bench/volumes/bench.ts", "times moves of volumes, beside rsync alone"],
    autoscale: [
      "bench/autoscale/bench.ts",
      "times a step in load, and a wake-up from zero beside the engine's own start",
    ],
    images: [
      "bench/images/bench.ts",
      "times a new image until it runs on three nodes, beside a registry",
    ],
    deploy: [
      "bench/deploy/bench.ts",
      "times a deploy from a laptop over a slow ssh, beside the last release, Compose and Docker Swarm",
    ],
    up: [
      "bench/up/bench.ts",
      "times `skep up` beside `docker compose up`, and `skep status` beside `docker service ls`",
    ],
    run: ["bench/run/bench.ts", "times `skep run` beside `docker compose run`"],
    commands: [
      "bench/commands/bench.ts",
      "times `diff`, `env set`, a promotion, a preview, a backup, a restore, `setup` and `node replace`",
    ],
    exec: [
      "bench/exec/bench.ts",
      "times a stream through `docker exec` from another node, beside the task's own engine",
    ],
    logs: ["bench/logs/bench.ts", "times a search of the logs that nodes keep, beside zgrep"],
    start: [
      "bench/start/bench.ts",
      "times the start of a daemon, a swarm, a node and `npm start`, beside Docker's own",
    ],
    "first-run": [
      "bench/first-run/bench.ts",
      "times `npm install`, `npm start` and `npm test` in a fresh clone",
    ],
    footprint: [
      "bench/footprint/bench.ts",
      "measures the CPU and memory of nodes at rest, beside Docker Swarm and Nomad",
    ],
    live: ["bench/live/bench.ts", "measures what the live state and its history cost a manager"],
    problems: ["bench/problems/bench.ts", "measures what the list of problems costs the leader"],
    page: [
      "bench/page/bench.ts",
      "counts the frames of the web page's map while the tasks of a large cluster change",
    ],
    reactions: [
      "bench/reactions/bench.ts",
      "times how soon a cluster reacts to a change, a flood, a killed worker and a leave",
    ],
  },
};

export async function load(kind: Kind, name: string): Promise<Program> {
  const [file] = CATALOG[kind][name];
  return (await import(new URL(`../${file}`, import.meta.url).href)).program;
}

/** Returns those of vitest's files that no scenario runs. */
export async function withoutScenarios(files: readonly string[]): Promise<readonly string[]> {
  const names = Object.keys(CATALOG.scenario);
  const programs = await Promise.all(names.map((name) => load("scenario", name)));
  return files.filter((file) => !programs.some(({ testFiles }) => testFiles?.includes(file)));
}
