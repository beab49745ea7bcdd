/** Starts a name server's process, and ends those that other agents have left. */
import { packageFile } from "../../shared/node/package-file.ts";
import { type StartedProgram, startProgram } from "../../shared/node/programs/start.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { namespaceInode } from "../network/network-namespace-driver.ts";
import { endProcesses } from "../supervisor/leftovers-driver.ts";
import type { Child, ChildEvents } from "../supervisor/supervisor-loop.ts";
import type { FromNameServer, ToNameServer } from "./name-server-protocol.ts";

const PROGRAM = packageFile("dist/agent/name-server/main.js");
/**
 * Agents recognize a name server by this ending of one of its first four words. It never changes,
 * because a server outlives its agent, and the agent of any release must end it.
 */
const MARK = "/agent/network/names/main.js";
const MARKED_WORDS = 4;

/** A server that ignores SIGTERM is killed after this time. */
export const STOP_GRACE_MS = 2_000;

export interface NameServerProcessOptions {
  readonly nodeId: NodeId;
  /** The file of the network namespace to run in. Undefined means the agent's own. */
  readonly namespace: string | undefined;
  readonly logger: Logger;
  readonly onMessage: (message: FromNameServer) => void;
}

export class NameServerProcess implements Child {
  /** The host's end of the server's link, once it listens. Empty if the server did not start. */
  readonly device: Promise<string>;
  readonly #child: StartedProgram;
  readonly #logger: Logger;
  #unansweredPings = 0;

  /** @param events is told of the exit with a text such as "SIGKILL" or "exit code 1" */
  constructor(options: NameServerProcessOptions, events: ChildEvents<string>) {
    const { nodeId, namespace, logger, onMessage } = options;
    const node = [process.execPath, "--max-old-space-size=256", PROGRAM, MARK, nodeId];
    const words = namespace === undefined ? node : ["nsenter", `--net=${namespace}`, "--", ...node];
    const child = startProgram(words, {
      isOwned: true,
      detached: true,
      // The server outlives the agent. If it inherited the agent's pipes, their readers would hang.
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      serialization: "advanced",
    });
    this.#child = child;
    this.#logger = logger;
    child.unref();
    child.channel?.unref();
    child.on("error", (error) =>
      logger.warn({ err: messageOf(error) }, "the name server's process failed"),
    );
    this.device = new Promise<string>((resolve) => {
      child.on("message", (message: FromNameServer) => {
        this.#unansweredPings = 0;
        onMessage(message);
        if (message.kind !== "listening") return;
        events.ready();
        resolve(message.device);
      });
      child.once("disconnect", () => resolve(""));
      // "close" comes after the server's last message, which may say why it ends.
      child.once("close", (code, signal) => {
        resolve("");
        events.exited(signal ?? `exit code ${code}`);
      });
    });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  send(message: ToNameServer): void {
    if (!this.#child.connected) return;
    this.#child.send(message, (error) => {
      if (error === null) return;
      this.#logger.debug({ err: messageOf(error) }, "cannot send to the name server");
    });
  }

  /** Asks the server for a sign of life. Returns how many earlier requests it has not answered. */
  ping(): number {
    this.send({ kind: "ping" });
    return this.#unansweredPings++;
  }

  /** Lets the server run on alone. It answers from its last state while containers use it. */
  disconnect(): void {
    if (this.#child.connected) this.#child.disconnect();
  }

  askToStop(): void {
    this.#child.kill("SIGTERM");
  }

  kill(): void {
    this.#child.kill("SIGKILL");
  }
}

/**
 * Ends the name servers in a network namespace, also those of other installations.
 * @param spared is the process of the server that takes over
 */
export async function endNameServers(inode: number | undefined, spared?: number): Promise<void> {
  const isServer = (words: readonly string[], pid: number): boolean =>
    pid !== spared &&
    words.slice(0, MARKED_WORDS).some((word) => word.endsWith(MARK)) &&
    namespaceInode(pid) === inode;
  await endProcesses(isServer, [
    { signal: "SIGTERM", withinMs: STOP_GRACE_MS },
    { signal: "SIGKILL", withinMs: STOP_GRACE_MS },
  ]);
}
