/**
 * The tunnels' network namespace. WireGuard devices are moved there, but keep their UDP socket on
 * the host; VXLAN devices are made there, but live on the host. So VXLAN packets only pass through
 * tunnels.
 */
import { rmSync } from "node:fs";
import { type CommandText, cmd, filePath, identifier } from "../kernel/commands/command-text.ts";
import { NetCommands } from "../kernel/commands/commands-driver.ts";
import type { LinkView } from "../kernel/commands/links.ts";
import { isVxlan } from "../kernel/names.ts";
import { tunnelNamespace } from "./plan-tunnel.ts";

const FOLDER = "/run/netns";
const SETTINGS = ["all", "default"].map((part) => `net.ipv6.conf.${part}.disable_ipv6=0`);

export class TunnelSpace {
  readonly commands: NetCommands;
  readonly name: string;
  readonly path: string;
  /** The file of the host's namespace, for `ip link … netns`. */
  readonly host: CommandText;
  readonly #outside: NetCommands;

  constructor(networkHost: string, outside: NetCommands) {
    this.name = tunnelNamespace(networkHost);
    this.path = `${FOLDER}/${this.name}`;
    this.#outside = outside;
    const entered = outside.enter.find((word) => word.startsWith("--net="));
    this.host = filePath(entered?.slice("--net=".length) ?? `/proc/${process.pid}/ns/net`);
    this.commands = new NetCommands(["nsenter", `--net=${this.path}`]);
  }

  async exists(signal: AbortSignal): Promise<boolean> {
    return (await this.commands.run("true", [], signal)).code === 0;
  }

  /** Returns true if it made the namespace. Deletes devices of a lost one. */
  async ensure(signal: AbortSignal): Promise<boolean> {
    if (await this.exists(signal)) return false;
    const links = await this.#outside.list<LinkView>("ip", ["link", "show"], signal);
    const lost = links.filter(
      ({ ifname, link_netnsid: apart }) => isVxlan(ifname) && apart !== undefined,
    );
    const gone = lost.map(({ ifname }) => cmd`link del ${identifier(ifname)}`);
    await this.#outside.ip(gone, signal);
    // After a reboot, the file has no namespace.
    rmSync(this.path, { force: true });
    await this.#outside.must("ip", ["netns", "add", this.name], signal);
    await this.commands.run("sysctl", ["-q", "-e", "-w", ...SETTINGS], signal);
    return true;
  }

  async remove(signal: AbortSignal): Promise<void> {
    if (!(await this.exists(signal))) return;
    await this.#outside.must("ip", ["netns", "del", this.name], signal);
  }
}
