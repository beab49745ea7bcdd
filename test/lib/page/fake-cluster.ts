/** A cluster in memory that changes by a seed: for the page's tests, benchmark and development. */

import { readTaskText } from "../../../shared/domain/migration/task-texts.ts";
import type {
  LiveChanges,
  LiveNode,
  LiveService,
  LiveState,
  LiveTask,
  LiveUpdate,
  TimelineEvent,
  Usage,
} from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type Rng, seededRng } from "../../../shared/util/rng.ts";

export interface FakeClusterOptions {
  readonly nodes: number;
  readonly tasks: number;
  readonly now: Instant;
  readonly seed?: number;
  readonly healthy?: boolean;
}

const GIB = 1024 ** 3;
const MINUTE = 60_000;
const SERVICES = [
  ["shop", "web", "registry.example/shop/web:7.2"],
  ["shop", "api", "registry.example/shop/api:7.2"],
  ["shop", "db", "postgres:17"],
  ["shop", "search", "opensearch:2"],
  ["mail", "smtp", "registry.example/mail/smtp:31"],
  ["mail", "queue", "redis:8"],
  ["mail", "spam", "registry.example/mail/spam:12"],
  ["metrics", "prometheus", "prom/prometheus:v3"],
  ["metrics", "grafana", "grafana/grafana:12"],
  ["metrics", "loki", "grafana/loki:3"],
] as const;
const ROUTES: Readonly<Record<string, string>> = {
  web: "shop.example.com:80,*.shops.example.com:80",
  api: "shop.example.com:8000/api",
  search: "search.example.com:9200",
  grafana: "grafana.internal:3000",
};
const FULL = "no suitable node (insufficient resources on all nodes)";

export class FakeCluster {
  readonly nodes: ReadonlyMap<string, LiveNode>;
  readonly services = new Map<string, LiveService>();
  readonly tasks = new Map<string, LiveTask>();
  readonly #rng: Rng;
  readonly #isHealthy: boolean;
  #lastId = 0;
  /** Of tasks, to choose one of them quickly. */
  #ids: string[] = [];

  constructor({ nodes, tasks, now, seed = 1, healthy = false }: FakeClusterOptions) {
    this.#isHealthy = healthy;
    this.#rng = seededRng(seed);
    this.nodes = new Map(
      Array.from({ length: nodes }, (_, i) => this.#node(i)).map((node) => [node.id, node]),
    );
    const copies = Math.max(1, Math.ceil(tasks / 1000));
    const total = SERVICES.length * copies;
    for (let i = 0; i < total && i < tasks; i++) {
      const replicas = Math.floor(tasks / total) + (i < tasks % total ? 1 : 0);
      const service = this.#service(i, replicas, now);
      this.services.set(service.id, service);
      for (let slot = 1; slot <= replicas; slot++) this.#add(this.#task(service, slot, now));
    }
  }

  state(): LiveState {
    return {
      nodes: [...this.nodes.values()],
      services: [...this.services.values()],
      tasks: [...this.tasks.values()],
    };
  }

  usage(): Readonly<Record<"nodes" | "services", Readonly<Record<string, Usage>>>> {
    const share = (): number => 0.15 + 0.5 * this.#rng.fraction() ** 2;
    const nodes = [...this.nodes.values()].filter(({ state }) => state === "ready");
    return {
      nodes: Object.fromEntries(
        nodes.map(({ id, cpus, memoryBytes }) => [
          id,
          [cpus * share(), Math.round(memoryBytes * share())],
        ]),
      ),
      services: Object.fromEntries(
        [...this.services.values()].map(({ id, replicas = 1 }) => [
          id,
          [replicas * share(), Math.round(replicas * share() * GIB)],
        ]),
      ),
    };
  }

  /** Changes that many tasks: most start, some fail and are replaced. */
  step(count: number, now: Instant): LiveChanges {
    const set = new Map<string, LiveTask>();
    const removed: string[] = [];
    for (let i = 0; i < count; i++) {
      const at = this.#rng.below(this.#ids.length);
      const task = this.tasks.get(this.#ids[at] ?? "");
      if (task === undefined || task.node === "") continue;
      const next = this.#next(task, now);
      if (next.id !== task.id) {
        this.tasks.delete(task.id);
        this.#ids[at] = next.id;
        if (!set.delete(task.id)) removed.push(task.id);
      }
      this.tasks.set(next.id, next);
      set.set(next.id, next);
    }
    return { set: { tasks: [...set.values()] }, removed: { tasks: removed } };
  }

  /** Puts one task in the given state, as a test wants it. */
  change(id: string, fields: Partial<LiveTask>): LiveChanges {
    const task = this.tasks.get(id);
    if (task === undefined) throw new Error(`there is no task ${id}`);
    this.tasks.set(id, { ...task, ...fields });
    return { set: { tasks: [{ id, ...fields }] } };
  }

  #next(task: LiveTask, now: Instant): LiveTask {
    if (task.state === "starting" || task.state === "preparing")
      return { ...task, state: task.state === "preparing" ? "starting" : "running", sinceMs: now };
    if (task.state === "failed" || this.#rng.below(4) === 0)
      return { ...task, id: this.#id("t"), state: "preparing", createdMs: now, sinceMs: now };
    const failed = this.#rng.below(20) === 0;
    return { ...task, state: failed ? "failed" : "starting", sinceMs: now };
  }

  #add(task: LiveTask): void {
    this.tasks.set(task.id, task);
    this.#ids.push(task.id);
  }

  #id(kind: string): string {
    return `${kind}${(++this.#lastId).toString(36).padStart(8, "0")}`;
  }

  #node(i: number): LiveNode {
    const isManager = i < 3;
    const isDown = !this.#isHealthy && i > 3 && i % 97 === 5;
    return {
      id: this.#id("n"),
      name: isManager ? `manager-${i + 1}` : `worker-${i - 2}`,
      role: isManager ? "manager" : "worker",
      state: isDown ? "down" : "ready",
      availability: i % 41 === 8 ? "drain" : "active",
      ...(isManager && { reachability: i === 0 ? "leader" : "reachable" }),
      ...(isDown && { message: "heartbeat failure" }),
      addr: `192.0.2.${(i % 250) + 1}`,
      labels: { disk: i % 3 === 0 ? "ssd" : "hdd" },
      cpus: isManager ? 4 : 16,
      memoryBytes: (isManager ? 8 : 64) * GIB,
      engine: "Docker 28.5.2",
      skep: "0.2.0",
    };
  }

