/** A developer's laptop, which reaches the first host over a slow ssh, and a project on it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import type { CommandResult } from "../../lib/cluster.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import { Laptop } from "../../lib/hosts/laptop.ts";
import { serveSsh } from "../../lib/hosts/sshd.ts";
import type { Hosts } from "../../lib/hosts.ts";

export interface Timed extends CommandResult {
  readonly seconds: number;
  readonly roundTrips: number;
}

export interface Visits {
  /** Until the last request that did not get the new text. */
  readonly seconds: number;
  readonly failed: number;
  readonly requests: number;
}

const FOLDER = "/root/shop";
const RELAY_PORT = "2222";
const fileHere = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Docker's manual recommends a shared connection, so every tool gets one. */
const sshConfig = (address: string): string => `Host ${address}
  HostName 127.0.0.1
  Port ${RELAY_PORT}
  HostKeyAlias ${address}
  ControlMaster auto
  ControlPath ~/.ssh/shared
  ControlPersist 10m
`;

export class Desk {
  readonly laptop: Laptop;
  readonly #hosts: Hosts;

  private constructor(hosts: Hosts, laptop: Laptop) {
    this.#hosts = hosts;
    this.laptop = laptop;
  }

  /** `skep` and `docker` go to the first host's skepd, or to its engine if it has none. */
  static async start(hosts: Hosts, roundTripMs: number): Promise<Desk> {
    const { address, plan } = hosts.first;
    const laptop = await Laptop.bootAt(hosts.outsider, hosts.folder);
    await serveSsh(hosts, hosts.first, laptop);
    const desk = new Desk(hosts, laptop);
    const [nsenter, ...words] = [...laptop.enter, process.execPath, fileHere("relay.cjs")];
    const args = [...words, RELAY_PORT, address, String(roundTripMs), desk.#counter];
    // The relay ends with the laptop.
    const relay = spawn(nsenter, args, { stdio: ["ignore", "pipe", "inherit"] });
    await relay.stdout.take(1).toArray();
    relay.unref();
    laptop.write("/root/.ssh/config", sshConfig(address));
    laptop.variables.DOCKER_HOST = `ssh://root@${address}${plan.socket}`;
    laptop.variables.USER = "ada";
    await laptop.runOk("sh", "-c", `ssh root@${address} true >/dev/null 2>&1`);
    return desk;
  }

  get #counter(): string {
    return join(this.#hosts.folder, "round-trips");
  }

  write(file: string, content: string): void {
    this.laptop.write(`${FOLDER}/${file}`, content);
  }

  /** The clock runs in the laptop's shell, so that entering the laptop is not measured. */
  async try(line: string): Promise<Timed> {
    const count = (): number => Number(readFileSync(this.#counter, "utf8"));
    const before = count();
    const script = `cd ${FOLDER}; TIMEFORMAT=%R; time { ${line}; }`;
    const { stderr, ...result } = await this.laptop.run("bash", "-c", script);
    const [, said, seconds] = /^(.*?)([\d.]+)\n$/s.exec(stderr);
    return { ...result, stderr: said, seconds: Number(seconds), roundTrips: count() - before };
  }

  async run(line: string): Promise<Timed> {
    const result = await this.try(line);
    outputOf("laptop", [line], result);
    return result;
  }

  /** Asks the URLs from the hosts' network during `work`, and until all of them show `shown`. */
  async visiting<Result>(
    urls: readonly string[],
    shown: string,
    work: () => Promise<Result>,
  ): Promise<readonly [Result, Visits]> {
    const command = [process.execPath, fileHere("visitor.cjs"), shown, ...urls];
    const [nsenter, ...words] = [...this.#hosts.client.enter, ...command];
    const visitor = spawn(nsenter, words, { stdio: ["pipe", "pipe", "inherit"] });
    const [report, closed] = [text(visitor.stdout), once(visitor, "close")];
    const beganMs = Date.now();
    const result = await work().catch((error) => {
      visitor.kill();
      throw error;
    });
    visitor.stdin.end();
    if ((await closed)[0] !== 0) throw new Error(`the site never showed ${shown}`);
    const { lastOtherMs, ...counts } = JSON.parse(await report);
    return [result, { ...counts, seconds: Math.max(0, lastOtherMs - beganMs) / 1_000 }];
  }
}
