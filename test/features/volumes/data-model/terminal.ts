/** Runs the real `skep` in this process, against the cluster's routes and on its clock. */

import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { type Command, CommanderError } from "commander";
import { asCliError, CliError, EXIT, RefusalError } from "../../../../cli/base/exit.ts";
import {
  type ApiClient,
  type CallOptions,
  errorOf,
} from "../../../../cli/connection/api-client.ts";
import type { CliContext } from "../../../../cli/context/context.ts";
import { travel } from "../../../../cli/features/migration/move/travel-driver.ts";
import { programFor } from "../../../../cli/program/program.ts";
import { AS_SKEPD, CALLER_HEADER } from "../../../../shared/domain/api/api-caller.ts";
import { jsonBytes } from "../../../../shared/domain/api/json-bytes.ts";
import { NODE_CALLS, NODES_PATH } from "../../../../shared/features/migration/api.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { refusalOf } from "../../../../shared/util/errors.ts";
import type { DataCluster } from "./data-cluster.ts";
import type { Swarm } from "./swarm.ts";

export interface Outcome {
  readonly exitCode: number;
  readonly stdout: string;
  /** Both streams, and the error. */
  readonly text: string;
}

export type Call = (path: string, options: CallOptions) => Promise<unknown>;

const MIGRATE_TIMEOUT_MS = 30_000;
/** The operator interrupts a command that takes longer. */
const CTRL_C_MS = 120_000;
const NODE_CALL = new RegExp(`^${NODES_PATH}/(\\w+)(/\\w+)(.*)$`);

export class Terminal {
  swarm: Swarm | undefined;
  /** Gets each request in place of the manager. */
  skepd: { readonly call: Call } | undefined;
  /** Name the caller of each request. */
  headers: Readonly<Record<string, string>> = { [CALLER_HEADER]: AS_SKEPD[CALLER_HEADER] };
  /** Hears each request to the manager, with its status if it is refused. */
  onAnswer: (method: string, path: string, refusal?: number) => void = () => {};
  readonly #cluster: DataCluster;
  readonly #context: CliContext;
  #program: Command | undefined;
  #interrupt = new AbortController();
  #printed = { stdout: "", text: "" };
  #onPrint: (text: string) => void = () => {};

  constructor(cluster: DataCluster) {
    this.#cluster = cluster;
    const note = (sentence: string): void => {
      const text = sentence;
      this.#printed.text += text;
      this.#onPrint(text);
    };
    const write = (text: string): void => {
      this.#printed.stdout += text;
      note(text);
    };
    const interrupt = (): AbortSignal => this.#interrupt.signal;
    this.#context = {
      api: () => this.api,
      dockerFlags: () => [],
      address: (command) => command,
      write,
      raw: write,
      note,
      rawNote: note,
      interactive: false,
      screen: "none",
      get signal() {
        return interrupt();
      },
      finishFirst: () => {},
      now: () => cluster.clock.now(),
      accepted: new Set(),
    };
  }

  readonly api: Pick<ApiClient, "call" | "callBelow" | "find" | "logInEarly" | "target"> = {
    target: { name: "the model", address: { kind: "unix", path: "" } },
    logInEarly: () => {},
    call: (path, options = {}) => this.skepd?.call(path, options) ?? this.#call(path, options),
    callBelow: (engine) => (path, options) => this.api.call(engine + path, options),
    find: (path) =>
      this.api.call(path).catch((error) => {
        if (error.exitCode !== EXIT.notFound) throw error;
      }),
  };

  readonly callManager: Call = (path, options) => this.#call(path, options);

  async #call(path: string, options: CallOptions) {
    const [, nodeId, call, rest = ""] = NODE_CALL.exec(path) ?? [];
    if (nodeId !== undefined) {
      const host = this.#cluster.hosts.find((one) => one.nodeId === nodeId && one.isOn);
      if (host === undefined) throw new CliError(EXIT.unavailable, "the node is not connected");
      return call === NODE_CALLS.engine ? this.swarm?.call(host, rest, options) : [];
    }
    const { method = "GET", query = {}, body } = options;
    const given = Object.entries(query).filter(([, value]) => value !== undefined);
    const url = given.length === 0 ? path : `${path}?${new URLSearchParams(given)}`;
    const bytes = body === undefined ? new Uint8Array() : jsonBytes(body);
    try {
      const request = {
        header: (name: string) => this.headers[name],
        body: bytes,
        signal: new AbortController().signal,
      };
      const answer = await this.#cluster.route(method, url)(request);
      this.onAnswer(method, path);
      if (answer.kind === "list") return JSON.parse([...answer.parts].join(""));
      if (answer.kind !== "json") return "";
      if (answer.status < 400) return JSON.parse(JSON.stringify(answer.value));
      // A plan answers with its refusals.
      throw errorOf({ status: answer.status, ...answer.value });
    } catch (error) {
      if (error instanceof RefusalError) throw error;
      if (error instanceof TypeError || error?.cause instanceof TypeError) throw error;
      const refusal = refusalOf(error);
      this.onAnswer(method, path, refusal.status);
      throw errorOf(refusal);
    }
  }

  /** @param words follow `skep` */
  skep(words: readonly string[], onPrint: (text: string) => void = () => {}): Promise<Outcome> {
    this.#onPrint = onPrint;
    if (words[0] === "migrate") return this.run((context) => this.#migrate(context, words));
    return this.run(async (context) => {
      if (this.#program === undefined) {
        this.#program = programFor(context);
        // The subcommands share this object with the program.
        this.#program.configureOutput().writeErr = context.note;
      }
      await this.#program.parseAsync([...words], { from: "user" });
    });
  }

  /** The command itself would open the socket of this machine's engine. */
  #migrate(context: CliContext, words: readonly string[]): Promise<void> {
    const { manager } = this.#cluster;
    return travel(context, {
      to: words[1] === "move" ? "skep" : "swarm",
      names: [],
      engine: { call: (path, options) => this.swarm?.call(manager, path, options) },
      timeoutMs: MIGRATE_TIMEOUT_MS,
      asks: false,
      isForced: words.includes("--force"),
      signal: context.signal,
    });
  }

  /** Time passes while the command waits. */
  async run(command: (context: CliContext) => Promise<unknown>): Promise<Outcome> {
    const { clock } = this.#cluster;
    const real = timers.setTimeout;
    timers.setTimeout = async (ms, value, { signal } = {}) => {
      await sleep(clock, ms, signal);
      signal?.throwIfAborted();
      return value;
    };
    syncBuiltinESMExports();
    performance.now = () => clock.now();
    this.#printed = { stdout: "", text: "" };
    this.#interrupt = new AbortController();
    this.#context.accepted.clear();
    const ctrlC = clock.after(CTRL_C_MS, () => this.#interrupt.abort());
    try {
      await this.#cluster.during(command(this.#context));
      return { exitCode: EXIT.ok, ...this.#printed };
    } catch (error) {
      if (error instanceof CommanderError) return { exitCode: EXIT.usage, ...this.#printed };
      if (this.#interrupt.signal.aborted) return { exitCode: EXIT.interrupted, ...this.#printed };
      const known = asCliError(error);
      if (known === undefined) throw error;
      const { stdout, text } = this.#printed;
      return { exitCode: known.exitCode, stdout, text: text + known.message };
    } finally {
      ctrlC.cancel();
      timers.setTimeout = real;
      syncBuiltinESMExports();
      Reflect.deleteProperty(performance, "now");
    }
  }
}