  #service(i: number, replicas: number, now: Instant): LiveService {
    const [stack, name, image] = SERVICES[i % SERVICES.length] ?? SERVICES[0];
    const copy = Math.floor(i / SERVICES.length);
    const suffix = copy === 0 ? "" : `-${copy + 1}`;
    const routes = copy === 0 ? ROUTES[name] : undefined;
    return {
      id: this.#id("s"),
      name: `${stack}${suffix}_${name}`,
      stack: `${stack}${suffix}`,
      mode: "replicated",
      replicas,
      image,
      version: 3,
      // Its first task has the new version.
      ...(i === 1 && !this.#isHealthy && { version: 4, update: canary(now) }),
      ports: name === "web" ? ["*:8080->80/tcp"] : [],
      labels: { tier: name === "web" ? "front" : "back", ...(routes && { "skep.http": routes }) },
      reservedCpus: 0.25,
      reservedBytes: GIB / 4,
      limitCpus: 1,
      limitBytes: GIB,
      createdMs: now - 40 * 24 * 60 * MINUTE,
    };
  }

  #task(service: LiveService, slot: number, now: Instant): LiveTask {
    const places = [...this.nodes.values()].filter(
      ({ state, availability }) => state === "ready" && availability === "active",
    );
    const place = places[this.#rng.below(places.length)];
    const age = this.#rng.below(30 * 24 * 60) * MINUTE + MINUTE;
    const task: LiveTask = {
      id: this.#id("t"),
      service: service.id,
      slot,
      node: place?.id ?? "",
      version: service.version,
      state: "running",
      desired: "running",
      sinceMs: now - age,
      createdMs: now - age - 2000,
    };
    if (this.#isHealthy) return task;
    const since = { sinceMs: now - 3 * MINUTE, createdMs: now - 3 * MINUTE };
    // One service has no room for its last task, another one crashes.
    if (service.name === "shop_search" && slot === service.replicas)
      return { ...task, ...since, node: "", state: "pending", ...withReason(FULL) };
    if (service.name === "mail_spam" && slot === 1)
      return { ...task, ...since, state: "failed", ...withReason("exit code 137: out of memory") };
    if (service.name === "shop_api" && slot > 1) return { ...task, version: 3 };
    if (service.name === "mail_smtp" && slot === 1) return { ...task, ...since, unhealthy: true };
    return task;
  }
}

function canary(now: Instant): LiveUpdate {
  const message = "the canary waits: 1 task has the new spec";
  return { state: "paused", startedMs: now - 8 * MINUTE, message, canary: "waiting" };
}

/** A week with deploys by day, a bad night, and an election. */
export function fakeHistory(cluster: FakeCluster, now: Instant): readonly TimelineEvent[] {
  const rng = seededRng(7);
  const services = [...cluster.services.values()];
  const week = 7 * 24 * 60;
  const events = Array.from({ length: 400 }, (_, i): TimelineEvent => {
    const service = services[rng.below(services.length)];
    const atMs = now - Math.floor(rng.fraction() ** 2 * week) * MINUTE - rng.below(MINUTE);
    const about = { id: `e${i}`, atMs, ...(service && { service: service.id }) };
    const name = service?.name ?? "a service";
    const kind = rng.below(20);
    if (kind < 8) {
      const deploy = {
        version: 3,
        by: i % 3 === 0 ? "jane" : "ci",
        changed: i % 2 === 0 ? ["Env"] : ["Healthcheck", "Resources"],
      };
      return { ...about, kind: "deploy", text: `${name} is updated`, deploy };
    }
    if (kind < 10) {
      const text = `${name}.1 failed: exit code 1, and 8 more`;
      return {
        ...about,
        kind: "failure",
        text,
        count: 9,
        lastMs: Math.min(now, atMs + 5 * MINUTE),
      };
    }
    if (kind < 14) return { ...about, kind: "failure", text: `${name}.2 failed: exit code 1` };
    if (kind < 18) return { ...about, kind: "health", text: `${name}.1 is healthy again` };
    if (kind < 19) return { id: `e${i}`, atMs, kind: "node", text: "worker-3 is ready" };
    return { id: `e${i}`, atMs, kind: "election", text: "manager-1 leads (term 12)" };
  });
  return events.sort((a, b) => a.atMs - b.atMs);
}

/** A manager sends each task's error with its reason. */
export function withReason(message: string): Pick<LiveTask, "message" | "reason"> {
  return { message, reason: readTaskText(message ?? "", "") };
}
