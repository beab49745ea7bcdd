/**
 * Does skepd's work on users' paths in a helper process.
 *
 * A call on a dead mount holds its thread for ever. Node.js has four threads for all files and name
 * lookups, and a process can't end while the kernel holds one of them. The helper has many threads,
 * and nobody waits for its end.
 */
import { setMaxListeners } from "node:events";
import { IS_BUILT, packageFile } from "../../shared/node/package-file.ts";
import { type StartedProgram, startProgram } from "../../shared/node/programs/start.ts";
import { Slots } from "../../shared/node/slots.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import { cached } from "../../shared/util/cached.ts";
import { ClusterError, isErrorCode, messageOf } from "../../shared/util/errors.ts";

/** Input and output must be plain data. Of an error, only the message and the code arrive. */
type Work<Input, Output> = (input: Input, signal: AbortSignal) => Promise<Output>;

/** When the signal aborts, the call rejects at once, although the work may go on. */
export type PathJob<Input, Output> = (input: Input, signal?: AbortSignal) => Promise<Output>;

/** A request without a name aborts the earlier one with its id. */
interface Request {
  readonly id: number;
  readonly name?: string;
  readonly input?: unknown;
}

interface Answer {
  readonly id: number;
  readonly output?: unknown;
  readonly error?: { readonly message: string; readonly code: string | undefined };
}

const THREADS = 128;
/** With more open calls than this, a new helper takes the next ones. */
const MAX_CALLS = 96;
/** A node at rest has no helper. */
const IDLE_MS = 10_000;

class Helper {
  readonly #child: StartedProgram;
  readonly #open = new Map<number, (answer: Answer) => void>();
  #lastId = 0;
  #idle: NodeJS.Timeout | undefined;

  constructor(program: string) {
    this.#child = startProgram([process.execPath, program], {
      env: { ...process.env, UV_THREADPOOL_SIZE: `${THREADS}` },
      // A helper that hangs must not keep skepd's outputs open.
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      serialization: "advanced",
      detached: true,
      isOwned: true,
    });
    const lost = (why: string): void => {
      const error = { message: `skepd's helper for files has ended: ${why}`, code: "UNAVAILABLE" };
      for (const [id, settle] of this.#open) settle({ id, error });
    };
    this.#child.on("message", (answer: Answer) => this.#open.get(answer.id)?.(answer));
    this.#child.on("error", ({ message }) => lost(message));
    this.#child.once("disconnect", () => lost("it was killed, perhaps for lack of memory"));
  }

  get hasRoom(): boolean {
    return this.#child.connected && this.#open.size < MAX_CALLS;
  }

  /** Settles only when the work has ended. */
  async call(name: string, input: unknown, signal: AbortSignal): Promise<unknown> {
    const id = ++this.#lastId;
    const abort = (): void => this.#send({ id });
    clearTimeout(this.#idle);
    signal.addEventListener("abort", abort, { once: true });
    const { output, error } = await new Promise<Answer>((resolve) => {
      this.#open.set(id, resolve);
      this.#send({ id, name, input });
    });
    signal.removeEventListener("abort", abort);
    this.#open.delete(id);
    if (this.#open.size === 0) this.#idle = setTimeout(() => this.close(), IDLE_MS).unref();
    if (error === undefined) return output;
    const { message, code = "" } = error;
    if (isErrorCode(code)) throw new ClusterError(code, message);
    throw Object.assign(new Error(message), { code: error.code });
  }

  /** Without the channel, an "error" or a "disconnect" ends the call. */
  #send(request: Request): void {
    if (this.#child.connected) this.#child.send(request);
  }

  close(): void {
    if (this.#child.connected) this.#child.disconnect();
  }
}

export class PathHelpers {
  readonly #program: string;
  /** Equal calls take turns, so that those on one dead path hold one thread together. */
  readonly #turns = new Map<string, { readonly slots: Slots; calls: number }>();
  #helper: Helper | undefined;

  constructor(program: string) {
    this.#program = program;
  }

  call(name: string, input: unknown, signal: AbortSignal): Promise<unknown> {
    const key = JSON.stringify([name, input]);
    const turn = cached(this.#turns, key, () => ({ slots: new Slots(1), calls: 0 }));
    turn.calls++;
    const done = turn.slots.run(signal, () => {
      if (this.#helper?.hasRoom !== true) this.#helper = new Helper(this.#program);
      return this.#helper.call(name, input, signal);
    });
    const leave = (): void => {
      if (--turn.calls === 0) this.#turns.delete(key);
    };
    return untilAborted(done.finally(leave), signal);
  }

  close(): void {
    this.#helper?.close();
  }
}

const JOBS = new Map<string, Work<never, unknown>>();
/** Undefined in the helper itself, and where the sources run, because the helper is built. */
let helpers = IS_BUILT
  ? new PathHelpers(packageFile("dist/agent/daemon/path-jobs/main.js"))
  : undefined;

/** Call this at the top of a module that agent/daemon/path-jobs/main.ts imports. */
export function pathJob<Input, Output>(
  name: string,
  work: Work<Input, Output>,
): PathJob<Input, Output> {
  JOBS.set(name, work);
  return async (input, signal = new AbortController().signal) => {
    signal.throwIfAborted();
    setMaxListeners(0, signal);
    if (helpers === undefined) return untilAborted(work(input, signal), signal);
    return (await helpers.call(name, input, signal)) as Output;
  };
}

/** Makes this process the helper, which ends with its channel to skepd. */
export function servePathJobs(): void {
  helpers = undefined;
  const running = new Map<number, AbortController>();
  const answerOf = async (id: number, name: string, input: unknown): Promise<Answer> => {
    const end = new AbortController();
    running.set(id, end);
    try {
      const work = JOBS.get(name);
      if (work === undefined) throw new Error(`no job ${name}. Restart skepd after an upgrade`);
      return { id, output: await work(input as never, end.signal) };
    } catch (error) {
      const { code } = error as { readonly code?: unknown };
      return { id, error: { message: messageOf(error), code: code?.toString() } };
    } finally {
      running.delete(id);
    }
  };
  process.on("message", ({ id, name, input }: Request) => {
    if (name === undefined) running.get(id)?.abort();
    else void answerOf(id, name, input).then((answer) => process.send?.(answer));
  });
  // An exit would wait for the threads.
  process.once("disconnect", () => process.kill(process.pid, "SIGKILL"));
}
