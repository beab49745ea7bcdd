/** Control's requests, as they come over the wire. The leader checks them. */

import type { skep } from "../../proto/messages.ts";
import { type ApiCaller, formatApiCaller } from "../../shared/domain/api/api-caller.ts";
import { refuse } from "../../shared/util/document.ts";

const CREATED = ["service", "network", "secret", "config", "volume", "ui-token"] as const;
const UPDATED = ["service", "node", "cluster", "secret", "config", "volume"] as const;
type Removed = (typeof CREATED)[number] | "node";
const REMOVED: readonly Removed[] = [...CREATED, "node"];

/** Decoded messages have every field. */
export type DecodedRequest<Message> = {
  readonly [Field in Exclude<keyof Message, Unread>]-?: NonNullable<Message[Field]>;
};

/** Only the two ends of a forwarded call read the last two. */
type Unread = "$unknowns" | "takesRefusal" | "refusalJson";

/** Says who sends a write. The router adds it to each write of a route. */
export interface Sender {
  /** The name for histories. */
  readonly client?: string;
  /** The parameters of `Consent`, or empty. */
  readonly guard?: string;
  readonly accept?: string;
  /** For 0.7.0: the leader adds it to a write that a manager of that release has forwarded. */
  readonly isOfPreviousRelease?: boolean;
}

/** The leader takes no write without its caller, as `formatApiCaller` writes it. */
export interface Signed {
  readonly caller: string;
}

type Sent<Message> = Omit<DecodedRequest<Message>, keyof (Sender & Signed)> & Sender;

export interface CreateRequest extends Sent<skep.v1.CreateRequest.$Properties> {
  readonly kind: (typeof CREATED)[number];
}

export interface UpdateRequest extends Sent<skep.v1.UpdateRequest.$Properties> {
  readonly client: string;
  readonly kind: (typeof UPDATED)[number];
  readonly registryAuthFrom: "spec" | "previous-spec";
  readonly rollback: "" | "previous";
}

export interface RemoveRequest extends Sent<skep.v1.RemoveRequest.$Properties> {
  readonly kind: Removed;
}

export type UsageRequest = DecodedRequest<skep.v1.UsageQuery.$Properties>;

export type LiveUsageRequest = DecodedRequest<skep.v1.LiveUsageQuery.$Properties>;

export type ServiceActionRequest = Sent<skep.v1.ServiceActionRequest.$Properties>;

export type ServiceActionResult = DecodedRequest<skep.v1.ServiceActionResponse.$Properties>;

export interface ClusterActionRequest extends Sender {
  readonly action: string;
  readonly argumentsJson: Uint8Array;
  readonly subject?: string;
}

export type ClusterActionResult = DecodedRequest<skep.v1.ClusterActionResponse.$Properties>;

export type ReachTaskRequest = DecodedRequest<skep.v1.ReachTaskRequest.$Properties>;

export type CreateResult = DecodedRequest<skep.v1.CreateResponse.$Properties>;

export type UpdateResult = DecodedRequest<skep.v1.UpdateResponse.$Properties>;

export type UsageResult = DecodedRequest<skep.v1.UsageAnswer.$Properties>;

export const NO_BYTES: Uint8Array = new Uint8Array(0);

export function updateRequest(
  given: Pick<UpdateRequest, "kind" | "id" | "versionIndex" | "specJson"> & Partial<UpdateRequest>,
): UpdateRequest {
  return {
    registryAuth: NO_BYTES,
    registryAuthFrom: "spec",
    rollback: "",
    rotateWorkerToken: false,
    rotateManagerToken: false,
    rotateManagerUnlockKey: false,
    replaceData: false,
    client: "",
    ...given,
  };
}

export function checkCreate(
  request: DecodedRequest<skep.v1.CreateRequest.$Properties>,
): CreateRequest & Signed {
  return { ...request, kind: oneOf("kind", request.kind, CREATED) };
}

export function checkUpdate(
  request: DecodedRequest<skep.v1.UpdateRequest.$Properties>,
): UpdateRequest & Signed {
  const { kind, id, registryAuthFrom, rollback } = request;
  return {
    ...request,
    kind: oneOf("kind", kind, UPDATED),
    id: id || refuse("id", "expected a value"),
    registryAuthFrom: oneOf("registry_auth_from", registryAuthFrom || "spec", [
      "spec",
      "previous-spec",
    ]),
    rollback: rollback && oneOf("rollback", rollback, ["previous"]),
  };
}

export function checkRemove(
  request: DecodedRequest<skep.v1.RemoveRequest.$Properties>,
): RemoveRequest & Signed {
  const kind = oneOf("kind", request.kind, REMOVED);
  return { ...request, kind, id: request.id || refuse("id", "expected a value") };
}

const MAX_POINTS = 500;

export function checkLiveUsage(request: LiveUsageRequest): LiveUsageRequest {
  const { serviceId, fromMs, toMs, points } = request;
  if (serviceId === "") return request;
  if (!(points >= 1 && points <= MAX_POINTS)) refuse("points", `expected 1 to ${MAX_POINTS}`);
  if (!(fromMs < toMs)) refuse("from_ms", "expected a time before to_ms");
  return request;
}

function oneOf<const Value extends string>(
  field: string,
  value: string,
  values: readonly Value[],
): Value {
  const found = values.find((one) => one === value);
  return found ?? refuse(field, `${value}: expected one of ${values.join(", ")}`);
}

/** Returns requests whose writes say who sends them. */
export function sentBy(
  control: LeaderRequests<Signed>,
  caller: ApiCaller,
  more?: Sender,
): LeaderRequests {
  const sender = { ...more, caller: formatApiCaller(caller) };
  return {
    create: (request, signal) => control.create({ ...request, ...sender }, signal),
    update: (request, signal) => control.update({ ...request, ...sender }, signal),
    remove: (request, signal) => control.remove({ ...request, ...sender }, signal),
    actOnService: (request, signal) => control.actOnService({ ...request, ...sender }, signal),
    actOnCluster: (request, signal) => control.actOnCluster({ ...request, ...sender }, signal),
    usage: (request, signal) => control.usage(request, signal),
  };
}

/** Any manager takes these requests, and the leader answers them. */
export interface LeaderRequests<With = unknown> {
  readonly create: Ask<CreateRequest & With, CreateResult>;
  readonly update: Ask<UpdateRequest & With, UpdateResult>;
  readonly remove: Ask<RemoveRequest & With, void>;
  readonly actOnService: Ask<ServiceActionRequest & With, ServiceActionResult>;
  readonly actOnCluster: Ask<ClusterActionRequest & With, ClusterActionResult>;
  readonly usage: Ask<UsageRequest, Uint8Array>;
}

type Ask<Request, Result> = (request: Request, signal: AbortSignal) => Promise<Result>;
