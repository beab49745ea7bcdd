/** The project of compose.yaml on a host, for `skep` or for Compose, and timed commands in its folder. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { SKEP } from "../../lib/cluster.ts";
import type { Host } from "../../lib/hosts.ts";

export interface Timed {
  readonly seconds: number;
  /** Of the command and its children, without the daemons. */
  readonly cpuSeconds: number;
  /** Until `skep up` has said that the new task serves. */
  readonly servesSeconds: number | undefined;
  readonly stderr: string;
}

/** A variable for a shell's command, which makes `skep` print its requests and child processes. */
export const TRACING = `NODE_OPTIONS=--require=${fileURLToPath(new URL("trace.cjs", import.meta.url))}`;

const BUILT = `services:
  web: { build: ., image: !reset null, pull_policy: !reset null }
`;

export class Project {
  readonly #host: Host;
  readonly #folder: string;
  readonly #port: number;
  /** `skep`, or `docker compose`. */
  readonly program: string;

  constructor(host: Host, tool: "skep" | "compose") {
    this.#host = host;
    this.#folder = `/srv/${tool}`;
    this.#port = tool === "skep" ? 8081 : 8082;
    this.program =
      tool === "skep"
        ? `${process.execPath} ${SKEP} -H ${host.host}`
        : `docker -H ${host.engineAddress} compose`;
    mkdirSync(host.file(this.#folder), { recursive: true });
    cpSync(new URL("compose.yaml", import.meta.url), host.file(`${this.#folder}/compose.yaml`));
    this.greet("hello");
  }

  #write(file: string, text: string): void {
    writeFileSync(this.#host.file(`${this.#folder}/${file}`), text);
  }

  /** Sets the variable that the site shows at /greeting. */
  greet(text: string): void {
    this.#write(".env", `PORT=${this.#port}\nGREETING=${text}\n`);
  }

  /** Writes the source file that the site shows at /page. From then on, the site's image is built. */
  edit(text: string): void {
    this.#write("compose.override.yaml", BUILT);
    this.#write("Dockerfile", "FROM skep-test/busybox\nCOPY page /www/page\n");
    this.#write("page", text);
  }

  async shows(path: "greeting" | "page"): Promise<string> {
    return (await this.#host.curl(`http://${this.#host.address}:${this.#port}/${path}`)).trim();
  }

  /** The clock runs in the host's shell, so that entering the host is not measured. */
  async time(command: string): Promise<Timed> {
    const script = `cd ${this.#folder}; TIMEFORMAT='%R %U %S'; time ${command}`;
    const [nsenter, ...words] = [...this.#host.enter, "bash", "-c", script];
    const child = spawn(nsenter, words, { stdio: ["ignore", "ignore", "pipe"] });
    let stderr = "";
    let servesAt: number | undefined;
    child.stderr.on("data", (text) => {
      stderr += text;
      if (stderr.includes("  serves http")) servesAt ??= performance.now();
    });
    const [code] = await once(child, "close");
    if (code !== 0) throw new Error(`${command} has ended with ${code}:\n${stderr}`);
    const [seconds, user, system] = stderr.trimEnd().split("\n").at(-1).split(" ").map(Number);
    const servesSeconds = servesAt && seconds - (performance.now() - servesAt) / 1_000;
    return { seconds, cpuSeconds: user + system, servesSeconds, stderr };
  }
}
