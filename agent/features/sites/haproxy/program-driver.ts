/**
 * Finds the system's HAProxy and starts it as a daemon, which outlives skepd. Its folder has the
 * socket, the jail and, only during a start, the configuration and the keys.
 */
import { generateKeyPairSync } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod, mkdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { findCommand } from "../../../../shared/node/programs/find.ts";
import { outputOf, ProgramError } from "../../../../shared/node/programs/run.ts";
import {
  distinguishedName,
  KEY_USAGE,
  spkiOf,
  writeCertificate,
} from "../../../../shared/node/x509.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../../shared/util/errors.ts";
import { DAY_MS } from "../../../../shared/util/time-units.ts";
import { findEdgeUser } from "../../../network/edge-user-driver.ts";
import { ensureMemory, isMemory } from "../../../runtime/files-driver.ts";
import { isAnyPortTaken } from "../../../sockets/listening-driver.ts";
import { type EndStep, endProcesses } from "../../../supervisor/leftovers-driver.ts";
import { INSTALL_HINT, isSupported, type Machine, type Trouble } from "../plan-launch.ts";
import {
  CONFIGURATION_FILE,
  type Content,
  type Frame,
  filesOf,
  type Ports,
} from "./configuration.ts";

export interface ProgramOptions {
  /** A folder below skepd's exec root. */
  readonly folder: string;
  readonly ports: Ports;
  /** A process of the engine's network namespace, if that is not skepd's own. */
  readonly namespacePid: string | undefined;
  /** Where to look for HAProxy, instead of PATH. */
  readonly programFolders?: readonly string[];
}

/** HAProxy needs a few seconds for a thousand certificates. */
const START_BOUND_MS = 120_000;
const VERSION_BOUND_MS = 10_000;
/** Each thread costs memory for every task, and an edge shares its machine with tasks. */
const MOST_THREADS = 8;
const NOBODY = { uid: 65_534, gid: 65_534 };
/** HAProxy must not get systemd's socket, on which it would report as skepd. */
const ENV = { PATH: process.env["PATH"] };

export class Program {
  readonly adminSocket: string;
  readonly #options: ProgramOptions;
  readonly #pidFile: string;
  readonly #staging: string;
  #known: { readonly programId: string; readonly version: string } | undefined;

  constructor(options: ProgramOptions) {
    this.#options = options;
    this.adminSocket = join(options.folder, "admin.sock");
    this.#pidFile = join(options.folder, "haproxy.pid");
    this.#staging = join(options.folder, "start");
  }

  get ports(): Ports {
    return this.#options.ports;
  }

