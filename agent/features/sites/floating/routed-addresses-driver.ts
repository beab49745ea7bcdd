/**
 * Keeps the addresses that a script moves on a device of every edge. A cloud routes such an address
 * to the old holder until the next one's script has ended, so the old holder must still accept it.
 */
import type { Clock, Instant } from "../../../../shared/util/clock.ts";
import {
  type CommandText,
  cmd,
  identifier,
} from "../../../network/kernel/commands/command-text.ts";
import type { NetCommands } from "../../../network/kernel/commands/commands-driver.ts";
import { isIpv6 } from "../../../network/kernel/topology.ts";
import { NOTICE_MS } from "../leaving.ts";
import type { Device, Placed } from "./plan-holding.ts";

const COMMAND_TIMEOUT_MS = 10_000;

export class RoutedAddresses {
  readonly #commands: NetCommands;
  readonly #clock: Clock;
  /** Maps the command that removes an address to the time since which it is unwanted, if it is. */
  readonly #removals = new Map<CommandText, Instant | undefined>();

  constructor({ commands, clock }: { readonly commands: NetCommands; readonly clock: Clock }) {
    this.#commands = commands;
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#removals.size === 0;
  }

  /** An address that is no longer wanted stays for as long as a former edge serves. */
  async ensure(wanted: readonly Placed[], devices: readonly Device[]): Promise<void> {
    const now = this.#clock.now();
    for (const [removal, since = now] of this.#removals) this.#removals.set(removal, since);
    for (const { address, device } of wanted) {
      this.#removals.set(cmd`addr flush dev ${identifier(device)} to ${address}`, undefined);
    }
    const isThere = ({ address, device }: Placed): boolean =>
      devices.some(
        ({ ifname, addr_info: all = [] }) =>
          ifname === device && all.some(({ local }) => local === address),
      );
    await this.#run(wanted.filter((one) => !isThere(one)).map(additionOf));
    await this.#remove((since) => since !== undefined && Math.abs(now - since) >= NOTICE_MS);
  }

  /** @param sparesWanted is true if a later skepd will go on with the wanted addresses */
  removeAll(sparesWanted: boolean): Promise<void> {
    return this.#remove((since) => since !== undefined || !sparesWanted);
  }

  async #remove(isDue: (since: Instant | undefined) => boolean): Promise<void> {
    const due = [...this.#removals].flatMap(([removal, since]) => (isDue(since) ? [removal] : []));
    await this.#run(due);
    for (const removal of due) this.#removals.delete(removal);
  }

  #run(lines: readonly CommandText[]): Promise<void> {
    return this.#commands.ip(lines, AbortSignal.timeout(COMMAND_TIMEOUT_MS));
  }
}

/** The node must not choose the address as the source of its own connections. */
function additionOf({ address, prefix, device }: Placed): CommandText {
  const noSource = isIpv6(address) ? cmd`nodad preferred_lft 0` : cmd`scope host`;
  return cmd`addr replace ${address}/${prefix} dev ${identifier(device)} ${noSource}`;
}
