/** Defines routes, requests and answers as plain values that do not depend on a socket. */

import type { SkepRoutes } from "../../shared/contract/contract.ts";
import type { AnswerOf, ParameterOf, StatusOf } from "../../shared/contract/lookup.ts";
import type { Bytes, Empty } from "../../shared/contract/media.ts";
import type { ApiCaller } from "../../shared/domain/api/api-caller.ts";
import type { ApiVersion } from "../../shared/domain/api/docker-api.ts";
import type { RouteFacts } from "../../shared/domain/routes/route-facts.ts";
import type { QueryReader } from "../../shared/node/docker-query.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { ReadTx } from "../store/types.ts";
import type { GatewayPorts } from "./ports.ts";
import { asRpcError } from "./refusal.ts";
import { REQUEST_TIMEOUT_MS } from "./timeout.ts";

/** A function that reads the query names its parameters, as in `ApiRequest<"force">`. */
export interface ApiRequest<Parameter extends string = never> {
  /** The URL as the client sent it. */
  readonly url: string;
  /** The parameters in the route's path, such as `id`, with percent escapes decoded. */
  readonly params: Readonly<Record<string, string | undefined>>;
  readonly query: QueryReader<Parameter>;
  readonly header: (name: string) => string | undefined;
  readonly caller: ApiCaller;
  readonly body: Uint8Array;
  readonly version: ApiVersion;
  readonly signal: AbortSignal;
  readonly now: Instant;
}

export interface JsonAnswer<Value, Status extends number = 200> {
  readonly kind: "json";
  readonly status: Status;
  readonly value: Value;
}

/** The text of a JSON array that may be long. Each part is rendered when it is read. */
export interface ListAnswer {
  readonly kind: "list";
  readonly parts: Iterable<string>;
}

export interface EmptyAnswer<Status extends number = number> {
  readonly kind: "empty";
  readonly status: Status;
}

export type RawAnswer =
  | { readonly kind: "text"; readonly status: number; readonly text: string }
  | {
      readonly kind: "stream";
      readonly contentType: string;
      readonly chunks: AsyncIterable<Uint8Array>;
    };

export type ApiAnswer = JsonAnswer<unknown, number> | ListAnswer | EmptyAnswer | RawAnswer;

/** How a handler gives an answer that the contract describes. */
type Reply<Answer, Status extends number> =
  | (Answer extends Empty ? EmptyAnswer<Status> : Answer extends Bytes<string> ? RawAnswer : never)
  | JsonAnswer<Exclude<Answer, Bytes<string>>, Status>;

export type Handler<Answer extends ApiAnswer = ApiAnswer, Parameter extends string = string> = (
  request: ApiRequest<Parameter>,
  ports: GatewayPorts,
) => Promise<Answer>;

/** A handler that audits a refusal returns it, because the audit would record a thrown one again. */
export type Denial = JsonAnswer<{ readonly message: string }, 401 | 403>;

type DenyingRoute =
  `POST /skep/v1/${"access/oidc" | `stacks/:id/${"deploy" | "rollback" | "run" | "variables"}`}`;

/** The handler of one of Skep's own routes, such as `HandlerOf<"GET /skep/v1/task-limit">`. */
export type HandlerOf<Name extends keyof SkepRoutes> = Handler<
  Reply<AnswerOf<Name>, StatusOf<Name>> | (Name extends DenyingRoute ? Denial : never),
  ParameterOf<Name>
>;

interface Declaration<Method, Path extends string, Handle> extends Omit<RouteFacts, "method"> {
  /** A route for GET answers HEAD too. */
  readonly method: Method;
  readonly path: Path;
  readonly handler: Handle;
  /** True if skepd may also call the route for a client that has proved nothing. */
  readonly isPublic?: true;
}

type SkepRoute<Name = keyof SkepRoutes> = Name extends `${infer Method} ${infer Path}`
  ? Declaration<Method, Path, HandlerOf<Name & keyof SkepRoutes>>
  : never;

/** Docker's routes, and those that only skepd calls, are no part of Skep's contract. */
type OtherPath = `/${
  | ("_ping" | "agent" | "healthz" | "metrics" | "readyz" | "events" | "version")
  | (
      | "configs"
      | "networks"
      | "nodes"
      | "secrets"
      | "services"
      | "swarm"
      | "tasks"
      | "volumes"
    )}${string}`;

export type Route = SkepRoute | Declaration<"GET" | "POST" | "PUT" | "DELETE", OtherPath, Handler>;

/** The value's type comes from the handler's, so that a field outside the contract is an error. */
export function json<Value>(value: NoInfer<Value>): JsonAnswer<Value>;
export function json<Value, Status extends number>(
  value: NoInfer<Value>,
  status: Status,
): JsonAnswer<Value, Status>;
export function json(value: unknown, status = 200): JsonAnswer<unknown, number> {
  return { kind: "json", status, value };
}

/** A part of a list covers this many items, which take a few milliseconds to render. */
const ITEMS_A_PART = 200;

/**
 * Answers with a JSON array that is rendered part by part. The arguments are used after this
 * function has returned, so they may read only a frozen state.
 * @param render returns the JSON text of one item
 */
export function list<Item>(
  items: Iterable<Item>,
  render: (item: Item) => string,
  matches: (item: Item) => boolean = () => true,
): ListAnswer {
  function* parts(): Iterable<string> {
    let [part, separator, seen] = ["[", "", 0];
    for (const item of items) {
      if (matches(item)) {
        part += separator + render(item);
        separator = ",";
      }
      if (++seen % ITEMS_A_PART !== 0) continue;
      yield part;
      part = "";
    }
    yield `${part}]\n`;
  }
  return { kind: "list", parts: parts() };
}

export function empty<Status extends number>(status: Status): EmptyAnswer<Status> {
  return { kind: "empty", status };
}

/** Calls `look` on a state of the store that is at least as new as the request. */
export async function read<R>(
  ports: GatewayPorts,
  signal: AbortSignal,
  look: (tx: ReadTx) => R,
): Promise<R> {
  if (ports.passesBarrier === true) return ports.store.view(look);
  try {
    await ports.consensus.readBarrier(withTimeout(signal, REQUEST_TIMEOUT_MS));
  } catch (error) {
    throw asRpcError(error);
  }
  return ports.store.view(look);
}

export async function write<R>(call: Promise<R>): Promise<R> {
  try {
    return await call;
  } catch (error) {
    throw asRpcError(error);
  }
}

export function idOf(request: ApiRequest): string {
  return request.params["id"] ?? "";
}