  /** False if no HAProxy has been started since the last `removeAll` or boot. */
  get wasStarted(): boolean {
    return existsSync(this.#options.folder);
  }

  /**
   * @param ownPorts are those of the running process
   * @param publisherOf names the service that publishes a port
   */
  async look(
    ownPorts: readonly number[],
    publisherOf: (port: number) => string | undefined,
  ): Promise<Machine | Trouble> {
    const { folder, ports, namespacePid = "self", programFolders } = this.#options;
    if (process.getuid?.() !== 0) {
      return { state: "failed", problem: "skepd can start HAProxy only if it runs as root" };
    }
    const program = findCommand("haproxy", programFolders);
    if (program === undefined) {
      return { state: "missing", problem: `HAProxy is not installed: ${INSTALL_HINT}` };
    }
    const { programId, version } = await this.#identify(program);
    if (!isSupported(version)) {
      return { state: "missing", problem: `HAProxy ${version} is too old: ${INSTALL_HINT}` };
    }
    const takenPorts = new Map<number, string>();
    for (const port of [ports.http, ports.https].filter((one) => !ownPorts.includes(one))) {
      const service = publisherOf(port);
      if (service !== undefined) takenPorts.set(port, `the service ${service}, which publishes it`);
      else if (await isAnyPortTaken([{ protocol: "tcp", publishedPort: port }], namespacePid)) {
        takenPorts.set(port, "another program");
      }
    }
    const hasIpv6 = existsSync(`/proc/${namespacePid}/net/if_inet6`);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const jail = join(folder, "jail");
    await mkdir(jail, { recursive: true });
    await chmod(jail, 0o711);
    return {
      program,
      programId,
      version,
      user: (await findEdgeUser()) ?? NOBODY,
      adminSocket: this.adminSocket,
      jail,
      addresses: hasIpv6 ? ["0.0.0.0", "[::]"] : ["0.0.0.0"],
      ports,
      takenPorts,
      threads: Math.min(availableParallelism(), MOST_THREADS),
    };
  }

  async #identify(program: string): Promise<{ programId: string; version: string }> {
    const { size, mtimeMs } = await stat(program);
    const programId = `${program} ${size} ${mtimeMs}`;
    if (this.#known?.programId === programId) return this.#known;
    const stdout = await outputOf([program, "-v"], { limitMs: VERSION_BOUND_MS, env: ENV });
    this.#known = { programId, version: /version (\d[\d.]*)/.exec(stdout)?.[1] ?? "0" };
    return this.#known;
  }

  /**
   * Resolves with the new process's id, when the process listens.
   * @param oldPid hands its listening sockets over, so that no connection is lost, and then stops
   */
  async start(
    launch: { program: string; frame: Frame; content: Content; oldPid: number | undefined },
    now: Instant,
  ): Promise<number> {
    const { program, frame, content, oldPid } = launch;
    const { namespacePid } = this.#options;
    const enter = namespacePid === undefined ? [] : ["nsenter", "-t", namespacePid, "-n", "--"];
    const handover = oldPid === undefined ? [] : ["-x", this.adminSocket, "-sf", String(oldPid)];
    const options = ["-D", "-f", CONFIGURATION_FILE, "-p", this.#pidFile, ...handover];
    const words = [...enter, program, ...options];
    await ensureMemory(this.#staging);
    try {
      for (const [name, text] of filesOf(frame, content, await fallbackPem(now))) {
        await writeFile(join(this.#staging, name), text, { mode: 0o600 });
      }
      await outputOf(words, { cwd: this.#staging, env: ENV, limitMs: START_BOUND_MS }).catch(
        (error: unknown) => {
          throw new ClusterError("UNAVAILABLE", `HAProxy does not start: ${alertsOf(error)}`);
        },
      );
    } finally {
      await this.removeStaging();
    }
    return Number(await readFile(this.#pidFile, "utf8"));
  }

  /** A skepd that was killed during a start has left keys there. */
  async removeStaging(): Promise<void> {
    const isMounted = (await isMemory(this.#staging)) && !(await isMemory(this.#options.folder));
    if (isMounted)
      await outputOf(["umount", "--lazy", this.#staging], { limitMs: VERSION_BOUND_MS });
    await rm(this.#staging, { recursive: true, force: true });
  }

  /** Signals all processes that this node has started, also those of an earlier skepd. */
  signalAll(steps: readonly EndStep[]): Promise<boolean> {
    return endProcesses((words) => words.includes(this.#pidFile) && words.includes("-D"), steps);
  }

  async removeAll(): Promise<void> {
    if (!this.wasStarted) return;
    const hasEnded = await this.signalAll([
      { signal: "SIGTERM", withinMs: 2_000 },
      { signal: "SIGKILL", withinMs: 2_000 },
    ]);
    if (!hasEnded) throw new ClusterError("UNAVAILABLE", "HAProxy does not exit");
    await this.removeStaging();
    await rm(this.#options.folder, { recursive: true, force: true });
  }
}

/** Without this certificate, HAProxy would show a site's to any client that names no known host. */
async function fallbackPem(now: Instant): Promise<string> {
  const { privateKey: key } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const subject = distinguishedName({ CN: "Skep has no certificate for this host" });
  const validity = { notBeforeMs: now - DAY_MS, notAfterMs: now + 3_650 * DAY_MS };
  const content = { subject, spki: spkiOf(key), keyUsage: KEY_USAGE.digitalSignature, ...validity };
  const certificate = await writeCertificate(content, { subject, key });
  return `${certificate.trimEnd()}\n${key.export({ type: "pkcs8", format: "pem" })}`;
}

function alertsOf(error: unknown): string {
  const stderr = error instanceof ProgramError ? error.outcome.stderr : "";
  // An alert may go on in lines without a level. HAProxy ends with alerts that only sum up.
  const alerts = stderr
    .split(/^(?=\[[A-Z]+\])/m)
    .filter(
      (text) => text.startsWith("[ALERT]") && !/found in configuration|exited with/.test(text),
    )
    .map((text) =>
      text
        .replace(/^[^:]*: /, "")
        .replaceAll(/\s+/g, " ")
        .trim(),
    );
  return alerts.length === 0 ? messageOf(error) : alerts.join(" ");
}
