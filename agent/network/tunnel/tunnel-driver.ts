/** Applies a TunnelPlan in the tunnels' namespace. */

import type { WireguardKey } from "../../../shared/domain/network/values.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { parseIpAddress } from "../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier } from "../kernel/commands/command-text.ts";
import type { NetCommands } from "../kernel/commands/commands-driver.ts";
import type { LinkView, RouteView } from "../kernel/commands/links.ts";
import {
  birthOf,
  type DevicePlan,
  diffDevice,
  parseDump,
  type SeenDevice,
  type TunnelKind,
  type TunnelPlan,
} from "./plan-tunnel.ts";
import type { TunnelSpace } from "./space-driver.ts";
import { endUserspace, startUserspace } from "./userspace-driver.ts";

const PREFIX = "skw";

export class Tunnel {
  readonly #space: TunnelSpace;
  readonly #outside: NetCommands;
  readonly #clock: Clock;
  /** Device → peer → endpoint, as last set. */
  readonly #told = new Map<string, ReadonlyMap<string, string>>();

  constructor(space: TunnelSpace, outside: NetCommands, clock: Clock) {
    this.#space = space;
    this.#outside = outside;
    this.#clock = clock;
  }

  /** Idempotent: correct devices keep running. */
  async apply(plan: TunnelPlan, kind: TunnelKind, signal: AbortSignal): Promise<void> {
    const links = await this.#links(signal);
    for (const device of plan.devices) await this.#ensure(device, kind, links, signal);
    await this.#route(plan, signal);
    const wanted = new Set<string>(plan.devices.map(({ name }) => name));
    for (const { ifname } of links) {
      if (ifname.startsWith(PREFIX) && !wanted.has(ifname))
        await this.#remove(identifier(ifname), signal);
    }
  }

  /** Undefined: missing, or not responding. */
  async look(device: string, signal: AbortSignal): Promise<SeenDevice | undefined> {
    const shown = await this.#space.commands.run("wg", ["show", device, "dump"], signal);
    return shown.code === 0 ? parseDump(shown.stdout) : undefined;
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    this.#told.clear();
    if (!(await this.#space.exists(signal))) return;
    for (const { ifname } of await this.#links(signal)) {
      if (ifname.startsWith(PREFIX)) await this.#remove(identifier(ifname), signal);
    }
    await this.#space.remove(signal);
  }

  #links(signal: AbortSignal): Promise<readonly LinkView[]> {
    return this.#space.commands.list("ip", ["addr", "show"], signal);
  }

  async #ensure(
    plan: DevicePlan,
    kind: TunnelKind,
    links: readonly LinkView[],
    signal: AbortSignal,
  ): Promise<void> {
    const { name, address, mtu } = plan;
    let link = links.find(({ ifname }) => ifname === name);
    let seen = link === undefined ? undefined : await this.look(name, signal);
    if (seen === undefined) {
      await this.#make(name, kind, link !== undefined, signal);
      link = undefined;
      this.#told.delete(name);
      seen = { privateKey: "", port: 0, peers: new Map() };
    }
    const told = this.#told.get(name) ?? new Map();
    const { words, input } = diffDevice(plan, seen, told, this.#clock.now());
    this.#told.delete(name);
    if (words.length > 0) await this.#set(name, words, input, signal);
    const right =
      link?.mtu === mtu &&
      link.flags?.includes("UP") === true &&
      link.addr_info?.some(({ local }) => local === address) === true;
    if (!right) {
      const stale = (link?.addr_info ?? [])
        .filter(({ local }) => local?.startsWith("fd"))
        .flatMap(({ local = "" }) => parseIpAddress(local) ?? []);
      await this.#space.commands.ip(
        [
          ...stale.map((local) => cmd`-6 addr del ${local}/128 dev ${name}`),
          cmd`-6 addr add ${address}/128 dev ${name} nodad`,
          cmd`-6 link set ${name} mtu ${mtu} up`,
        ],
        signal,
      );
    }
    this.#told.set(
      name,
      new Map(plan.peers.map(({ key, endpoints: [first = ""] }) => [key, first])),
    );
  }

  /** `wg` can open a pipe by name, but not a socket. */
  async #set(
    name: string,
    words: readonly string[],
    input: WireguardKey | "",
    signal: AbortSignal,
  ): Promise<void> {
    const args = ["-c", 'cat | "$@"', "sh", "wg", "set", name, ...words];
    const { code, stderr } = await this.#space.commands.run("sh", args, signal, input);
    if (code === 0) return;
    throw new ClusterError("UNAVAILABLE", `wg set ${name}: ${stderr.trim()}`);
  }

  /** Made on the host, where its UDP socket stays. */
  async #make(
    name: CommandText,
    kind: TunnelKind,
    broken: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    if (broken) await this.#remove(name, signal);
    // Left by an agent that ended too early.
    await this.#outside.ip([cmd`link del ${name}`], signal);
    if (kind === "userspace") await startUserspace(name, this.#outside.enter, signal);
    for (const words of birthOf(name, kind, this.#space.path)) {
      await this.#outside.must("ip", words, signal);
    }
  }

  /** One route for all peers, so that a new key's device takes over at once. */
  async #route({ out }: TunnelPlan, signal: AbortSignal): Promise<void> {
    const { commands } = this.#space;
    const show = ["-6", "route", "show", "default"];
    const routes = await commands.list<RouteView>("ip", show, signal);
    const right = routes.some(({ dev, prefsrc }) => dev === out.device && prefsrc === out.address);
    if (right && routes.length === 1) return;
    await commands.ip([cmd`-6 route replace default dev ${out.device} src ${out.address}`], signal);
  }

  async #remove(name: CommandText, signal: AbortSignal): Promise<void> {
    this.#told.delete(name);
    await this.#space.commands.ip([cmd`link del ${name}`], signal);
    await endUserspace(name);
  }
}
