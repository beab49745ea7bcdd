/** Removes a service with the label `skep.expire` when that time has passed since its creation. */
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { DURATION, type Label } from "../../../shared/domain/labels/service-labels.ts";
import { gauge } from "../../../shared/util/metrics.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { json, read } from "../../api/route.ts";
import { runDuty } from "../../store/duty.ts";
import type { ReadTx } from "../../store/types.ts";

const EXPIRE_LABEL: Label<number> = {
  name: "skep.expire",
  level: 8,
  ...DURATION,
  about: "The service is removed after that time.",
};

function deadlines(tx: ReadTx): readonly { id: string; at: number }[] {
  return [...tx.all("service")].flatMap(({ id, meta, spec }) => {
    const lifeMs = labelOf(spec, EXPIRE_LABEL);
    return lifeMs === undefined ? [] : [{ id, at: meta.createdMs + lifeMs }];
  });
}

export const EXPIRY: ManagerFeature = {
  labels: [EXPIRE_LABEL],
  duty: ({ store, clock, logger }, signal) =>
    runDuty({ store, clock, logger }, signal, {
      apply: ({ table }) => table === "service",
      plan: (tx) => Math.min(...deadlines(tx).map(({ at }) => at)),
      execute: async (next) => {
        if (next > clock.now()) return Number.isFinite(next) ? next : null;
        await store.update((tx) => {
          for (const { id, at } of deadlines(tx)) if (at <= clock.now()) tx.remove("service", id);
        }, signal);
        return clock.now();
      },
      failure: "cannot remove expired services yet",
    }),
  routes: [
    {
      method: "GET",
      path: "/skep/v1/expiries",
      access: "read",
      handler: ({ signal }, ports) => read(ports, signal, (tx) => json(deadlines(tx))),
      page: true,
      plan: true,
      about: "Lists when services expire.",
    },
  ],
  metrics: () => ({
    families: (tx) => [gauge("skep_expiring", "Services that will expire.", deadlines(tx).length)],
  }),
};
