/** Says which tests and scenarios `npm run check` runs for each feature, and for the core. */

export interface Owner {
  /** Vitest's files. A feature also owns those in its own folders that `npm test` leaves. */
  readonly tests?: readonly string[];
  /** Parts of the release check. */
  readonly scenarios?: readonly string[];
  /** A change of a file whose path starts like this chooses the owner. */
  readonly paths?: readonly string[];
}

export interface Feature extends Owner {
  /** A text in the source of one of its tests on hosts, which shows that the test uses it. */
  readonly onHosts: string;
}

const testsIn =
  (folder: string) =>
  (...names: readonly string[]): readonly string[] =>
    names.map((name) => `test/${folder}/${name}.test.ts`);
const [e2e, sim, conformance, page, security] = [
  "e2e",
  "sim",
  "conformance",
  "page",
  "security",
].map(testsIn);

const PACKAGES = ["deploy/package/", "deploy/systemd/"];
const VOLUMES = ["manager/volumes/", "agent/volumes/", "shared/domain/volumes/"];
const NETWORKS = ["agent/network/", "agent/features/problems/network-check/", "manager/allocator/"];
const FORMATS = ["manager/store/", "proto/"];

/** By the name of the folders `features/NAME`. */
export const FEATURES: Readonly<Record<string, Feature>> = {
  access: {
    onHosts: "a login deploys its stack",
    scenarios: ["teams", "team-sequences", "teams-model"],
    tests: [...e2e("access-routes", "login-losses"), ...page("team")],
  },
  addresses: { onHosts: "skep.publish.address", tests: e2e("networks", "limits") },
  "api-sockets": { onHosts: "skep.api", scenarios: ["api-sockets", "private-access"] },
  audit: { onHosts: "skep audit", tests: e2e("teams") },
  autoscale: {
    onHosts: "skep.scale",
    scenarios: ["autoscale", "queues"],
    tests: [...sim("autoscale", "demand"), ...conformance("signal-sources/redis")],
  },
  "backup-places": {
    onHosts: "skep backup to",
    tests: e2e("backup-to"),
    paths: ["cli/features/cluster-backups/to/"],
  },
  "cluster-backups": {
    onHosts: "restore a local backup",
    scenarios: ["recover"],
    tests: [...e2e("cluster-backups", "backup"), ...conformance("volumes/restic-cluster")],
  },
  comeback: { onHosts: "a worker returns with its volume", scenarios: ["comeback"] },
  cron: {
    onHosts: "skep.cron",
    scenarios: ["recover"],
    tests: [...e2e("schedules"), ...sim("schedules")],
  },
  daily: { onHosts: "daily-verbs", scenarios: ["daily", "stacks"] },
  devices: {
    onHosts: "skep.device=",
    scenarios: ["stacks"],
    paths: ["shared/domain/devices/"],
    tests: e2e("modern-engine"),
  },
  encryption: {
    onHosts: '"network-encryption", "on"',
    scenarios: ["encrypt-in-place", "private"],
    tests: e2e("encrypted-networks"),
    paths: ["agent/network/tunnel/", "agent/network/packet-sizes.ts"],
  },
  "image-copies": {
    onHosts: "fetches the image from a holder",
    scenarios: ["hoster"],
    tests: e2e("images", "image-copies", "slow-holder"),
  },
  "image-volumes": {
    paths: ["manager/image-volumes/"],
    onHosts: '"image-volume"',
    scenarios: ["stacks", "sequences"],
  },
  live: {
    onHosts: "[data-verdict",
    scenarios: ["problems"],
    tests: [...e2e("live", "web-page"), ...security("web-page")],
  },
  logs: {
    onHosts: '"logs"',
    scenarios: ["logs"],
    tests: [...e2e("logs", "observing"), ...page("logs")],
  },
  machines: {
    onHosts: "rebootCleanly",
    scenarios: ["machine-sequences"],
    paths: ["agent/node/stop-reason"],
  },
  memory: {
    onHosts: "--limit-memory",
    scenarios: ["memory"],
    tests: e2e("oom-kills"),
    paths: ["manager/scheduler/memory-", "agent/stats/memory/"],
  },
  migration: {
    onHosts: '"migrate"',
    scenarios: ["migration", "migration-import", "migration-mesh"],
    paths: ["shared/domain/specs/migration-stage.ts", "shared/domain/volumes/kept-mounts.ts"],
    tests: e2e("migrate"),
  },
  monitoring: {
    onHosts: '"metrics-port"',
    scenarios: ["monitoring"],
    tests: [
      ...e2e("monitoring", "observing"),
      ...conformance("prometheus/deploy", "prometheus/troubles"),
    ],
    paths: ["deploy/prometheus/", "deploy/grafana/", "deploy/stacks/monitoring"],
  },
  notify: { onHosts: '"notify", "add"', scenarios: ["problems"] },
  plan: { onHosts: '"plan"', tests: [...e2e("plan", "volumes"), ...sim("loss")] },
  "postgres-ha": {
    onHosts: "copyProject(",
    scenarios: ["postgres-ha", "plugs"],
    paths: ["deploy/stacks/postgres-ha/"],
    tests: conformance("postgres-ha/archive", "postgres-ha/scripts"),
  },
  previews: {
    onHosts: "--preview pr-42",
    scenarios: ["environments"],
    tests: e2e("previews", "limits"),
  },
  problems: {
    onHosts: "[data-problem]",
    scenarios: ["problems", "evidence", "sim-verdict"],
    tests: e2e("failing-disks", "oom-kills"),
    paths: ["shared/domain/verdict/problem.ts"],
  },
  rebalance: {
    onHosts: '"rebalance"',
    scenarios: ["volume-moves"],
    tests: e2e("order-and-balance"),
  },
  "restore-on-loss": {
    onHosts: "skep.backup.restore",
    scenarios: ["data-model"],
    tests: e2e("restore-on-loss"),
  },
  run: {
    onHosts: "skep run",
    scenarios: ["run"],
    paths: ["shared/domain/labels/run-label.ts", "shared/domain/labels/step-label.ts"],
  },
  "secret-rollouts": { onHosts: '"secret", "set"', scenarios: ["sites"] },
  settings: { onHosts: '"diff", "--exit-code"', scenarios: ["stacks"], tests: e2e("plan") },
  setup: {
    onHosts: '"retire"',
    scenarios: ["setup", "reboots"],
    paths: [
      ...PACKAGES,
      "docs/start/tutorial.md",
      "docs/start/database.md",
      "deploy/examples/hello/",
      "deploy/examples/guestbook/",
    ],
  },
  sites: {
    onHosts: "skep.http",
    scenarios: ["sites", "bad-releases", "sim-releases"],
    paths: [
      "manager/features/stacks/rollback.ts",
      "manager/protections/",
      "shared/domain/nodes/edge-nodes.ts",
      "deploy/floating-address/",
    ],
    tests: [
      ...conformance("acme/pebble", "hosters/scripts", "keepalived/keepalived"),
      ...testsIn("conformance/haproxy")("applications", "life", "proxies", "requests"),
      ...testsIn("conformance/haproxy")("rules", "sticky", "exceptions", "reach"),
      ...e2e("unreachable-sites"),
    ],
  },
  stacks: {
    onHosts: "project.up()",
    scenarios: ["stacks", "deploy-sequences", "deploy-races", "deploy-over-ssh"],
    paths: ["cli/project/", "cli/waiting/"],
    tests: [...sim("stacks"), ...e2e("stack-variables", "stack-variables-compose")],
  },
  "start-order": {
    onHosts: '"migrate-again"',
    scenarios: ["stacks"],
    tests: [...e2e("order-and-balance"), ...sim("update-order")],
  },
  stop: {
    onHosts: 'skepOk("stop")',
    scenarios: ["stacks", "daily", "sequences"],
    paths: ["shared/domain/specs/stopped.ts"],
  },
  succession: { onHosts: "stop for a new cluster", scenarios: ["comeback"] },
  swarm: {
    onHosts: "passes input, output and the exit code",
    scenarios: ["swarm"],
    paths: ["manager/gateway/"],
  },
  "volume-backups": {
    onHosts: "skep.backup",
    scenarios: ["volume-backups", "data-model", "survival"],
    tests: conformance("volumes/restic", "volumes/mirror"),
  },
  "volume-copies": { onHosts: '"volume", "ls"', scenarios: ["sequences", "data-model"] },
  "volume-moves": {
    onHosts: '"volume", "move"',
    scenarios: ["volume-moves", "data-model"],
    tests: [
      ...e2e("volume-moves"),
      ...sim("volume-moves"),
      ...conformance("volumes/transfer", "volumes/trusted"),
    ],
  },
  volumes: {
    onHosts: "the task waits for a home that reboots",
    scenarios: ["entrusted", "sequences", "like-swarm", "data-model"],
    paths: VOLUMES,
    tests: [...e2e("volumes", "entrusted"), ...sim("entrusted")],
  },
};

