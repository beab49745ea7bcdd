/** Starts a service only after the services that it names. */
import { refuse, show } from "../../shared/document.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { gauge, type MetricFamily } from "../../shared/metrics.ts";
import { changeOf } from "../api/event.ts";
import type { ManagerFeature, ServiceWrite } from "../feature.ts";
import { isSame } from "../is-same.ts";
import type { ReadTx } from "../store/types.ts";
import { AFTER_LABEL, AFTER_UPDATES_LABEL } from "./labels.ts";
import { dependenciesOf, findCircle, reasonToWait } from "./start-order.ts";
import { releaseWaitingServices } from "./start-order-loop.ts";

export const START_ORDER: ManagerFeature = {
  labels: [AFTER_LABEL, AFTER_UPDATES_LABEL],
  admit,
  duty: releaseWaitingServices,
  serviceEvent: (before, after) => changeOf("waitsfor", before.waitsFor, after.waitsFor),
  metrics: () => ({ families }),
};

/** Refuses services that would wait for each other, and holds a new service that has to wait. */
function admit(tx: ReadTx, write: ServiceWrite): Service {
  const { service, stored } = write;
  const circle = mayCloseCircle(write) ? findCircle(tx, service.spec) : undefined;
  if (circle !== undefined) {
    const field = `Labels[${show(AFTER_LABEL.name)}]`;
    refuse(field, `these services would wait for each other: ${circle}`);
  }
  const waitsFor = stored === undefined ? reasonToWait(tx, service.spec) : undefined;
  return waitsFor === undefined ? service : { ...service, waitsFor };
}

/** A service that has started waits for no other, so the order that it keeps blocks nothing. */
function mayCloseCircle({ service, stored, isRollback }: ServiceWrite): boolean {
  if (stored === undefined || stored.waitsFor !== undefined) return true;
  return !isRollback && !isSame(dependenciesOf(service.spec), dependenciesOf(stored.spec));
}

function families(tx: ReadTx): readonly MetricFamily[] {
  const samples = [...tx.all("service")].map(({ id, spec, waitsFor }) => ({
    labels: { service_id: id, service: spec.Name ?? "" },
    value: Number(waitsFor !== undefined),
  }));
  const help = "1 for a service whose first start waits for another service.";
  return [gauge("skep_service_waiting", help, samples)];
}
