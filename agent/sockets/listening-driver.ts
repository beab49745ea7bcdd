/** Asks the kernel which ports of this machine are in use. */
import { readFile } from "node:fs/promises";
import type { BoundPort } from "../../shared/network/port-bindings.ts";
import { isListening, listeningPorts } from "./listening-ports.ts";

/** True if a program listens on one of the published ports. */
export async function isAnyPortTaken(ports: readonly BoundPort[]): Promise<boolean> {
  const protocols = [...new Set(ports.map(({ protocol }) => protocol))];
  const files = protocols.flatMap((protocol) => [
    `/proc/net/${protocol}`,
    `/proc/net/${protocol}6`,
  ]);
  const listening = listeningPorts((await Promise.all(files.map(linesOf))).join("\n"));
  return ports.some((port) => isListening(listening, port));
}

async function linesOf(file: string): Promise<string> {
  // A system may lack IPv6, or /proc. The task's start then finds out by itself.
  const text = await readFile(file, "utf8").catch(() => "");
  return text.replaceAll(/^/gm, `${file}:`);
}
