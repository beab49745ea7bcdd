/** Records a request's refusal, and lets its handler record what is no write. */

import { type ApiCaller, accessIdOf } from "../../../shared/domain/api/api-caller.ts";
import { withoutRpcPrefix } from "../../../shared/domain/api/rpc-prefix.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { newId, type ServiceId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import type { AuditNote, GatewayPorts } from "../../api/ports.ts";
import { concernedByLogin, concernedByService } from "./concerned.ts";
import { nameRequest } from "./name-request.ts";
import { NOTES } from "./notes-loop.ts";
import { headOf, keepMsOf } from "./records.ts";

const MAX_REFUSAL = 600;

/** These routes give away the cluster's keys, or change it without a client's write. */
const NOTED_PATHS: ReadonlySet<string> = new Set([
  "/swarm/unlockkey",
  "/skep/v1/backup",
  "/skep/v1/backup/sheet",
  "/skep/v1/raft/members/:id/backup",
  "/skep/v1/raft/repair",
]);

export const noteRequest: NonNullable<ManagerFeature["aroundRequest"]> = async (
  route,
  request,
  ports,
  next,
) => {
  const audit = (note: AuditNote): void => record(ports, note.caller ?? request.caller, note);
  const noteCall = (refusal?: string): void => {
    const asked = ports.store.view((tx) =>
      nameRequest(tx, route, request, concernedByLogin(tx, accessIdOf(request.caller)).owners),
    );
    audit({ ...asked, ...(refusal && { refusal }) });
  };
  try {
    const answer = await next({ ...ports, audit });
    if (NOTED_PATHS.has(route.path)) noteCall();
    return answer;
  } catch (error) {
    // Other refusals may quote a variable's value.
    const code = error instanceof ClusterError ? error.code : undefined;
    const isDenied = code === "PERMISSION_DENIED" || code === "UNAUTHENTICATED";
    if (isDenied && error instanceof Error) noteCall(withoutRpcPrefix(error.message));
    throw error;
  }
};

function record({ store, views, now }: GatewayPorts, caller: ApiCaller, note: AuditNote): void {
  const notes = views?.read(NOTES);
  if (notes === undefined || caller.kind === "skep" || store.view(keepMsOf) === undefined) return;
  const { refusal, serviceId } = note;
  const concerned = store.view((tx) =>
    serviceId === undefined || refusal !== undefined
      ? concernedByLogin(tx, accessIdOf(caller))
      : concernedByService(tx, tx.get("service", serviceId as ServiceId)),
  );
  // Strangers choose their own names, so their refusals share one limit.
  const sender = accessIdOf(caller) ?? (refusal === undefined ? caller.name : "");
  notes.add(`${refusal === undefined ? "call" : "refusal"} ${sender}`, {
    ...headOf(caller, note, now(), newId(notes.ports.rng)),
    ...concerned,
    ...(refusal !== undefined && { refusal: plainLine(refusal, MAX_REFUSAL) }),
    changes: [],
  });
}
