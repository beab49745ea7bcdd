/**
 * Watches the machine's devices for follow-addresses.ts. It polls, because Node.js has no netlink
 * sockets and a node without an engine may lack `ip`. A look takes a millisecond or two, so the watch
 * sleeps while the networks' `ip monitor` reports no change.
 */
import type { Clock, Timer } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { DeviceMonitor } from "../membership/lifecycle.ts";
import { ADDRESS_NAMES, type InterfaceAddress } from "./addresses.ts";
import { type Followed, followAddresses, hostIn } from "./follow-addresses.ts";
import type { StoredAddresses } from "./phase.ts";

export interface AddressWatchOptions {
  readonly interfaces: () => readonly InterfaceAddress[];
  readonly clock: Clock;
  readonly log: Logger;
}

const LOOK_MS = 1_000;
/** A look costs more with each container's device, so a full machine looks less often. */
const MS_AN_ADDRESS = 10;
/** A monitor may lose an event. */
const MONITORED_MS = 30_000;

export class AddressWatch {
  readonly #options: AddressWatchOptions;
  #current: Followed;
  /** At the last look. */
  #found: readonly InterfaceAddress[];
  #onChange: (before: Followed) => void = () => {};
  #timer: Timer | undefined;
  /** The last look missed an address for the first time. */
  #isInDoubt = false;
  readonly #monitors = new Set<DeviceMonitor>();
  /** A monitor has reported a change since the last look. */
  #isStirred = false;
  #isAsleep = false;

  constructor(options: AddressWatchOptions, stored: StoredAddresses) {
    this.#options = options;
    this.#found = options.interfaces();
    this.#current = followAddresses(stored, this.#found);
  }

  get current(): Followed {
    return this.#current;
  }

  start(onChange: (before: Followed) => void): void {
    this.#onChange = onChange;
    this.#lookAfter(LOOK_MS);
  }

  stop(): void {
    this.#isAsleep = false;
    this.#timer?.cancel();
  }

  monitor(): DeviceMonitor {
    const changed = (): void => {
      this.#isStirred = true;
      if (this.#isAsleep) this.#lookAfter(LOOK_MS / 2);
    };
    const close = (): void => {
      this.#monitors.delete(monitor);
      changed();
    };
    const monitor = { changed, close };
    this.#monitors.add(monitor);
    // The monitor may not listen yet.
    changed();
    return monitor;
  }

  /** The operator has chosen other addresses. */
  set(addresses: StoredAddresses): void {
    this.#adopt(followAddresses(addresses, this.#options.interfaces()));
  }

  #lookAfter(ms: number): void {
    this.#timer?.cancel();
    this.#isAsleep = ms === MONITORED_MS;
    this.#timer = this.#options.clock.after(ms, () => this.#look());
  }

  #look(): void {
    const { interfaces, log } = this.#options;
    let found: readonly InterfaceAddress[];
    try {
      found = interfaces();
    } catch (error) {
      // The process may be out of file descriptors.
      log.warn({ err: messageOf(error) }, "cannot read this machine's addresses");
      this.#lookAfter(10 * LOOK_MS);
      return;
    }
    const isSame = !this.#isInDoubt && areSame(found, this.#found);
    const maySleep = isSame && this.#monitors.size > 0 && !this.#isStirred;
    this.#isStirred = false;
    this.#lookAfter(maySleep ? MONITORED_MS : LOOK_MS + MS_AN_ADDRESS * found.length);
    if (isSame) return;
    const next = followAddresses(this.#current.addresses, found);
    // A DHCP client may take an address away and add it again, so a loss counts at the second look.
    const isLoss = this.#isLoss(next);
    this.#found = found;
    this.#isInDoubt = isLoss && !this.#isInDoubt;
    if (!this.#isInDoubt) this.#adopt(next);
  }

  /** True if an address has left, and no new one has come in its place. */
  #isLoss(next: Followed): boolean {
    const { addresses, gone } = this.#current;
    return ADDRESS_NAMES.some((name) => {
      const host = hostIn(next.addresses, name);
      if (host === hostIn(addresses, name)) return next.gone.includes(name) && !gone.includes(name);
      return this.#found.some(({ address }) => address === host);
    });
  }

  #adopt(next: Followed): void {
    const before = this.#current;
    if (JSON.stringify(next) === JSON.stringify(before)) return;
    this.#current = next;
    this.#onChange(before);
  }
}

function areSame(a: readonly InterfaceAddress[], b: readonly InterfaceAddress[]): boolean {
  const isSame = (one: InterfaceAddress, other: InterfaceAddress | undefined): boolean =>
    one.interface === other?.interface && one.address === other.address && one.cidr === other.cidr;
  return a.length === b.length && a.every((one, at) => isSame(one, b[at]));
}
