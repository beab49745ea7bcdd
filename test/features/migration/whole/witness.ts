/** Looks at the services through the engines alone, so that neither cluster vouches for itself. */
import assert from "node:assert/strict";
import { ApiClient, targetFrom } from "../../../../cli/connection/api-client.ts";
import type { Host, Hosts } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import type { Life } from "../../volumes/entrusted/checks.ts";
import { BINARY, TEMPLATED } from "./stacks.ts";

export type Cluster = "Swarm" | "Skep";

export interface Running {
  readonly host: Host;
  readonly id: string;
  readonly service: string;
  /** Like "shop_shards.2 on host-1". A global service's tasks have no slot. */
  readonly place: string;
  readonly cluster: Cluster;
}

interface Listed {
  readonly Id: string;
  readonly Status: string;
  readonly Labels: Readonly<Record<string, string>>;
}

const WAIT_MS = 90_000;
const WITH_FILES = ["shop_shards", "shop_agent", "notes_keeper"];

export class Witness {
  readonly #hosts: Hosts;
  readonly #counts: Readonly<Record<string, number>>;
  /** What has been written to the volumes of each place. */
  readonly #written = new Map<string, string[]>();

  /** @param counts how many tasks each service has */
  constructor(hosts: Hosts, counts: Readonly<Record<string, number>>) {
    this.#hosts = hosts;
    this.#counts = counts;
  }

  async running(service?: string): Promise<readonly Running[]> {
    const lists = await Promise.all(this.#hosts.nodes.map(runningOn));
    return lists.flat().filter((one) => service === undefined || one.service === service);
  }

  /** Waits until the cluster runs all tasks, and the other one runs none. */
  async allRunIn(cluster: Cluster): Promise<void> {
    await eventually(`all services run in ${cluster}`, WAIT_MS, async () => {
      const counts: Record<string, number> = {};
      for (const one of await this.running()) {
        const key = one.cluster === cluster ? one.service : `${one.service} in ${one.cluster}`;
        counts[key] = (counts[key] ?? 0) + 1;
      }
      assert.deepEqual(counts, this.#counts);
      return true;
    });
  }

  /** Checks that each task finds all that its place has written, and adds a line. */
  async checkAndWriteFiles(line: string): Promise<void> {
    const tasks = (await this.running()).filter(({ service }) => WITH_FILES.includes(service));
    if (this.#written.size === 0) for (const { place } of tasks) this.#written.set(place, []);
    assert.deepEqual(tasks.map(({ place }) => place).sort(), [...this.#written.keys()].sort());
    const add = 'for d in /named /anonymous; do echo "$0" >>$d/log; cat $d/log; done';
    await Promise.all(
      tasks.map(async ({ host, id, place }) => {
        const lines = this.#written.get(place) ?? [];
        lines.push(`${place}: ${line}`);
        const found = await host.engine("exec", id, "sh", "-c", add, `${place}: ${line}`);
        assert.deepEqual(found.split("\n"), [...lines, ...lines]);
      }),
    );
  }

  async checkSecrets(): Promise<void> {
    for (const { host, id } of await this.running("shop_web")) {
      const read = async (name: string): Promise<Buffer> =>
        Buffer.from(await host.engine("exec", id, "base64", `/run/secrets/${name}`), "base64");
      assert.deepEqual(await read("binary"), BINARY);
      assert.equal(String(await read("templated")), TEMPLATED);
    }
  }

  async storedRows(): Promise<ReadonlySet<string>> {
    const [db] = await this.running("shop_db");
    assert(db, "the database runs");
    const query = ["psql", "-h", "127.0.0.1", "-Atc", "select id from written"];
    return new Set((await db.host.engine("exec", db.id, ...query)).split("\n"));
  }
}

async function runningOn(host: Host): Promise<readonly Running[]> {
  const listed = await new ApiClient(targetFrom(host.engineAddress)).call<Listed[]>(
    "/containers/json",
  );
  return listed.flatMap(({ Id: id, Labels, Status }) => {
    const [service = "", slot = ""] = Labels["com.docker.swarm.task.name"]?.split(".") ?? [];
    if (service === "" || Status.includes("starting")) return [];
    const place = `${service}${/^\d{1,3}$/.test(slot) ? `.${slot}` : ""} on ${host.name}`;
    return [{ host, id, service, place, cluster: "skep.task.id" in Labels ? "Skep" : "Swarm" }];
  });
}

/** The longest time between the two instants in which none of the containers ran. */
export function longestAbsence(lives: readonly Life[], fromMs: number, toMs: number): number {
  let [coveredMs, longestMs] = [fromMs, 0];
  for (const { startedMs, endedMs = toMs } of lives.toSorted((a, b) => a.startedMs - b.startedMs)) {
    longestMs = Math.max(longestMs, Math.min(startedMs, toMs) - coveredMs);
    coveredMs = Math.max(coveredMs, endedMs);
  }
  return Math.max(longestMs, toMs - coveredMs);
}

export function longestPause(instants: readonly number[], fromMs: number, toMs: number): number {
  const all = [fromMs, ...instants.filter((at) => at > fromMs && at < toMs), toMs];
  all.sort((a, b) => a - b);
  return Math.max(...all.slice(1).map((at, index) => at - (all[index] ?? at)));
}
