/** Sends bytes through `docker exec` with the stock CLI, and checks them at the far end. */
import { createHash, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import type { Host } from "../../lib/hosts.ts";

const MB = 1_000_000;
const BOUND_MS = 600_000;
/** Prints "WHOLE+PARTIAL records in", for records of one megabyte. */
const COUNT = `dd of=/dev/null bs=${MB} iflag=fullblock 2>&1`;

/** A docker CLI, and the name by which it reaches the task. */
export interface Client {
  readonly host: Host;
  readonly address: string;
  readonly container: string;
}

export interface Transfer {
  /** Into the task, or out of it. */
  readonly direction: "in" | "out";
  /** Counting costs the reader almost nothing, so it shows the cost of the path alone. */
  readonly check: "hashed" | "counted";
  readonly mb: number;
  /** The reader waits this long before its first read. */
  readonly stallSeconds?: number;
}

/** One random megabyte in a file that the hosts and the task see at the same path. */
export class Payload {
  readonly #path: string;
  readonly #block = randomBytes(MB);
  readonly #digests = new Map<number, string>();

  constructor(path: string) {
    this.#path = path;
    writeFileSync(path, this.#block);
  }

  /** Resolves with the seconds that the command took. Throws if other bytes have arrived. */
  async send({ host, address, container }: Client, transfer: Transfer): Promise<number> {
    const { direction, check, mb, stallSeconds = 0 } = transfer;
    const expected = check === "hashed" ? this.#digest(mb) : `${mb}+0`;
    const writer = `yes ${this.#path} | head -n ${mb} | xargs cat`;
    const program = check === "hashed" ? "md5sum" : COUNT;
    const reader = `sleep ${stallSeconds}; ${program}`;
    const exec = `docker -H ${address} exec -i ${container} sh -c`;
    const command =
      direction === "in" ? `${writer} | ${exec} '${reader}'` : `${exec} '${writer}' | (${reader})`;
    const since = performance.now();
    const output = await host.runLong(BOUND_MS, "sh", "-c", command);
    const seconds = (performance.now() - since) / 1000;
    if (!output.split(/\s+/).includes(expected)) {
      throw new Error(`\`${command}\` printed "${output}", expected ${expected}`);
    }
    return seconds;
  }

  #digest(mb: number): string {
    const known = this.#digests.get(mb);
    if (known !== undefined) return known;
    const hash = createHash("md5");
    for (let block = 0; block < mb; block++) hash.update(this.#block);
    const digest = hash.digest("hex");
    this.#digests.set(mb, digest);
    return digest;
  }
}
