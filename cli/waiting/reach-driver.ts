/** Tries the addresses of a stack that runs, and asks the nodes about those that don't answer. */
import { setMaxListeners } from "node:events";
import { connect } from "node:net";
import { cached } from "../../shared/util/cached.ts";
import { CliError } from "../base/exit.ts";
import { poll } from "../base/poll.ts";
import type { CliContext } from "../context/context.ts";
import { type Address, addressesIn } from "./addresses.ts";
import { listensForAll, type Reach, reachOf } from "./reach.ts";
import { readClusterHost } from "./read-driver.ts";
import { type ServiceProgress, WATCHING } from "./service-progress.ts";
import { runs, type Snapshot } from "./snapshot.ts";

const CONNECT_TIMEOUT_MS = 2_000;
/** An engine's proxy accepts each connection, and closes it at once if the task refuses. */
const STAYS_OPEN_MS = 200;
/** A server may listen a moment after its task counts as running. */
const RETRY_FOR_MS = 3_000;
const RETRY_PAUSE_MS = 300;
const ANSWER_MS = 5_000;

interface Try {
  isOver: boolean;
  open?: Address | undefined;
}

/** Tries a service's addresses as soon as its new tasks run, so that a developer need not wait. */
export class Reaches {
  readonly #context: CliContext;
  readonly #over = new AbortController();
  #host: Promise<string> | undefined;
  /** By a service's id and the ids of its running tasks. */
  readonly #tries = new Map<string, Try>();

  constructor(context: CliContext) {
    const signal = AbortSignal.any([context.signal, this.#over.signal]);
    // Each connection listens to it.
    setMaxListeners(0, signal);
    this.#context = { ...context, signal };
  }

  /** Names an address that has answered in the line of each service that is only watched. */
  withServing(services: readonly ServiceProgress[], snapshot: Snapshot): ServiceProgress[] {
    return services.map((one) => {
      const service = snapshot.services.get(one.id);
      if (service === undefined || one.watchedUntil === undefined) return one;
      const tasks = service.tasks.filter((task) => runs(task, snapshot)).map(({ ID }) => ID);
      const { open } = cached(this.#tries, [one.id, ...tasks].join(), () =>
        this.#begin({ ...snapshot, services: new Map([[one.id, service]]) }),
      );
      return open === undefined ? one : { ...one, text: `serves ${open.text}; ${WATCHING}` };
    });
  }

  /** True while `withServing` may soon have more to say. */
  get isTrying(): boolean {
    return [...this.#tries.values()].some(({ isOver }) => !isOver);
  }

  #begin(snapshot: Snapshot): Try {
    const found: Try = { isOver: false };
    void this.tryAll(snapshot)
      // The wait tries all addresses again at its end, and reports a failure then.
      .catch(() => [])
      .then((reaches) => {
        found.open = [...reaches].find(([, { kind }]) => kind === "open")?.[0];
        found.isOver = true;
      });
    return found;
  }

  async tryAll(snapshot: Snapshot): Promise<ReadonlyMap<Address, Reach>> {
    if (addressesIn(snapshot, "").length === 0) return new Map();
    this.#host ??= readClusterHost(this.#context, snapshot);
    return tryAddresses(this.#context, addressesIn(snapshot, await this.#host));
  }

  close(): void {
    this.#over.abort();
  }
}

export async function tryAddresses(
  context: CliContext,
  addresses: readonly Address[],
): Promise<ReadonlyMap<Address, Reach>> {
  const isOnNode = context.api().target.name.startsWith("unix:");
  const tried = addresses.map(
    async (address) => [address, await tryAddress(context, address, isOnNode)] as const,
  );
  return new Map(await Promise.all(tried));
}

async function tryAddress(context: CliContext, one: Address, isOnNode: boolean): Promise<Reach> {
  const { endpoint, behind } = one;
  if (endpoint === undefined || (endpoint.isLocal && !isOnNode)) {
    return reachOf(one, behind && (await listenersOf(context, behind)), { kind: "untried" });
  }
  const isServer = async (): Promise<boolean> =>
    behind === undefined || listensForAll(await listenersOf(context, behind));
  const answer = await poll(context, {
    everyMs: RETRY_PAUSE_MS,
    deadline: context.now() + RETRY_FOR_MS,
    ask: () => knock(endpoint, context.signal, isServer),
    until: (answer) => answer !== "refused",
  });
  if (answer === "accepted") return { kind: "open" };
  context.signal.throwIfAborted();
  if (answer === "unresolved")
    return { kind: "closed", why: "this machine finds no address for the name" };
  return reachOf(one, behind && (await listenersOf(context, behind)));
}

/** @param isServer if this returns true after the connection, no proxy is going to close it */
export function knock(
  { host, port }: { readonly host: string; readonly port: number },
  signal: AbortSignal,
  isServer: () => Promise<boolean>,
): Promise<"accepted" | "refused" | "unreachable" | "unresolved"> {
  return new Promise((resolve, reject) => {
    // Browsers and curl resolve such a name themselves, and many systems' resolvers don't know it.
    const name = host.endsWith(".localhost") ? "localhost" : host;
    const socket = connect({ host: name, port, signal, timeout: CONNECT_TIMEOUT_MS });
    const end = (answer: Parameters<typeof resolve>[0]): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.once("connect", () => {
      socket.setTimeout(STAYS_OPEN_MS);
      isServer().then((is) => is && end("accepted"), reject);
    });
    socket.once("timeout", () => end(socket.connecting ? "unreachable" : "accepted"));
    socket.once("data", () => end("accepted"));
    socket.once("end", () => end("refused"));
    socket.on("error", ({ code = "", syscall }: NodeJS.ErrnoException) => {
      if (syscall === "getaddrinfo") end("unresolved");
      else end(["ECONNREFUSED", "ECONNRESET"].includes(code) ? "refused" : "unreachable");
    });
  });
}

/** Returns undefined if the node can't tell, as one without an engine. */
async function listenersOf(
  { api, signal }: CliContext,
  { task, port }: NonNullable<Address["behind"]>,
): Promise<readonly string[] | undefined> {
  const path =
    `/containers/${task.Status.ContainerStatus?.ContainerID ?? task.ID}/listening` as const;
  try {
    type Answer = Readonly<Record<string, readonly string[]>>;
    return (await api().call<Answer>(path, { signal, timeoutMs: ANSWER_MS }))[`${port}/tcp`] ?? [];
  } catch (error) {
    if (error instanceof CliError && !signal.aborted) return undefined;
    throw error;
  }
}
