/** A machine behind the system's `ssh`. All commands share one connection. */
import { once, setMaxListeners } from "node:events";
import { rmSync } from "node:fs";
import type { Socket } from "node:net";
import { type Duplex, PassThrough, type Readable } from "node:stream";
import {
  type PipedProgram as Child,
  startProgram,
} from "../../../../shared/node/programs/start.ts";
import { Slots } from "../../../../shared/node/slots.ts";
import { toDuplex } from "../../../../shared/node/to-duplex.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { poll, UNINTERRUPTED } from "../../../base/poll.ts";
import { ApiClient } from "../../../connection/api-client.ts";
import { SKEPD_SOCKET } from "../../../connection/docker-context.ts";
import type { CliContext } from "../../../context/context.ts";
import type { MachineAddress } from "./address.ts";
import { lacksSession, loginFailure } from "./login-failures.ts";
import {
  lastLines,
  type Machine,
  MachineError,
  type ScriptOptions,
  type ScriptResult,
} from "./machine.ts";
import { awaitRootShell, type Handshake, ROOT_SHELL, scriptMessage } from "./root-shell-driver.ts";

/** These override ssh's configuration, which may be meant for a person's logins. */
const OPTIONS = [
  "ConnectTimeout=20",
  "ServerAliveInterval=15",
  "ServerAliveCountMax=4",
  "ControlPersist=no",
  "ClearAllForwardings=yes",
  "ForwardAgent=no",
  "RemoteCommand=none",
  // At this level ssh says why it fails, and when it accepts a key.
  "LogLevel=INFO",
];
const CONNECTED = "skep-is-connected";
const HOLD = `exec /bin/sh -c 'echo ${CONNECTED} >&2; exec cat'`;
const SSH_FAILED = 255;
const TIMEOUT_MS = 60_000;
/** A person may have to look up a fingerprint. */
const PROMPT_TIMEOUT_MS = 600_000;
/** sshd allows ten commands on a connection, and each request to skepd is one. */
const MAX_REQUESTS = 5;
/** ssh would log in again for a command that gets no session, and `ufw limit` counts each login. */
const SESSION_TRIES = 20;
const SESSION_PAUSE_MS = 150;
const MAX_OUTPUT = 16 * 1024 * 1024;

/** Joins standard input and output to skepd's socket. Every Debian and Ubuntu has perl-base. */
const RELAY = `exec perl -MIO::Socket::UNIX -e '
  my $skepd = IO::Socket::UNIX->new(Peer => shift) or die "$!\\n";
  sub copy { my ($from, $to) = @_; $to->autoflush; print $to $_ while sysread $from, $_, 65536 }
  syswrite STDOUT, "+";
  if (my $reader = fork) { copy($skepd, \\*STDOUT); kill "TERM", $reader }
  else { copy(\\*STDIN, $skepd); shutdown $skepd, 2 }' "$socket"`;

export interface Login {
  readonly isConnected: boolean;
  readonly stderr: string;
}

export class SshMachine implements Machine {
  readonly address: MachineAddress;
  readonly api: ApiClient;
  isQuiet = true;
  readonly #controlPath: string;
  readonly #signal: AbortSignal;
  readonly #children = new Set<Child>();
  readonly #requests = new Slots(MAX_REQUESTS);
  readonly #closed = new AbortController();
  #password: string | undefined;

