/** Publishes what the requests say about each site's last update. */

import { errorShareOf } from "../../../../shared/domain/specs/update-requests.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { gauge, type MetricFamily } from "../../../../shared/util/metrics.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { ViewReader } from "../../../topics/duty-views.ts";
import { ANSWER_BOOK } from "./answer-book.ts";

const VERSIONS = ["new", "old"] as const;

export function trialFamilies(tx: ReadTx, now: Instant, views: ViewReader): MetricFamily[] {
  const book = views.read(ANSWER_BOOK);
  const rows = sitesIn(tx).flatMap((service) => {
    const requests = book?.verdictOf(service, now) ?? service.updateStatus?.requests;
    if (requests === undefined) return [];
    const name = service.spec.Name ?? "";
    return VERSIONS.map((version) => ({
      labels: { service: name, version },
      ...requests[version],
    }));
  });
  return [
    gauge(
      "skep_service_update_requests",
      "Requests by which a site's last update is judged, for its new and its old version.",
      rows.map(({ labels, answers }) => ({ labels, value: answers })),
    ),
    gauge(
      "skep_service_update_error_ratio",
      "The share of those requests that the version has answered with an error.",
      rows.map((row) => ({ labels: row.labels, value: errorShareOf(row) })),
    ),
  ];
}