/** What is no feature. A change of any code that has no other owner chooses `core`. */
export const AREAS: Readonly<Record<string, Owner>> = {
  core: {
    paths: [...VOLUMES, ...NETWORKS, ...FORMATS, "manager/gateway/"],
    scenarios: ["chaos", "entrusted"],
    tests: e2e("services", "careful-updates", "no-request-lost", "rolling-upgrade"),
  },
  containers: {
    paths: ["docs/reference/compatibility.md"],
    tests: e2e("containers", "engines", "images", "reach-processes", "restarts", "short-lives"),
  },
  managers: {
    tests: [
      ...e2e("ca-rotation", "chaos", "gaps", "heartbeat-gap", "operations", "task-limit"),
      ...e2e("stalled-managers"),
      ...sim("hanging-disks"),
      ...security("lying-worker", "many-agents"),
    ],
  },
  networks: {
    paths: NETWORKS,
    scenarios: ["sim-churn", "plugs"],
    tests: [
      ...e2e("networks", "encrypted-networks", "names", "several-subnets", "traffic-check"),
      ...e2e("public-addresses"),
      ...e2e("lost-tasks", "network-faults", "hoster-network"),
      ...conformance("nftables/nftables", "nftables/narrow-link"),
      ...security("overlay-networks"),
      ...sim("network-churn", "traffic-check"),
    ],
  },
  packages: {
    paths: [...PACKAGES, "cli/features/setup/packages/", "docs/start/installing.md"],
    tests: e2e("package", "package-from-git"),
  },
  page: {
    paths: ["web/"],
    tests: [
      ...page("console", "logs", "map", "overview", "service", "shell", "sites", "stacks"),
      ...page("team", "usage"),
      ...e2e("web-page", "web-page-jobs", "web-page-logs"),
      ...security("web-page"),
    ],
  },
  power: { paths: ["agent/engine/writes/", "agent/images/repair/"], tests: e2e("power-cuts") },
  releases: {
    paths: FORMATS,
    scenarios: ["upgrade", "old-scripts"],
    tests: [...e2e("releases"), ...sim("mixed-levels")],
  },
  seeds: { scenarios: ["properties", "sim", "sim-tests"], tests: sim("bugs", "restarts", "sim") },
  "shop-life": {
    paths: ["failover", "machines", "secrets"].map((page) => `docs/guides/${page}.md`),
    tests: e2e("shop-life"),
  },
  soaks: { scenarios: ["soak", "raft-soak"] },
  start: {
    paths: ["cli/local/", "README.md", "docs/start/cluster.md", "docs/start/production.md"],
    tests: e2e("quickstart", "hosts", "host-disks"),
  },
  streams: {
    paths: ["shared/node/owned/", "shared/node/programs/", "agent/http/"],
    scenarios: ["broken-streams"],
    tests: e2e("broken-streams"),
  },
  workflows: { paths: [".github/"], tests: conformance("github/workflows") },
};