  /**
   * @param controlPath of the shared connection's socket, in a folder that only the user can open
   */
  constructor(address: MachineAddress, controlPath: string, { signal }: CliContext) {
    this.address = address;
    this.#controlPath = controlPath;
    this.#signal = signal;
    // Every command and request that is under way listens.
    setMaxListeners(0, signal, this.#closed.signal);
    this.api = new ApiClient({
      name: address.text,
      address: { kind: "dial", dial: () => this.#dial() },
    });
  }

  /** Opens the shared connection, which ends with this process, however that ends. */
  async connect(mayAsk: boolean): Promise<Login> {
    // After a reboot, the earlier connection may not know yet that it is dead.
    for (const earlier of this.#children) stop(earlier);
    rmSync(this.#controlPath, { force: true });
    const child = this.#spawn("yes", HOLD, mayAsk);
    let stderr = (): string => "";
    const connected = new Promise<boolean>((resolve, reject) => {
      // The word follows ssh's own warnings on the same stream.
      stderr = collect(child.stderr, (line) => line.endsWith(CONNECTED) && resolve(true));
      child.stdout.resume();
      child.once("close", () => resolve(false)).once("error", () => reject(noSsh()));
    });
    const timeoutMs = mayAsk ? PROMPT_TIMEOUT_MS : TIMEOUT_MS;
    const isConnected = await this.#bounded(child, connected, { timeoutMs });
    return { isConnected, stderr: stderr() };
  }

  /** Tries to become root. Later commands use the password that worked. */
  async becomeRoot(password: string | undefined): Promise<Handshake> {
    const child = this.#spawn("no", ROOT_SHELL);
    const handshake = await this.#bounded(child, awaitRootShell(child, password), {});
    stop(child);
    if (handshake.kind !== "ready") return handshake;
    this.#password = password;
    this.isQuiet = handshake.isQuiet;
    return handshake;
  }

  async run(script: string, options: ScriptOptions = {}): Promise<ScriptResult> {
    const { input = "", onLine } = options;
    const child = await this.#start(script, options);
    const [stdout, stderr] = [collect(child.stdout, onLine), collect(child.stderr)];
    const ended = new Promise<number | null>((resolve, reject) => {
      child.once("close", resolve);
      if (typeof input === "string") child.stdin.end(input);
      else input.once("error", reject).pipe(child.stdin);
    });
    const code = await this.#bounded(child, ended, options);
    if (code !== null && code !== SSH_FAILED) return { code, stdout: stdout(), stderr: stderr() };
    const reason = `the connection broke off. ${lastLines(stderr())}`;
    throw new MachineError(this.address, reason.trim());
  }

  close(): void {
    this.#closed.abort(new CliError(EXIT.interrupted, "interrupted"));
    for (const child of this.#children) stop(child);
  }

  async #start(script: string, options: ScriptOptions): Promise<Child> {
    const bound = { ...options, timeoutMs: TIMEOUT_MS };
    const open = async (master: "only" | "no"): Promise<readonly [Child, Handshake]> => {
      const child = this.#spawn(master, ROOT_SHELL);
      return [child, await this.#bounded(child, awaitRootShell(child, this.#password), bound)];
    };
    // Each round is bounded, and ends at Ctrl-C.
    const shared = await poll(UNINTERRUPTED, {
      ask: () => open("only"),
      until: ([, one]) => one.kind !== "failed" || !lacksSession(one.output),
      everyMs: SESSION_PAUSE_MS,
      maxRounds: SESSION_TRIES,
    });
    const [child, handshake] = shared[1].kind === "failed" ? await open("no") : shared;
    if (handshake.kind === "ready") {
      child.stdin.write(scriptMessage(script, options.variables ?? {}));
      return child;
    }
    stop(child);
    throw new MachineError(
      this.address,
      handshake.kind === "failed"
        ? loginFailure(this.address, handshake.output)
        : "sudo asks for a password again. Run the command again",
    );
  }

  #dial(): Promise<Duplex> {
    return new Promise((resolve, reject) => {
      const hold = async (): Promise<void> => {
        const stream = await this.#relay();
        resolve(stream);
        await new Promise((closed) => stream.once("close", closed));
      };
      this.#requests.run(this.#closed.signal, hold).catch(reject);
    });
  }

  /** A request has its own signal and bound, so that a clean-up can ask skepd after Ctrl-C. */
  async #relay(): Promise<Duplex> {
    const options = { variables: { socket: SKEPD_SOCKET }, signal: this.#closed.signal };
    const child = await this.#start(RELAY, options);
    const stderr = collect(child.stderr);
    const answer = Promise.race([once(child.stdout.resume(), "data"), once(child, "close")]);
    const [first] = await this.#bounded(child, answer, options);
    if (!Buffer.isBuffer(first)) throw new Error(lastLines(stderr()));
    // ssh's exit destroys its stdin, which would fail the stream before the answer has been read.
    const writable = new PassThrough();
    writable.pipe(child.stdin).once("close", () => writable.resume());
    const stream = toDuplex(child.stdout.pause(), writable);
    const socket = (child.stdout as Socket).on("timeout", () => stream.emit("timeout"));
    // A request reports errors itself. After Ctrl-C during the dial, none listens any more.
    stream.on("error", () => {}).once("close", () => stop(child));
    // Node's HTTP client measures silence with the stream's own timer.
    return Object.assign(stream, { setTimeout: (ms: number) => socket.setTimeout(ms) });
  }

  /** @param master "only" uses the shared connection, and opens no other if that fails */
  #spawn(master: "yes" | "no" | "only", command: string, mayAsk = false): Child {
    const { destination, port } = this.address;
    const sharing =
      master === "only" ? ["ControlMaster=no", "ProxyCommand=false"] : [`ControlMaster=${master}`];
    const options = [...OPTIONS, ...sharing, ...(mayAsk ? [] : ["BatchMode=yes"])];
    const child = startProgram(
      [
        "ssh",
        ...options.flatMap((option) => ["-o", option]),
        ...(port === undefined ? [] : ["-p", port]),
        ...["-T", "-S", this.#controlPath, "--", destination, command],
      ],
      {
        stdio: ["pipe", "pipe", "pipe"],
        isOwned: true,
        // The ssh of a jump host ignores BatchMode. Without a terminal or a dialog, it can't ask.
        ...(!mayAsk && { detached: true, env: { ...process.env, SSH_ASKPASS_REQUIRE: "never" } }),
      },
    );
    // A script need not read all of its input. Its exit code says whether it failed.
    child.stdin.on("error", () => {});
    this.#children.add(child);
    return child.once("close", () => this.#children.delete(child));
  }

  /** Ends the process if `work` fails, takes too long or is interrupted. */
  #bounded<Result>(child: Child, work: Promise<Result>, options: ScriptOptions): Promise<Result> {
    const { timeoutMs = TIMEOUT_MS, signal = this.#signal } = options;
    const { address } = this;
    return new Promise((resolve, reject) => {
      const fail = (error: unknown): void => {
        forget();
        stop(child);
        reject(error);
      };
      const interrupt = (): void => fail(new CliError(EXIT.interrupted, "interrupted"));
      const late = `a command did not end within ${Math.round(timeoutMs / 1000)} s. Is the machine overloaded?`;
      const timer = setTimeout(() => fail(new MachineError(address, late)), timeoutMs);
      const forget = (): void => {
        clearTimeout(timer);
        signal.removeEventListener("abort", interrupt);
      };
      signal.addEventListener("abort", interrupt);
      if (signal.aborted) interrupt();
      work.then(resolve, fail).finally(forget);
    });
  }
}

function noSsh(): CliError {
  return new CliError(EXIT.failed, "cannot run ssh. Install OpenSSH's client");
}

/** The shared connection holds a command's pipes too, so they outlive a killed process. */
function stop(child: Child): void {
  child.kill();
  for (const stream of child.stdio) stream?.destroy();
}

/** @returns a function that gives the text so far, or the end of a very long one */
function collect(stream: Readable, onLine?: (line: string) => void): () => string {
  let [text, rest] = ["", ""];
  stream.setEncoding("utf8").on("data", (chunk: string) => {
    text = (text + chunk).slice(-MAX_OUTPUT);
    const lines = (rest + chunk).split("\n");
    rest = (lines.pop() ?? "").slice(-MAX_OUTPUT);
    for (const line of lines) onLine?.(line);
  });
  stream.resume();
  return () => text;
}
