import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceId } from "../../shared/ids.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { nameKey } from "../store/schema.ts";
import type { ReadTx } from "../store/types.ts";
import { updateInParts } from "../store/update-in-parts.ts";
import { dependenciesOf, reasonToWait } from "./start-order.ts";

export function startStartOrder(options: DutyOptions, signal: AbortSignal): void {
  const { store } = options;
  const waiting = new Map<ServiceId, Service>();
  /** The names of the services that they wait for. */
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
      return [...waiting.keys()].filter((id) => changeOf(tx, id) !== undefined);
    },
    execute: async (outdated) => {
      await updateInParts(store, outdated, signal, (tx, id) => {
        const change = changeOf(tx, id);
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

/** The service with today's reason to wait, or without one; undefined if nothing changes. */
function changeOf(tx: ReadTx, id: ServiceId): Service | undefined {
  const service = tx.get("service", id);
  if (service?.waitsFor === undefined) return undefined;
  const reason = reasonToWait(tx, service.spec);
  if (reason === service.waitsFor) return undefined;
  const { waitsFor, ...released } = service;
  return reason === undefined ? released : { ...service, waitsFor: reason };
}
