/** A site of the docker CLI, and its visitors, who come through the edges and a published port. */
import { expect } from "vitest";
import type { Machines } from "../../lib/hosts/machines.ts";
import { loadSiteImage, SITE_IMAGE } from "../../lib/site/image.ts";
import type { Load } from "../../lib/site/visitor/loads.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";
import { containersOn } from "./released-cluster.ts";

const SITE = "shop.localhost";
const REPLICAS = 4;
const WAIT_MS = 120_000;

export class Shop {
  readonly #servers: Machines;
  readonly #visitor: Visitor;
  #loads: readonly Load[] = [];

  /** The first three machines must be managers. */
  constructor(servers: Machines) {
    this.#servers = servers;
    this.#visitor = new Visitor(servers.laptop.station);
  }

  stop(): void {
    this.#visitor.stop();
  }

  async deploy(): Promise<void> {
    const { machines } = this.#servers;
    const [first, second] = machines;
    await loadSiteImage(machines);
    await first.runOk(
      ...["docker", "service", "create", "--detach", "--no-resolve-image", "--name", "shop"],
      ...["--label", `skep.http=${SITE}:8080`, "--publish", "8080:8080"],
      ...["--replicas", String(REPLICAS), SITE_IMAGE],
    );
    const ca = await first.runOk("skep", "http", "ca");
    const visits = [
      ...machines.slice(0, 3).map(({ station }) => ({
        url: `https://${SITE}/?wait=100`,
        via: station.address,
        ca,
      })),
      ...[second, machines.at(-1)].map(({ station }) => ({
        url: `http://${SITE}:8080/?wait=100`,
        via: station.address,
      })),
    ];
    this.#loads = visits.flatMap((visit): Load[] => [
      { ...visit, kind: "kept", pauseMs: 50 },
      { ...visit, kind: "new", pauseMs: 300 },
    ]);
    for (const visit of visits) {
      await eventually(`${visit.via} answers ${visit.url} from each task`, WAIT_MS, async () => {
        const requests = Array.from({ length: 12 }, () => this.#visitor.request(visit));
        const answers = await Promise.all(requests);
        expect(answers.map(({ status }) => status)).toEqual(Array(12).fill(200));
        return new Set(answers.map(({ body }) => JSON.parse(body).task)).size === REPLICAS;
      });
    }
  }

  /** Meanwhile, no request fails, and no container of any service starts or ends. */
  async serveDuring(change: () => Promise<unknown>): Promise<void> {
    const containers = () => Promise.all(this.#servers.machines.map(containersOn));
    const before = await containers();
    expect(before.join("\n").match(/\/shop\./g)).toHaveLength(REPLICAS);
    expect(before.join("\n").match(/\/pg_(db|etcd)\./g)).toHaveLength(6);
    const { answers, failures } = await this.#visitor.during(this.#loads, change);
    console.log(`${answers} requests were answered, and ${failures.length} failed`);
    expect(failures).toEqual([]);
    expect(answers).toBeGreaterThan(this.#loads.length);
    expect(await containers()).toEqual(before);
  }
}
