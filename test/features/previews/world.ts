/** Three managers, an admin and two CI jobs. Each of the three has a clean clone of shop/. */
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { formSwarm } from "../../lib/cluster.ts";
import { startHosts } from "../../lib/hosts.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";
import type { Run } from "../../programs/program.ts";
import { createSecrets, startStorage } from "../volume-backups/storage.ts";
import { Clone } from "./clone.ts";
import { loadImages } from "./images.ts";

const PASSWORD = "ada:visits-previews";

export type World = Awaited<ReturnType<typeof makeWorld>>;

export async function makeWorld(run: Run) {
  const hosts = run.keep(await startHosts({ count: 4, managers: 3 }));
  const [manager, , , runner] = hosts.nodes;
  const nodes = hosts.nodes.slice(0, 3);
  const [storage] = await Promise.all([
    startStorage(hosts),
    loadImages([manager, runner]),
    formSwarm(nodes),
  ]);
  run.atEnd(storage.stop);
  await createSecrets(manager, storage);
  const visitor = new Visitor(hosts.client);
  run.atEnd(() => visitor.stop());
  const admin = new Clone(hosts, "admin", manager, `DOCKER_HOST=${manager.host}`);
  admin.checkOut();
  await admin.ok(`skep access listen; echo ${PASSWORD} | skep secret create users -`);

  async function job(name: string, rights: string): Promise<Clone> {
    const clone = new Clone(hosts, name, runner, "CI=true");
    const file = join(hosts.folder, `${name}.dockercontext`);
    await admin.ok(
      `skep access create ${name} --role deploy ${rights} -o ${file} --address ${manager.address}`,
    );
    clone.checkOut();
    await clone.ok(`skep login ${file}`);
    return clone;
  }

  const request = (
    host: string,
    path = "/",
    headers = { authorization: `Basic ${btoa(PASSWORD)}` },
  ) => visitor.request({ url: `https://${host}${path}`, via: manager.address, headers });

  async function page(host: string) {
    const { status, body } = await request(host);
    if (status !== 200) throw new Error(`${host} answers ${status}: ${body.slice(0, 200)}`);
    return JSON.parse(body);
  }

  return {
    hosts,
    nodes,
    storage,
    visitor,
    admin,
    /** Deploys the main branch. */
    main: await job("main", "--stack staging --stack shop"),
    /** Deploys pull requests. */
    pulls: await job("pulls", "--previews staging"),
    note: run.note,
    request,
    page,

    /** Places an order, and waits until the stack's worker has confirmed it. */
    async order(host: string): Promise<void> {
      const { orders } = await page(host);
      await request(host, "/order");
      await eventually(
        `${host} confirms an order`,
        20_000,
        async () => (await page(host)).orders > orders,
      );
    },

    /** Returns the seconds until the command has ended, and until the page first passes the check. */
    async timeUntilServed(command: () => Promise<unknown>, host: string, check: (seen) => boolean) {
      const began = performance.now();
      const seconds = (): number => Math.round((performance.now() - began) / 100) / 10;
      let ended: number | undefined;
      const running = command().finally(() => {
        ended = seconds();
      });
      const serving = async (): Promise<number> => {
        while (!(await page(host).then(check, () => false))) {
          if (ended !== undefined && seconds() > ended + 30)
            throw new Error(`${host} has not changed`);
          await pause(200);
        }
        return seconds();
      };
      const [, served] = await Promise.all([running, serving()]);
      return { served, ended };
    },

    /** Lists what the cluster and the nodes' engines have with this text in its name. */
    async traces(text: string): Promise<readonly string[]> {
      const kinds = ["service", "secret", "config", "volume", "preview"];
      const lists = await Promise.all([
        admin.ok(kinds.map((kind) => `skep ${kind} ls`).join("; ")),
        admin.ok("docker network ls"),
        manager.api("/skep/v1/uploads").then(JSON.stringify),
        ...nodes.map((node) => node.engine("volume", "ls", "-q")),
        ...nodes.map((node) => node.engine("ps", "-a", "--format", "{{.Names}}")),
      ]);
      return lists.flatMap((list) => list.split("\n")).filter((line) => line.includes(text));
    },
  };
}
