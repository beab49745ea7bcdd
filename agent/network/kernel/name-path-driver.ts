/** Leads containers' queries to the name server: see plan-name-path.ts. */
import { type CommandText, cmd, identifier } from "./commands/command-text.ts";
import type { NetCommands } from "./commands/commands-driver.ts";
import type { LinkView } from "./commands/links.ts";
import { NAMES_TABLE } from "./names.ts";
import { wholeScript } from "./nft/live-tables.ts";
import { removeTable } from "./nft/nft-table.ts";
import type { OverlayPlan } from "./overlay/plan-overlay.ts";
import { ANSWERS, planNamePath } from "./plan-name-path.ts";

export interface NameServerLink {
  /** The host's end of the link, once the server listens. Empty: the server did not start. */
  readonly device: Promise<string>;
  /** Called if the device has gone. */
  readonly onLost: () => void;
}

export class NamePath {
  readonly #commands: NetCommands;
  #link: NameServerLink | undefined;
  /** The script of the complete table in force. Empty: unknown, or a bridge was missing. */
  #complete: CommandText = cmd``;
  /** The script in force and its devices' indexes. A rule names a device by its index. */
  #written = "";

  constructor(commands: NetCommands) {
    this.#commands = commands;
  }

  use(link: NameServerLink): void {
    this.#link = link;
  }

  /** Waits for a server that is starting, since the last one answers until this table changes. */
  async apply(overlays: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    const link = this.#link;
    const name = (await link?.device) ?? "";
    if (link === undefined || name === "") return;
    const device = identifier(name);
    const wanted = wholeScript([planNamePath(overlays, device)]);
    if (wanted === this.#complete) return;
    const links = await this.#commands.list<LinkView>("ip", ["link", "show"], signal);
    const up = links.filter(({ flags }) => flags?.includes("UP"));
    if (!up.some(({ ifname }) => ifname === device)) return link.onLost();
    const indexes = new Map(links.map(({ ifname, ifindex }) => [ifname, ifindex]));
    const there = overlays.filter(({ bridge }) => indexes.has(bridge));
    const script = wholeScript([planNamePath(there, device)]);
    const key = [script, ...there.map(({ bridge }) => indexes.get(bridge))].join();
    if (key !== this.#written) await this.#commands.nft(script, signal);
    this.#written = key;
    this.#complete = script === wanted ? script : cmd``;
  }

  /** The next `apply` looks at the devices, and restores what is missing. */
  async verify(signal: AbortSignal): Promise<void> {
    this.#complete = cmd``;
    if (!this.#written.includes("fwd")) return;
    const rules = await this.#commands.rulesOf(NAMES_TABLE, ANSWERS, signal);
    if (!rules.includes("fwd")) this.forget();
  }

  /** The next `apply` rewrites the table. */
  forget(): void {
    this.#complete = cmd``;
    this.#written = "";
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    this.forget();
    await this.#commands.nft(removeTable(NAMES_TABLE), signal);
  }
}
