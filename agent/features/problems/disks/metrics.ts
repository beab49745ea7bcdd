/** Tells Prometheus how full the node's disks are. */
import type { DiskReport, DiskUse } from "../../../../shared/features/problems/disks-topic.ts";
import { gauge, type MetricFamily, type Sample } from "../../../../shared/util/metrics.ts";

export function diskFamilies(
  disks: ReadonlyMap<DiskUse, DiskReport | undefined>,
): readonly MetricFamily[] {
  const each = (field: "usedBytes" | "freeBytes"): readonly Sample[] =>
    [...disks].flatMap(([use, disk]) => (disk ? { labels: { use }, value: disk[field] } : []));
  return [
    gauge(
      "skep_node_disk_used_bytes",
      "Used space of a disk of skepd or the engine.",
      each("usedBytes"),
    ),
    gauge(
      "skep_node_disk_free_bytes",
      "Free space of that disk, without root's reserve.",
      each("freeBytes"),
    ),
  ];
}
