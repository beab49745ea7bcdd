/** Registers a server's methods and handlers. */
import type { Method } from "../../../proto/method.ts";
import type { Caller } from "../../domain/api/caller.ts";
import { asClusterError, ClusterError, invariant, messageOf } from "../../util/errors.ts";
import type { Logger } from "../../util/logger.ts";
import type { PeerAddress } from "../listener/peer-address.ts";
import type { ServerCall } from "./server-call.ts";
import type { MessageStream } from "./stream.ts";

export interface CallContext {
  /** With the node's current role. */
  readonly caller: Caller;
  /** As the certificate states it, whatever has become of the node. */
  readonly certified: Caller;
  readonly peer: string;
  readonly from: PeerAddress;
  /** As the caller claims: any text. */
  readonly skepVersion: string;
  readonly signal: AbortSignal;
  /** Lets the caller send megabytes ahead on its connection, up to its `unreadBytes`. */
  readonly widenWindow?: () => void;
}

type Context = Omit<CallContext, "signal">;
/**
 * Returns the caller's current role, or throws. Called when a request is complete, because the
 * caller may have been removed during it.
 */
export type Admit = () => Context;

export interface ServedMethod {
  readonly method: Method<object, object>;
  readonly begin: (call: ServerCall<object, object>, admit: Admit) => void;
}

export interface ServedMethodsOptions {
  readonly log: Logger;
  readonly onCall?: (path: string, status: number, elapsedMs: number) => void;
}

export class ServedMethods {
  readonly #options: ServedMethodsOptions;
  readonly #methods = new Map<string, ServedMethod>();

  constructor(options: ServedMethodsOptions) {
    this.#options = options;
  }

  unary<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    handler: (request: Request, context: CallContext) => Promise<Response> | Response,
  ): void {
    invariant(!method.requestStream && !method.responseStream, `${method.path} is not unary`);
    const serve = async (
      request: Request,
      call: ServerCall<Request, Response>,
      admit: Admit,
    ): Promise<void> => {
      const startedAt = performance.now();
      let status = 0;
      try {
        call.send(await handler(request, { ...admit(), signal: call.signal }));
        call.end();
      } catch (error) {
        const failure = this.explain(method.path, error);
        status = failure.grpcStatus;
        call.fail(failure);
      }
      this.#options.onCall?.(method.path, status, performance.now() - startedAt);
    };
    this.#register(method, (call, admit) => {
      readOne(call, (request) => void serve(request, call, admit));
    });
  }

  stream<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    handler: (stream: MessageStream<Request, Response>, context: CallContext) => void,
  ): void {
    invariant(method.requestStream, `${method.path} has one request: use serverStream or unary`);
    invariant(method.responseStream, `${method.path} has one response: use clientStream`);
    this.#register(method, (call, admit) => {
      const context = { ...admit(), signal: call.signal };
      call.accept();
      handler(call, context);
    });
  }

  serverStream<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    handler: (
      request: Request,
      stream: MessageStream<never, Response>,
      context: CallContext,
    ) => void,
  ): void {
    invariant(!method.requestStream && method.responseStream, `${method.path}: wrong call type`);
    this.#register(method, (call, admit) => {
      call.accept();
      readOne(call, (request) => {
        const stream = call as unknown as MessageStream<never, Response>;
        handler(request, stream, { ...admit(), signal: call.signal });
      });
    });
  }

  clientStream<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    handler: (stream: MessageStream<Request, never>, context: CallContext) => Promise<Response>,
  ): void {
    invariant(method.requestStream && !method.responseStream, `${method.path}: wrong call type`);
    const serve = async (
      call: ServerCall<Request, Response>,
      context: CallContext,
    ): Promise<void> => {
      try {
        call.send(await handler(call as MessageStream<Request, never>, context));
        call.end();
      } catch (error) {
        call.fail(this.explain(method.path, error));
      }
    };
    this.#register(method, (call, admit) => void serve(call, { ...admit(), signal: call.signal }));
  }

  protected methodAt(path: string): ServedMethod {
    const served = this.#methods.get(path);
    if (served === undefined) throw new ClusterError("UNIMPLEMENTED", `no method ${path}`);
    return served;
  }

  #register<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    begin: (call: ServerCall<Request, Response>, admit: Admit) => void,
  ): void {
    invariant(!this.#methods.has(method.path), `${method.path} is registered twice`);
    // Each entry only gets its own messages.
    this.#methods.set(method.path, { method, begin } as unknown as ServedMethod);
  }

  /** Also logs bugs. */
  protected explain(path: string, error: unknown): ClusterError {
    if (!(error instanceof ClusterError)) {
      this.#options.log.error({ path, error: messageOf(error), cause: error }, "call failed");
    }
    return asClusterError(error);
  }
}

function readOne<Request extends object, Response extends object>(
  call: ServerCall<Request, Response>,
  then: (request: Request) => void,
): void {
  let request: Request | undefined;
  call.onMessage((message) => {
    if (request !== undefined) throw new ClusterError("INVALID_ARGUMENT", "a second request");
    request = message;
  });
  call.onEnd(() => {
    if (request === undefined) call.fail(new ClusterError("INVALID_ARGUMENT", "no request"));
    else then(request);
  });
}
