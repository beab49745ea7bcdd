/** Keeps the route that lets a VXLAN device accept large packets: see plan-narrow-link.ts. */
import { messageOf } from "../../../../shared/util/errors.ts";
import type { LeftOut } from "../../parse-rows.ts";
import { cmd } from "../commands/command-text.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import type { LinkView } from "../commands/links.ts";
import { MARK_LARGE } from "../names.ts";
import { needsWideRoute } from "./plan-narrow-link.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

/** Tailscale's rules begin at 5210. The table has the number of the mark. */
const RULE = cmd`priority 5000 fwmark ${MARK_LARGE} table ${MARK_LARGE}`;
const ROUTE = ["default", "table", String(MARK_LARGE), "mtu", "65520"];

export class WideRoute {
  /** Says why the route is missing, if it is. The next check for foreign changes tries again. */
  leftOut: readonly LeftOut[] = [];
  readonly #commands: NetCommands;
  /** The node's address for which the route was last written. */
  #address: string | undefined;
  #isKnown = false;

  constructor(commands: NetCommands) {
    this.#commands = commands;
  }

  forget(): void {
    this.#isKnown = false;
  }

  async apply(overlays: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    const address = overlays.find(needsWideRoute)?.local;
    if (address === this.#address && (this.#isKnown || address === undefined)) return;
    try {
      await (address === undefined ? this.#remove(signal) : this.#write(address, signal));
      this.leftOut = [];
    } catch (error) {
      if (signal.aborted) throw error;
      this.leftOut = [{ row: "the route for large datagrams", why: messageOf(error) }];
    }
    this.#address = address;
    this.#isKnown = true;
  }

  /** Also removes what an earlier process has written. */
  async removeAll(signal: AbortSignal): Promise<void> {
    this.#address = "unknown";
    await this.apply([], signal);
  }

  /** The route names the real device, because the host's firewall sees that name. */
  async #write(address: string, signal: AbortSignal): Promise<void> {
    const links = await this.#commands.list<LinkView>("ip", ["addr", "show"], signal);
    const link = links.find(({ addr_info = [] }) =>
      addr_info.some(({ local }) => local === address),
    );
    // An address that returns causes another check.
    if (link === undefined) return;
    // A kernel without rules must fail here, because it takes any table for the main one.
    await this.#commands.ip([cmd`rule add ${RULE}`], signal);
    await this.#commands.must("ip", ["route", "replace", ...ROUTE, "dev", link.ifname], signal);
  }

  async #remove(signal: AbortSignal): Promise<void> {
    await this.#commands.ip([cmd`rule del ${RULE}`], signal);
    await this.#commands.ip([cmd`route del default table ${MARK_LARGE}`], signal);
  }
}
