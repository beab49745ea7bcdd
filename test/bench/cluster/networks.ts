/** With `--networks`: each service of the burst has an overlay of its own, and every tenth a route. */
import { eventually } from "../../lib/wait.ts";
import type { BenchCluster } from "./bench-cluster.ts";

const EDGES = 3;
const ROUTED_EVERY = 10;
/** The single services share this one. */
const SHARED = "shared";
const BOUND_MS = 60_000;

/** The fields of a service's spec. Names below `.test` get their certificates from the local CA. */
export function networkingOf(service: string) {
  const [, number] = /^burst-(\d+)$/.exec(service) ?? [];
  const isRouted = Number(number) % ROUTED_EVERY === 0;
  return {
    Networks: [{ Target: number === undefined ? SHARED : service }],
    Labels: isRouted ? { "skep.http": `${service}.test:8080` } : {},
  };
}

export async function createNetworks(cluster: BenchCluster, services: number): Promise<void> {
  const { api } = cluster.leader;
  const create = (Name: string, Subnet?: string, Ingress = false): Promise<unknown> => {
    const IPAM = Subnet && { Config: [{ Subnet }] };
    const body = { Name, Driver: "overlay", Ingress, IPAM };
    return api.call("/networks/create", { method: "POST", body });
  };
  // The default has room for 250 nodes and tasks.
  await api.call("/networks/ingress", { method: "DELETE" });
  await eventually("a larger ingress network", BOUND_MS, () =>
    create("ingress", "10.255.0.0/16", true),
  );
  await create(SHARED, "10.254.0.0/16");
  const workers = await api.call("/nodes", { query: { filters: '{"role":["worker"]}' } });
  for (const { ID, Version, Spec } of workers.slice(0, EDGES)) {
    const body = { ...Spec, Labels: { "skep.edge": "on" } };
    await api.call(`/nodes/${ID}/update`, {
      method: "POST",
      query: { version: Version.Index },
      body,
    });
  }
  const { leader } = await cluster.measure("networks", async () => {
    for (let at = 0; at < services; at++) await create(`burst-${at}`);
  });
  cluster.turn.print(`${services} networks are created: ${leader.cpuMs} ms of the leader's CPU`);
}
