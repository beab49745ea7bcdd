/** Sites work where skepd does not have a host to itself. Only the long form has these trials. */
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { planLocal } from "../../../cli/local/plan.ts";
import { formSwarm, TestNode } from "../../lib/cluster.ts";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { loadSiteImage, SITE_IMAGE } from "../../lib/site/image.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";
import { WAIT_MS } from "./world.ts";

const OWN_NETWORK = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];

export function oneHost(): void {
  describe("on one host", LONG, () => {
    let hosts: Hosts;
    let visitor: Visitor;

    beforeAll(async () => {
      hosts = await startHosts({ count: 1 });
      visitor = new Visitor(hosts.client);
      await Promise.all([hosts.first.stop(), loadSiteImage(hosts.nodes)]);
    }, 600_000);
    afterAll(() => {
      visitor?.stop();
      hosts?.stop();
    });

    /** Starts nodes as `skep local up` plans them. All of them drive the host's engine. */
    async function startNodes(name: string, managers: number, prefix: readonly string[]) {
      const host = hosts.first;
      const { nodes: plans } = planLocal({
        folder: join(hosts.folder, name),
        managers,
        workers: 0,
        prefix: "127.0.1",
        engine: host.engineAddress,
        redis: undefined,
        servicePort: undefined,
      });
      class Node extends TestNode {
        override get enter(): readonly string[] {
          return [...host.enter, ...prefix];
        }
      }
      const nodes = plans.map((plan) => new Node(plan));
      onTestFinished(async ({ task }) => {
        for (const node of nodes) {
          if (task.result?.state === "fail") {
            console.error(node.log(), (await node.skep("network", "doctor")).stdout);
          }
          await node.dockerOk("swarm", "leave", "--force");
          await node.stop();
        }
      });
      await Promise.all(nodes.map((node) => node.start()));
      await formSwarm(nodes);
      return nodes as [TestNode, ...TestNode[]];
    }

    /** The update stops the only task first, so requests wait at the edge. */
    async function expectSite(node: TestNode): Promise<void> {
      const quick = ["--detach", "--no-resolve-image"];
      const flags = ["--label=skep.http=shop.test:8080", "--update-order=stop-first"];
      await node.dockerOk("service", "create", ...quick, "--name=shop", ...flags, SITE_IMAGE);
      const ca = await node.skepOk("http", "ca");
      const visit = { url: "https://shop.test/", via: hosts.first.address, ca };
      await eventually("the site answers", WAIT_MS, async () => {
        if ((await visitor.request(visit)).status === 200) return true;
        throw new Error(await node.skepOk("http", "ls"));
      });
      const { failures } = await visitor.during(
        [{ ...visit, kind: "kept", pauseMs: 40 }],
        async () => {
          await node.dockerOk("service", "update", ...quick, "--env-add=VERSION=2", "shop");
          await eventually("version 2 answers", 2 * WAIT_MS, async () => {
            return JSON.parse((await visitor.request(visit)).body).version === "2";
          });
        },
      );
      expect(failures).toEqual([]);
    }

    test("a skepd outside the engine's network namespace serves a site", async () => {
      const [node] = await startNodes("apart", 1, OWN_NETWORK);
      await expectSite(node);
    });

    test("managers that share a host serve a site", async () => {
      const [node] = await startNodes("local", 3, []);
      await expectSite(node);
    });
  });
}
