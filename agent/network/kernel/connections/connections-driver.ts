/**
 * Applies plan-connections.ts. Its table has a transaction of its own, because networks work
 * without it on a kernel that lacks CONFIG_NF_CONNTRACK_TIMEOUT.
 */

import type { LeftOut } from "../../parse-rows.ts";
import type { CommandOutcome, NetCommands } from "../commands/commands-driver.ts";
import { CONNECTIONS_TABLE } from "../names.ts";
import { removeTable } from "../nft/nft-table.ts";
import { BE_LIBERAL, CONTAINER_CONNECTIONS, HOST_CONNECTIONS } from "./plan-connections.ts";

/** Returns why the container's connections keep the kernel's timeouts, if they do. */
export async function keepConnections(
  container: NetCommands,
  signal: AbortSignal,
): Promise<string | undefined> {
  const script = `echo 1 > ${BE_LIBERAL}; nft -f -`;
  return refusalIn(await container.run("sh", ["-c", script], signal, CONTAINER_CONNECTIONS));
}

function refusalIn({ code, stderr }: CommandOutcome): string | undefined {
  if (code === 0) return undefined;
  return `they keep the kernel's short timeouts, because nft says: ${stderr.split("\n")[0]}`;
}

export class HostConnections {
  readonly #commands: NetCommands;
  #isTried = false;
  #refusal: string | undefined;

  constructor(commands: NetCommands) {
    this.#commands = commands;
  }

  async apply(signal: AbortSignal): Promise<void> {
    if (this.#isTried) return;
    const outcome = await this.#commands.run("nft", ["-f", "-"], signal, HOST_CONNECTIONS);
    this.#refusal = refusalIn(outcome);
    this.#isTried = true;
  }

  get leftOut(): readonly LeftOut[] {
    const why = this.#refusal;
    return why === undefined ? [] : [{ row: "the timeouts of TCP connections", why }];
  }

  async verify(signal: AbortSignal): Promise<void> {
    const rules = await this.#commands.rulesOf(CONNECTIONS_TABLE, "ours", signal);
    if (!rules.includes("lasting")) this.forget();
  }

  forget(): void {
    this.#isTried = false;
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    this.forget();
    await this.#commands.nft(removeTable(CONNECTIONS_TABLE), signal);
  }
}
