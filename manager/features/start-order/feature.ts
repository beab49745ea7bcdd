/** Starts and updates a service only after the services that it names. */

import { AFTER_LABEL, AFTER_UPDATES_LABEL } from "../../../shared/domain/labels/after-labels.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import { changeOf } from "../../api/event.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import type { ReadTx } from "../../store/types.ts";
import { releaseWaitingServices } from "./start-order-loop.ts";
import { admit, afterDeploy } from "./writes.ts";

export const START_ORDER: ManagerFeature = {
  labels: [AFTER_LABEL, AFTER_UPDATES_LABEL],
  admit,
  afterDeploy,
  duty: releaseWaitingServices,
  serviceEvent: (before, after) => changeOf("waitsfor", reasonOf(before), reasonOf(after)),
  metrics: () => ({ families }),
};

function reasonOf({ waitsFor, hold }: Service): string | undefined {
  return waitsFor ?? hold?.reason;
}

function families(tx: ReadTx): readonly MetricFamily[] {
  const samples = [...tx.all("service")].map((service) => ({
    labels: { service_id: service.id, service: service.spec.Name ?? "" },
    value: Number(reasonOf(service) !== undefined),
  }));
  const help = "1 for a service whose first start or update waits for another service.";
  return [gauge("skep_service_waiting", help, samples)];
}
