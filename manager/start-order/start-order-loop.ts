/** On the leader: keeps each waiting service's reason up to date, and releases the service. */
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceId } from "../../shared/ids.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { nameKey } from "../store/schema.ts";
import type { ReadTx } from "../store/types.ts";
import { updateInParts } from "../store/update-in-parts.ts";
import { dependenciesOf, reasonToWait } from "./start-order.ts";

export function releaseWaitingServices(options: DutyOptions, signal: AbortSignal): void {
  const { store } = options;
  const waiting = new Map<ServiceId, Service>();
  /** The names of the services that the waiting ones wait for. */
  let awaited: ReadonlySet<string> = new Set();
  const put = (service: Service): void => {
    if (service.waitsFor === undefined) waiting.delete(service.id);
    else waiting.set(service.id, service);
  };
  runDuty(options, signal, {
    load: (tx) => {
      waiting.clear();
      for (const service of tx.all("service")) put(service);
    },
    apply: ({ table, before, after }) => {
      if (table === "task") return awaited.has(nameKey((after ?? before).serviceName));
      if (table !== "service") return false;
      if (after === undefined) waiting.delete(before.id);
      else put(after);
      return true;
    },
    plan: (tx) => {
      awaited = new Set([...waiting.values()].flatMap(namesOf));
      return [...waiting.keys()].filter((id) => updated(tx, id) !== undefined);
    },
    execute: async (outdated) => {
      await updateInParts(store, outdated, signal, (tx, id) => {
        const change = updated(tx, id);
        if (change !== undefined) tx.update("service", change);
      });
      return null;
    },
    failure: "cannot release waiting services yet",
  });
}

function namesOf({ spec }: Service): readonly string[] {
  return dependenciesOf(spec).map(({ service }) => nameKey(service));
}

/** Returns the service with its present reason to wait, or undefined if that has not changed. */
function updated(tx: ReadTx, id: ServiceId): Service | undefined {
  const service = tx.get("service", id);
  if (service?.waitsFor === undefined) return undefined;
  const reason = reasonToWait(tx, service.spec);
  if (reason === service.waitsFor) return undefined;
  const { waitsFor, ...released } = service;
  return reason === undefined ? released : { ...service, waitsFor: reason };
}
