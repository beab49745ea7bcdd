/** Runs the first phases with SwarmKit (swarmkit/main.go). Needs Go. */
import { execFileSync, type StdioOptions } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { Figures } from "./figures.ts";
import { SUBNET } from "./managers.ts";

const SOURCE = fileURLToPath(new URL("./swarmkit/main.go", import.meta.url));
const PACKAGE = "./cmd/skep-bench";

export interface Size {
  readonly managers: number;
  readonly agents: number;
  readonly services: number;
  /** Of each service. */
  readonly replicas: number;
}

/** @param clone a clone of SwarmKit; it is not changed */
export function measureSwarmKit(clone: string, size: Size): Figures {
  const folder = mkdtempSync(join(tmpdir(), "skep-bench-swarmkit-"));
  // SwarmKit's agents sync each status, and Skep's fake ones have no disk at all.
  const agentFolder = mkdtempSync("/dev/shm/skep-bench-swarmkit-");
  try {
    const [overlay, program] = [join(folder, "overlay.json"), join(folder, "bench")];
    const Replace = { [resolve(clone, PACKAGE, "main.go")]: SOURCE };
    writeFileSync(overlay, JSON.stringify({ Replace }));
    const env = { ...process.env, CGO_ENABLED: "0" };
    execFileSync("go", ["build", "-overlay", overlay, "-o", program, PACKAGE], { cwd: clone, env });
    const options = { ...size, folder, "agent-folder": agentFolder, subnet: SUBNET };
    const flags = Object.entries(options).map(([name, value]) => `-${name}=${value}`);
    const stdio = ["ignore", "pipe", "inherit"] satisfies StdioOptions;
    return JSON.parse(String(execFileSync(program, flags, { stdio, maxBuffer: Infinity })));
  } finally {
    for (const one of [folder, agentFolder]) rmSync(one, { recursive: true, force: true });
  }
}
