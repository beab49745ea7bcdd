/** The setting `metrics-port`, and the nodes that Prometheus can't scrape in spite of it. */
import { METRICS_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import { bareHost } from "../../../shared/util/host-port.ts";
import { requirePeers } from "../../api/node-versions.ts";
import type { CliContext } from "../../context/context.ts";
import { changeSpec, type Get } from "./cluster-spec.ts";

export async function unscrapedNotes(get: Get): Promise<readonly string[]> {
  const nodes = await get("/nodes");
  const groups = await get("/skep/v1/prometheus/targets");
  const ofNodes = groups.filter(({ labels }) => labels["__meta_skep_task_id"] === undefined);
  const hosts = new Map(
    ofNodes.map(({ labels, targets }) => [labels["__meta_skep_node_id"], targets.map(bareHost)]),
  );
  return nodes
    .filter(({ ID, Status }) => !hosts.get(ID)?.includes(Status.Addr ?? ""))
    .map(
      ({ ID, Description }) =>
        `${Description?.Hostname ?? ID} is not scraped: it has its own metrics-addr.`,
    );
}

export async function setMetricsPort(context: CliContext, Open: boolean): Promise<void> {
  const { Spec } = await context.api().call("/swarm");
  if (Open === (Spec.MetricsPort?.Open === true)) return;
  await requirePeers(context);
  await changeSpec(context, () => ({ MetricsPort: { Open } }));
  if (Open) context.note(`A firewall or a NAT must pass ${METRICS_PORT}/tcp between the nodes.\n`);
}
