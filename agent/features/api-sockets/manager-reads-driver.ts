/** Passes the requests of tasks with `skep.api=read` to a manager that answers. */
import { Readable } from "node:stream";
import { readApiService } from "../../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../../shared/domain/api/caller.ts";
import { GrpcChannel } from "../../../shared/node/grpc/channel.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { TlsIdentity } from "../../../shared/node/tls.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { asClusterError, ClusterError } from "../../../shared/util/errors.ts";

export interface ManagerReadsOptions {
  readonly identity: Pick<TlsIdentity, "channelCredentials">;
  /** host:port of each. */
  readonly managers: () => readonly string[];
  readonly clock: Clock;
}

/** Long enough for an election, and for a silent manager to be noticed. */
const RETRY_FOR_MS = 15_000;
const RETRY_PAUSE_MS = 200;
const CONNECT_TIMEOUT_MS = 2_000;
const KEEPALIVE_MS = 5_000;
/** A manager lets a node wait that has asked much. */
const ANSWER_TIMEOUT_MS = 60_000;
const WINDOW_BYTES = 1 << 20;

export class ManagerReads {
  readonly #options: ManagerReadsOptions;
  /** All requests go to one manager until it fails. */
  #channel: GrpcChannel | undefined;
  #lastAddress: string | undefined;

  constructor(options: ManagerReadsOptions, signal: AbortSignal) {
    this.#options = options;
    signal.addEventListener("abort", () => this.#channel?.close(), { once: true });
  }

  /**
   * Resolves with the answer's body, which fails if the manager breaks off.
   * @throws the manager's refusal, or UNAVAILABLE if none answers
   */
  async get(target: string, signal: AbortSignal): Promise<Readable> {
    const { clock } = this.#options;
    const untilMs = clock.now() + RETRY_FOR_MS;
    for (;;) {
      signal.throwIfAborted();
      this.#channel ??= this.#toNextManager();
      const channel = this.#channel;
      try {
        return await this.#ask(channel, target, signal);
      } catch (cause) {
        const { code, message } = asClusterError(cause);
        if (code !== "UNAVAILABLE") throw cause;
        if (this.#channel === channel) this.#channel = undefined;
        channel.close();
        if (clock.now() >= untilMs) {
          throw new ClusterError("UNAVAILABLE", `no manager answers: ${message}`, { cause });
        }
        await sleep(clock, RETRY_PAUSE_MS, signal);
      }
    }
  }

  #toNextManager(): GrpcChannel {
    const all = this.#options.managers().filter((address) => address !== "");
    const address = all[(all.indexOf(this.#lastAddress ?? "") + 1) % all.length];
    if (address === undefined) throw new ClusterError("UNAVAILABLE", "this node knows no manager");
    this.#lastAddress = address;
    return new GrpcChannel({
      address,
      credentials: this.#options.identity.channelCredentials(),
      serverName: SERVER_NAMES.manager,
      keepaliveMs: KEEPALIVE_MS,
      windowBytes: WINDOW_BYTES,
    });
  }

  async #ask(channel: GrpcChannel, target: string, signal: AbortSignal): Promise<Readable> {
    const isUp = channel.connected || (await channel.connect(CONNECT_TIMEOUT_MS));
    // Another request may have closed the channel meanwhile.
    if (!isUp || channel !== this.#channel) {
      throw new ClusterError("UNAVAILABLE", `cannot connect to ${channel.address}`);
    }
    const call = channel.open(readApiService.get, { signal });
    const body = new Readable({ read: () => call.resume() });
    const late = new ClusterError("UNAVAILABLE", `${channel.address} did not answer`);
    const timer = this.#options.clock.after(ANSWER_TIMEOUT_MS, () => call.fail(late));
    return new Promise<Readable>((resolve, reject) => {
      let isWhole = false;
      call.onMessage(({ data, end }) => {
        resolve(body);
        if (data?.length && !body.push(data)) call.pause();
        if (!end) return;
        isWhole = true;
        body.push(null);
        call.end();
      });
      call.onClose((error) => {
        reject(error ?? late);
        if (!isWhole) body.destroy();
      });
      call.send({ target });
    }).finally(() => timer.cancel());
  }
}
