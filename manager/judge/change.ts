/** What a rule of the leader gets: what runs, what a client asks for, and facts. */

import type { ClientKind } from "../../shared/domain/api/findings.ts";
import type { Secret, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Harm, Rule } from "../../shared/node/judge.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { ErrorCode } from "../../shared/util/errors.ts";
import type { Change, ReadTx } from "../store/types.ts";
import type { ViewReader } from "../topics/duty-views.ts";

export type Intent =
  /** The client has read a spec and changed it. Any request that names no other intent counts as this. */
  | "edit"
  /** One service that the client has not read first, as `docker stack deploy` sends it from a file. */
  | "file"
  /** A whole stack. */
  | "deploy"
  | "rollback"
  /** A service from a Swarm, which has its ports and mounts already. */
  | "import"
  /** The user has typed these very values, for `skep env set` or `skep secret set`. */
  | "values"
  /** A one-off copy of a service. */
  | "run";

export interface ServiceChange {
  readonly name: string;
  /** Undefined for a new service. */
  readonly stored: Service | undefined;
  /** The client's spec. It still has the labels that end a protection, which are never stored. */
  readonly asked: ServiceSpec;
  /** Undefined if the request is invalid for a new service. */
  readonly service: Service | undefined;
}

/** Names something that a request has, and that the store does not show. Its identity is the key. */
export interface Fact<Value> {
  readonly name: string;
  /** Never set. It carries the value's type. */
  readonly is?: Value;
}

export interface ClientChange {
  readonly before: ReadTx;
  /** The state that the request would leave. */
  readonly after: ReadTx;
  readonly written: readonly Change[];
  /** Those to which the request gives a spec. */
  readonly services: readonly ServiceChange[];
  readonly intent: Intent;
  readonly client: ClientKind;
  readonly now: Instant;
  /** A check may ask nodes through these (inquiry.ts). */
  readonly views: ViewReader;
  readonly facts: <Value>(fact: Fact<Value>) => readonly Value[];
}

export interface ChangeRule extends Rule<ClientChange> {
  /** It only warns a client that can't say yes, and that warning has the way ahead. */
  readonly isMild?: true;
  /** Of the error, if the rule refuses. */
  readonly code?: ErrorCode;
  readonly reason?: "overtaken";
}

/** Makes a rule's check from that of one service, for the requests with these intents. */
export function eachService(
  intents: readonly Intent[],
  check: (service: ServiceChange, change: ClientChange) => readonly Omit<Harm, "name">[],
): ChangeRule["check"] {
  return (change) =>
    (intents.includes(change.intent) ? change.services : []).flatMap((one) =>
      check(one, change).map((harm) => ({ ...harm, name: one.name })),
    );
}

/** The intents of the requests in which a user has written the spec. */
export const WRITTEN_SPECS: readonly Intent[] = ["edit", "file", "deploy"];
/** Those of all requests that give a lasting service a spec. */
export const ALL_SPECS: readonly Intent[] = [...WRITTEN_SPECS, "rollback", "import", "values"];

/** Lists the versions that the request makes the newest ones of secrets that exist. */
export function renewedSecrets({ written, before }: ClientChange): readonly Secret[] {
  return written.flatMap(({ table, after }) => {
    if (table !== "secret" || after === undefined || after.replacedBy !== undefined) return [];
    const [newest] = before.by("secret", "name", after.spec.Name ?? "");
    return newest === undefined || newest.id === after.id ? [] : after;
  });
}
