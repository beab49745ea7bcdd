/** Captures the packets of a host's cable with tcpdump. pcap.ts reads them. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "./hosts.ts";
import { findCommand } from "./machine.ts";

/** Only the start of large frames is kept, since markers are in small ones, or fill them. */
const FRAME_BYTES = "600";

export class Capture {
  readonly #file: string;
  readonly #child: ChildProcess;

  private constructor(file: string, child: ChildProcess) {
    this.#file = file;
    this.#child = child;
  }

  static async start(host: Host, { filter = "not port 2377" } = {}): Promise<Capture> {
    const file = join(mkdtempSync(join(host.folder, "capture-")), "frames");
    const [nsenter = "", ...enter] = host.station.enter;
    const words = ["-i", "eth0", "-U", "-s", FRAME_BYTES, "-Z", "root", "-w", file, filter];
    const child = spawn(nsenter, [...enter, findCommand("tcpdump") ?? "", ...words], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    await once(child.stderr, "data");
    return new Capture(file, child);
  }

  read(): Buffer {
    return readFileSync(this.#file);
  }

  stop(): void {
    this.#child.kill("SIGKILL");
  }
}
