/** Holds a request until a stack changes, so that a distant client need not ask again and again. */

import { MAX_CHANGE_WAIT_MS } from "../../../shared/domain/api/stack.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { QueryReader } from "../../../shared/node/docker-query.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { type HandlerOf, idOf, json } from "../../api/route.ts";
import type { Change } from "../../store/types.ts";
import { membersOf } from "./members.ts";

/** Needs no read barrier: the client reads the stack afterwards, whatever the answer is. */
export const awaitChange: HandlerOf<"GET /skep/v1/stacks/:id/change"> = async (
  request,
  { store },
) => {
  const after = numberIn(request.query, "after", Number.MAX_SAFE_INTEGER);
  const waitMs = numberIn(request.query, "ms", MAX_CHANGE_WAIT_MS);
  const isNew = ({ meta }: Service | Task): boolean => meta.versionIndex > after;
  const ids = new Set<string>();
  const { promise: changed, resolve: onChange } = Promise.withResolvers<void>();
  const { initial: hasChanged, subscription } = store.watch(
    (tx) => {
      const services = membersOf(tx, "service", idOf(request));
      for (const { id } of services) ids.add(id);
      return services.some((one) => isNew(one) || tx.by("task", "service", one.id).some(isNew));
    },
    ({ reset, changes }) => {
      if (reset || changes.some((change) => ids.has(serviceOf(change) ?? ""))) onChange();
    },
  );
  try {
    if (hasChanged) return json({ IsChanged: true });
    const waited = untilAborted(changed, withTimeout(request.signal, waitMs));
    return json({
      IsChanged: await waited.then(
        () => true,
        () => false,
      ),
    });
  } finally {
    subscription.close();
  }
};

function serviceOf(change: Change): string | undefined {
  if (change.table === "task") return (change.after ?? change.before).serviceId;
  return change.table === "service" ? (change.after ?? change.before).id : undefined;
}

function numberIn(query: QueryReader<"after" | "ms">, name: "after" | "ms", max: number): number {
  const text = query.get(name) ?? "0";
  if (/^\d{1,15}$/.test(text) && Number(text) <= max) return Number(text);
  return refuse(name, `${show(text)}: expected a whole number up to ${max}`);
}
