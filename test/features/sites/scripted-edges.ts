/** A cluster with the leader's real duties on virtual time, whose edges a test plays. */
import { networkFor } from "../../../manager/allocator/testing.ts";
import { reportHttp } from "../../../manager/features/sites/report.ts";
import { startSites } from "../../../manager/features/sites/sites-loop.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { member, OrderCluster } from "../../lib/order-cluster.ts";

export const site = (
  version: number,
  routes = "shop.test:80",
  more: ServiceSpec = {},
  script = "slow",
) => member("web", version, script, { ...more, Labels: { "skep.http": routes, ...more.Labels } });

/** Of the nodes a, b and c, only a is an edge. */
export async function world() {
  const cluster = await OrderCluster.start();
  const { store, clock } = cluster;
  const change = (id: string, Labels: object, skepVersion = "0.5.0") => {
    const { spec, description } = store.view((tx) => tx.get("node", id));
    const plugins = [{ type: "Network", name: "overlay" }];
    return cluster.changeNode(id, {
      spec: { ...spec, Labels },
      description: { ...description, networkHost: id, plugins, skepVersion },
    });
  };
  for (const id of ["a", "b", "c"]) await change(id, id === "a" ? { "skep.edge": "on" } : {});
  await store.update((tx) => tx.create("network", networkFor(tx, "in", { Ingress: true })));
  const { views } = cluster;
  const reports = new Map<string, Map<string, object>>();
  const edges = { orders: new Map(), onChange: (_id: string) => {}, lead: new AbortController() };
  const open = (_topic, onChange) => {
    edges.onChange = onChange;
    return {
      order: (orders) => Object.assign(edges, { orders }),
      reportsOf: (id) => reports.get(id) ?? new Map(),
    };
  };
  const elect = (): void => {
    edges.lead.abort();
    edges.lead = new AbortController();
    startSites({ store, clock, logger: silentLogger, views, topics: { open } }, edges.lead.signal);
  };
  elect();
  const orderOf = (name = "web"): SiteOrder => edges.orders.get("a")?.get(cluster.service(name).id);
  return {
    cluster,
    views,
    edges,
    change,
    elect,
    orderOf,
    report(id: string, key: string, row: object): void {
      reports.set(id, new Map(reports.get(id)).set(key, row));
      edges.onChange(id);
    },
    list: () => store.view((tx) => reportHttp(tx, views, clock.now())),
    onIngress: () =>
      store.view((tx) =>
        [...tx.all("node")].flatMap((one) => (one.attachments?.length ? one.id : [])),
      ),
    /** Returns what a request meets in each half second. */
    async visit(seconds: number, name = "web"): Promise<ReadonlySet<string>> {
      const met = new Set<string>();
      for (let step = 0; step < 2 * seconds; step++) {
        await cluster.run(0.5);
        met.add(cluster.running(name).length > 0 ? "task" : orderOf(name).holds ? "wait" : "503");
      }
      return met;
    },
  };
}

export async function serving(spec = site(1)) {
  const all = await world();
  await all.cluster.send(spec);
  await all.cluster.run(20);
  return all;
}
