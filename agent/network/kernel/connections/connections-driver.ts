/**
 * Applies plan-connections.ts. Its table has a transaction of its own, because networks work
 * without it on a kernel that lacks CONFIG_NF_CONNTRACK_TIMEOUT. Also reads what must outlast the
 * replacement of the main table (plan-renewal.ts).
 */

import type { Logger } from "../../../../shared/util/logger.ts";
import type { LeftOut } from "../../parse-rows.ts";
import type { CommandText } from "../commands/command-text.ts";
import type { CommandOutcome, NetCommands } from "../commands/commands-driver.ts";
import { CONNECTIONS_TABLE } from "../names.ts";
import { removeTable } from "../nft/nft-table.ts";
import { BE_LIBERAL, CONTAINER_CONNECTIONS, HOST_CONNECTIONS } from "./plan-connections.ts";
import { LIST_RENEWED, restoreRenewed, whyUnlisted } from "./plan-renewal.ts";

export interface KeptConnections {
  /** Says why the connections keep the kernel's timeouts, if they do. */
  readonly refusal: string | undefined;
  /** These commands belong after those that replace the main table. */
  readonly restore: CommandText;
}

export async function keepConnections(
  container: NetCommands,
  logger: Logger,
  signal: AbortSignal,
): Promise<KeptConnections> {
  // A new container lacks the setting and has nothing to list, so its start saves a program.
  const list = `read -r was < ${BE_LIBERAL}; [ "$was" = 0 ] || { ${LIST_RENEWED}; }`;
  const script = `${list}; echo 1 > ${BE_LIBERAL}; nft -f -`;
  const outcome = await container.run("sh", ["-c", script], signal, CONTAINER_CONNECTIONS);
  return { refusal: refusalIn(outcome), restore: restoreFrom(outcome.stdout, logger) };
}

/** A failed listing is only logged. All other connections need the new table at once. */
function restoreFrom(listing: string, logger: Logger): CommandText {
  const err = whyUnlisted(listing);
  if (err !== undefined) {
    logger.warn({ err }, "could not list the connections that reuse a source port; they may end");
  }
  return restoreRenewed(listing);
}

function refusalIn({ code, stderr }: CommandOutcome): string | undefined {
  if (code === 0) return undefined;
  return `they keep the kernel's short timeouts, because nft says: ${stderr.split("\n")[0]}`;
}

export class HostConnections {
  readonly #commands: NetCommands;
  readonly #logger: Logger;
  #isTried = false;
  #refusal: string | undefined;

  constructor(commands: NetCommands, logger: Logger) {
    this.#commands = commands;
    this.#logger = logger;
  }

  async apply(signal: AbortSignal): Promise<void> {
    if (this.#isTried) return;
    const outcome = await this.#commands.run("nft", ["-f", "-"], signal, HOST_CONNECTIONS);
    this.#refusal = refusalIn(outcome);
    this.#isTried = true;
  }

  /** Returns commands that belong after those that replace the main table. */
  async restore(signal: AbortSignal): Promise<CommandText> {
    const listing = await this.#commands.must("sh", ["-c", LIST_RENEWED], signal);
    return restoreFrom(listing, this.#logger);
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
