/** Tells `docker events` and Prometheus of new certificates, of failures, and of each host's end. */
import type { AcmeFailure, AcmeFailureCause } from "../../../../shared/domain/objects.ts";
import { counter, gauge, type Sample } from "../../../../shared/util/metrics.ts";
import type { FeatureEvent } from "../../../api/event.ts";
import type { FeatureMetrics } from "../../../api/feature.ts";
import { timestamp } from "../../../api/json.ts";
import type { Change } from "../../../store/types.ts";
import { failureOf } from "./acme/schedule.ts";
import { accountOf, recordOf } from "./records.ts";
import { servedOf } from "./served.ts";
import { wantedOf } from "./wanted.ts";

/** A host whose DNS is wrong fails every few minutes, so only a new cause is an event. */
export function certificateEvent(change: Change): FeatureEvent | undefined {
  if (change.table !== "hostCertificate") return undefined;
  const { before, after } = change;
  const event = (action: FeatureEvent["action"], attributes: object): FeatureEvent => ({
    type: "certificate",
    action,
    attributes: { name: (after ?? before).id, ...attributes },
  });
  if (after === undefined) return before.issued && event("remove", {});
  const { issued } = after;
  if (issued !== undefined && issued.chainPem !== before?.issued?.chainPem) {
    const facts = { issuer: issued.issuer, expires: timestamp(issued.notAfterMs) };
    return event(before?.issued === undefined ? "create" : "update", facts);
  }
  const failure = newFailureOf(change);
  if (failure === undefined || failure.count > 1) return undefined;
  return event("update", { error: failure.message, retry: timestamp(failure.nextMs) });
}

function newFailureOf({ table, before, after }: Change): AcmeFailure | undefined {
  if (table !== "hostCertificate") return undefined;
  return after?.failure?.atMs === before?.failure?.atMs ? undefined : after?.failure;
}

export function certificateMetrics(): FeatureMetrics {
  const failures: Record<AcmeFailureCause, number> = {
    "self-check": 0,
    unreachable: 0,
    refused: 0,
    limited: 0,
  };
  return {
    record(change) {
      const failure = newFailureOf(change);
      if (failure !== undefined) failures[failure.cause]++;
    },
    families(tx, isLeader, now) {
      const account = accountOf(tx);
      const hosts = isLeader ? [...wantedOf(tx)] : [];
      if (hosts.length === 0) return [];
      const ends = hosts.flatMap(([host, want]): readonly Sample[] => {
        const endMs = servedOf(tx, host, want)?.certificate.notAfterMs;
        return endMs === undefined ? [] : [{ labels: { host }, value: endMs / 1_000 }];
      });
      const attempts = hosts.flatMap(([host, { source }]): readonly Sample[] => {
        if (source !== "acme" || account === undefined) return [];
        const failure = failureOf(recordOf(tx, host), account, now);
        return [{ labels: { host }, value: failure?.count ?? 0 }];
      });
      const byCause = Object.entries(failures).map(([cause, value]) => ({
        labels: { cause },
        value,
      }));
      return [
        gauge(
          "skep_http_certificate_expiry_timestamp_seconds",
          "When the certificate of a routed host expires.",
          ends,
        ),
        gauge(
          "skep_http_certificate_failed_attempts",
          "Attempts in a row that failed to get a routed host its certificate from the ACME CA.",
          attempts,
        ),
        counter(
          "skep_http_certificate_failures_total",
          "Failed attempts to get a certificate from the ACME CA.",
          byCause,
        ),
      ];
    },
  };
}
