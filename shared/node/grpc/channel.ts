/** A gRPC client for one peer. */
import type { ChannelCredentials, ClientDuplexStream, ClientOptions } from "@grpc/grpc-js";
import { Client, connectivityState } from "@grpc/grpc-js";
import type { Method } from "../../../proto/method.ts";
import type { ServerName } from "../../domain/api/caller.ts";
import { ClusterError } from "../../util/errors.ts";
import { fromStatus, requestMetadata } from "./status.ts";
import { ClientStream, type MessageStream } from "./stream.ts";

/** Only a snapshot's chunks come near this. */
export const MAX_MESSAGE_BYTES: number = 16 * 1024 * 1024;

const DEFAULT_TIMEOUT_MS = 20_000;

export interface ChannelOptions {
  /** host:port */
  readonly address: string;
  readonly credentials: ChannelCredentials;
  readonly serverName: ServerName;
  /** Silence before a ping, and then before giving up. */
  readonly keepaliveMs?: number;
  /** What the peer may send ahead, if it is much. HTTP/2's 64 KB are slow over a long distance. */
  readonly windowBytes?: number;
}

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Default 20 s, as in Swarm. */
  readonly timeoutMs?: number;
}

export class GrpcChannel {
  readonly address: string;
  readonly #client: Client;

  constructor(options: ChannelOptions) {
    this.address = options.address;
    this.#client = new Client(options.address, options.credentials, clientOptions(options));
  }

  call<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    request: Request,
    options: CallOptions = {},
  ): Promise<Response> {
    if (options.signal?.aborted === true) return Promise.reject(cancelled(options.signal));
    return new Promise((resolve, reject) => {
      const { signal } = options;
      const call = this.#client.makeUnaryRequest(
        method.path,
        method.requestSerialize,
        method.responseDeserialize,
        request,
        requestMetadata(),
        { deadline: Date.now() + (options.timeoutMs ?? DEFAULT_TIMEOUT_MS) },
        (error, response) => {
          signal?.removeEventListener("abort", cancel);
          if (error !== null)
            reject(signal?.aborted === true ? cancelled(signal) : fromStatus(error));
          else if (response === undefined) reject(new ClusterError("INTERNAL", "empty response"));
          else resolve(response);
        },
      );
      const cancel = (): void => call.cancel();
      signal?.addEventListener("abort", cancel, { once: true });
    });
  }

  open<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): MessageStream<Response, Request> {
    const call = this.#client.makeBidiStreamRequest(
      method.path,
      (message: Request | Buffer) =>
        Buffer.isBuffer(message) ? message : method.requestSerialize(message),
      method.responseDeserialize,
      requestMetadata(),
    );
    return clientStream(call, this.address, options.signal);
  }

  /** Connects without a call. Resolves with false after the timeout, or when it is closed. */
  connect(timeoutMs: number): Promise<boolean> {
    return new Promise((resolve) =>
      this.#client.waitForReady(Date.now() + timeoutMs, (error) => resolve(error === undefined)),
    );
  }

  get connected(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  close(): void {
    this.#client.close();
  }
}

function clientStream<Request extends object, Response extends object>(
  call: ClientDuplexStream<Request | Buffer, Response>,
  address: string,
  signal: AbortSignal | undefined,
): MessageStream<Response, Request> {
  const stream = new ClientStream<Response, Request>(call, address);
  const cancel = (): void => stream.fail(cancelled(signal));
  call.on("status", (status) => {
    signal?.removeEventListener("abort", cancel);
    // The status overtakes the few messages that a paused call holds. Reading delivers them.
    while (call.listenerCount("data") > 0 && call.readableLength > 0) call.read();
    stream.close(status.code === 0 ? undefined : fromStatus(status));
  });
  // Without a listener, the error would crash the process.
  call.on("error", () => {});
  if (signal?.aborted === true) cancel();
  else signal?.addEventListener("abort", cancel, { once: true });
  return stream;
}

function cancelled(signal: AbortSignal | undefined): ClusterError {
  return new ClusterError("CANCELLED", "the call was cancelled", { cause: signal?.reason });
}

function clientOptions(options: ChannelOptions): ClientOptions {
  const keepaliveMs = options.keepaliveMs ?? 10_000;
  return {
    "grpc.ssl_target_name_override": options.serverName,
    "grpc.default_authority": options.serverName,
    "grpc.keepalive_time_ms": keepaliveMs,
    "grpc.keepalive_timeout_ms": keepaliveMs,
    "grpc.max_receive_message_length": MAX_MESSAGE_BYTES,
    "grpc.max_send_message_length": MAX_MESSAGE_BYTES,
    "grpc.initial_reconnect_backoff_ms": 100,
    "grpc.max_reconnect_backoff_ms": 2_000,
    ...(options.windowBytes && { "grpc-node.flow_control_window": options.windowBytes }),
    // Ignore http_proxy, which is for images.
    "grpc.enable_http_proxy": 0,
    // Otherwise other channels' bursts could delay this one.
    "grpc.use_local_subchannel_pool": 1,
    // Callers decide what is safe to retry.
    "grpc.enable_retries": 0,
    "grpc.enable_channelz": 0,
    "grpc.service_config_disable_resolution": 1,
  };
}
