/** Takes a real application through its deploys, while clients on another machine use it. */
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import type { Hosts } from "../../lib/hosts.ts";
import { askSteadily } from "../../lib/requests/steady-requests.ts";
import { eventually } from "../../lib/wait.ts";
import { using } from "./compare.ts";
import { WAIT_MS } from "./project.ts";
import { loadShopImages } from "./shop-images.ts";
import { SkepProject } from "./sides.ts";

const SHOP = fileURLToPath(new URL("shop", import.meta.url));
/** The pause gives an app that starts too early the time to fail requests. */
const SECOND = "select pg_sleep(3); alter table orders add v2 boolean;";
const FAILING = "alter table no_such_table add v3 boolean;";

export async function runShop(hosts: Hosts): Promise<void> {
  await loadShopImages(hosts.first);
  await using(new SkepProject(hosts, "shop"), async (shop) => {
    shop.copy(SHOP);
    expect(await shop.up()).toContain(":8000");
    await expectServed(shop, "one", 1);
    const stores = await idsOf(shop, "db", "cache");
    const urls = hosts.nodes.map(({ address }) => `http://${address}:8000/`);
    const before = await countOrders(shop);
    const { requests, failures } = await askSteadily(hosts.client, urls, () => change(shop), {
      freshPorts: true,
    });
    expect(failures).toEqual([]);
    // Fewer requests would prove little.
    expect(requests).toBeGreaterThan(100);
    expect(await countOrders(shop)).toBeGreaterThanOrEqual(before + requests);
    expect(await idsOf(shop, "db", "cache")).toEqual(stores);
  });
}

async function change(shop: SkepProject): Promise<void> {
  shop.write("app/migrations/2.sql", SECOND);
  shop.edit("nginx.conf", "X-Site one", "X-Site two");
  await shop.up();
  await expectServed(shop, "two", 2);

  const apps = await idsOf(shop, "app");
  shop.write("app/migrations/3.sql", FAILING);
  const { code, stdout, stderr } = await shop.tryUp();
  expect(code).not.toBe(0);
  expect(stdout + stderr).toContain('3.sql: ERROR:  relation "no_such_table" does not exist');
  await expectServed(shop, "two", 2);

  await shop.skepOk("stack", "rollback", "shop");
  await expectServed(shop, "two", 2);
  expect(await idsOf(shop, "app")).toEqual(apps);

  await shop.skepOk("stack", "rollback", "--to", "1", "shop");
  await expectServed(shop, "one", 1);
}

/** Asks every host, once the tasks of earlier versions have stopped. */
async function expectServed(shop: SkepProject, site: string, version: number): Promise<void> {
  const isSettled = async (): Promise<boolean> => (await idsOf(shop, "proxy", "app")).length === 4;
  await eventually("two proxies and two apps run", WAIT_MS, isSettled);
  for (const { address } of shop.hosts.nodes) {
    const answer = await shop.hosts.client.curl(`http://${address}:8000/`, "-i", "-m", "30");
    expect(answer).toContain(`X-Site: ${site}`);
    expect(answer).toContain(`version ${version}`);
  }
}

async function idsOf(shop: SkepProject, ...services: readonly string[]): Promise<string[]> {
  const containers = await Promise.all(services.map((service) => shop.running(service)));
  return containers.flat().map(({ Id }) => Id);
}

async function countOrders(shop: SkepProject): Promise<number> {
  const { host, Id } = await shop.newest("db", "running");
  const psql = ["psql", "-h", "127.0.0.1", "-Atc", "select count(*) from orders"];
  return Number(await host.engine("exec", Id, ...psql));
}
