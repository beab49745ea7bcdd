/** Finds out whether the firewall has lost the engine's own rules, as after `nft flush ruleset`. */
import { readFile } from "node:fs/promises";
import type { EngineFault } from "../../../../shared/features/problems/engine-topic.ts";
import type { EngineClient } from "../../../engine/client-driver.ts";
import type { EngineListItem, EngineNetwork } from "../../../engine/engine-types.ts";
import type { NetCommands } from "../../../network/kernel/commands/commands-driver.ts";
import {
  type EngineFirewall,
  usesNftables,
} from "../../../network/kernel/overlay/engine-network.ts";

type Engine = Pick<EngineClient, "call" | "isPodman">;
type Commands = Pick<NetCommands, "run">;
type Listing = readonly [program: string, args: string, wanted: RegExp];

const DOCKER: readonly Listing[] = [
  ["iptables", "-w 5 -S FORWARD", /^-A FORWARD .*-j DOCKER(?:-FORWARD)?$/m],
  ["iptables", "-w 5 -t nat -S PREROUTING", /^-A PREROUTING .*-j DOCKER$/m],
];
const DOCKER_NFTABLES: Listing = ["nft", "list tables", /^table ip docker-bridges$/m];
/** Podman names its firewall driver here. `none` and `firewalld` have no rules of their own. */
const NETAVARK_DRIVER = "/run/containers/networks/firewall/firewall-driver";
const NETAVARK: Readonly<Record<string, Listing>> = {
  nftables: ["nft", "list tables", /^table inet netavark$/m],
  iptables: ["iptables", "-w 5 -t nat -S POSTROUTING", / -j NETAVARK/],
};

/** Returns undefined if the rules are there, if the engine makes none, and in doubt. */
export async function findLostRules(
  engine: Engine,
  commands: Commands,
  root: string,
  signal: AbortSignal,
): Promise<EngineFault | undefined> {
  const ask = <Answer>(path: string): Promise<Answer> =>
    engine.call<Answer>("GET", path, { expected: [404] }, signal);
  const lacks = async ([program, args, wanted]: Listing): Promise<boolean> => {
    const { code, stdout, stderr } = await commands.run(program, args.split(" "), signal);
    // A machine without the program has none of its rules.
    if (code === 127) return true;
    if (code !== 0 || wanted.test(stdout)) return false;
    const mayBeLegacy = program === "iptables" && stderr.includes("iptables-legacy");
    return !mayBeLegacy || lacks(["iptables-legacy", args, wanted]);
  };
  if (await engine.isPodman(signal)) {
    const listing = NETAVARK[await readFile(root + NETAVARK_DRIVER, "utf8").catch(() => "")];
    if (listing === undefined || !(await lacks(listing))) return undefined;
    // Podman has rules only while a container is on a bridge that leads outside.
    const containers = await ask<readonly EngineListItem[]>("/containers/json");
    const used = containers.flatMap((one) => Object.keys(one.NetworkSettings?.Networks ?? {}));
    const isInUse = ({ Name, Driver, Internal }: EngineNetwork): boolean =>
      Driver === "bridge" && !Internal && used.includes(Name === "bridge" ? "podman" : Name);
    const networks = await ask<readonly EngineNetwork[]>("/networks");
    return networks.some(isInUse) ? { repair: "reload" } : undefined;
  }
  if (!(await Promise.all(DOCKER.map(lacks))).includes(true)) return undefined;
  // With `"iptables": false`, the default network masquerades nothing.
  const bridge = await ask<EngineNetwork | undefined>("/networks/bridge");
  if (bridge?.Options?.["com.docker.network.bridge.enable_ip_masquerade"] !== "true")
    return undefined;
  const info = await ask<EngineFirewall & { readonly LiveRestoreEnabled?: boolean }>("/info");
  // A skepd in a container may lack the iptables that the engine has.
  const isLost = usesNftables(info)
    ? await lacks(DOCKER_NFTABLES)
    : (await commands.run("iptables", ["--version"], signal)).code === 0;
  if (!isLost) return undefined;
  return { repair: info.LiveRestoreEnabled ? "live-restart" : "restart" };
}
