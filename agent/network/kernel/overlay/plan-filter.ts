/**
 * Plans the iptables rules for overlays. The engine drops forwarded packets that it doesn't know,
 * and an accept in another table doesn't prevent that.
 */
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import {
  EGRESS_CHAIN,
  FILTER_CHAIN,
  MARK_FORWARDED,
  MARK_MASK,
  MARK_RETURN,
  SEGMENTS_CHAIN,
} from "../names.ts";
import { isIpv6 } from "../topology.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

export type FilteredBridge = Pick<OverlayPlan, "bridge" | "internal" | "ways">;
export type IptablesFamily = "iptables" | "ip6tables";

/** Returns the input of `iptables-restore` for the filter table. It is empty without overlays. */
export function filterScript(bridges: readonly FilteredBridge[]): CommandText {
  if (bridges.length === 0) return cmd``;
  const forward = [
    ...[MARK_FORWARDED, MARK_RETURN].map(
      (mark) => cmd`-m connmark --mark ${mark}/${MARK_MASK} -j ACCEPT`,
    ),
    // Packets within one bridge also pass the FORWARD chain, so they need a rule too.
    ...bridges.flatMap(({ bridge, ways }) =>
      [bridge, ...ways.map((way) => way.bridge)].map((to) => cmd`-i ${bridge} -o ${to} -j ACCEPT`),
    ),
  ];
  // These rules repeat the engine's own, which may be gone.
  const egress = bridges
    .filter(({ internal }) => !internal)
    .flatMap(({ bridge }) => [
      cmd`-o ${bridge} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
      cmd`-i ${bridge} ! -o sk+ -j ACCEPT`,
    ]);
  return restoreScript(
    cmd`filter`,
    [FILTER_CHAIN, EGRESS_CHAIN],
    [
      ...forward.map((rule) => cmd`-A ${FILTER_CHAIN} ${rule}`),
      ...egress.map((rule) => cmd`-A ${EGRESS_CHAIN} ${rule}`),
    ],
  );
}

function restoreScript(
  table: CommandText,
  chains: readonly CommandText[],
  rules: readonly CommandText[],
): CommandText {
  const declared = chains.map((chain) => cmd`:${chain} - [0:0]`);
  return cmd`${joined([cmd`*${table}`, ...declared, ...rules, cmd`COMMIT`], "\n")}\n`;
}

/**
 * Returns the input of `iptables-restore` that lets packets pass between a network's segments.
 * Engines from version 28 drop, in the raw table, packets from another bridge than the container's.
 */
export function segmentsScript(
  bridges: readonly FilteredBridge[],
  family: IptablesFamily,
): CommandText {
  const lines = bridges.flatMap(({ bridge, ways }) =>
    ways
      .flatMap(({ subnets }) => subnets)
      .filter(({ subnet }) => isIpv6(subnet) === (family === "ip6tables"))
      .map(({ subnet }) => cmd`-A ${SEGMENTS_CHAIN} -i ${bridge} -d ${subnet} -j ACCEPT`),
  );
  return lines.length === 0 ? cmd`` : restoreScript(cmd`raw`, [SEGMENTS_CHAIN], lines);
}

/** Plans the commands that put our jump first in the raw table, before the engine's rules. */
export function planSegmentJumps(rules: string): readonly (readonly string[])[] {
  const own = `-A PREROUTING -j ${SEGMENTS_CHAIN}`;
  const lines = rules.split("\n").filter((line) => line.startsWith("-A PREROUTING "));
  if (lines[0] === own) return [];
  const jump = ["PREROUTING", "-j", SEGMENTS_CHAIN];
  return [...(lines.includes(own) ? [["-D", ...jump]] : []), ["-I", ...jump]];
}

/**
 * Plans missing jumps to our chains. Rules in DOCKER-USER come first, so that they also apply to
 * published ports; the engine's final RETURN stays last.
 *
 * @param rules output of `iptables -S`
 */
export function planJumps(rules: string): readonly (readonly string[])[] {
  const lines = rules.split("\n");
  const own = (chain: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`-A ${chain} `));
  const jump = (chain: string, target: string): boolean =>
    lines.includes(`-A ${chain} -j ${target}`);
  const jumps: string[][] = [];
  if (lines.includes("-N DOCKER-USER") && !jump("DOCKER-USER", FILTER_CHAIN)) {
    const end = own("DOCKER-USER").indexOf("-A DOCKER-USER -j RETURN");
    jumps.push(
      end === -1
        ? ["-A", "DOCKER-USER", "-j", FILTER_CHAIN]
        : ["-I", "DOCKER-USER", String(end + 1), "-j", FILTER_CHAIN],
    );
  }
  // This jump works even if somebody removes DOCKER-USER.
  if (!jump("FORWARD", FILTER_CHAIN)) {
    const user = own("FORWARD").indexOf("-A FORWARD -j DOCKER-USER");
    jumps.push(["-I", "FORWARD", String(user + 2), "-j", FILTER_CHAIN]);
  }
  if (!jump("FORWARD", EGRESS_CHAIN)) jumps.push(["-A", "FORWARD", "-j", EGRESS_CHAIN]);
  return jumps;
}

/** True if `rules` has the script's chains. iptables rewords rules, so they are only counted. */
export function hasChains(script: string, rules: string): boolean {
  const count = (text: string, chain: string): number =>
    text.split("\n").filter((line) => line.startsWith(`-A ${chain} `)).length;
  return [...script.matchAll(/^:(\S+)/gm)].every(
    ([, chain = ""]) =>
      rules.split("\n").includes(`-N ${chain}`) && count(script, chain) === count(rules, chain),
  );
}

/** Removes our chains, after the jumps to them. */
export function planRemoval(rules: string): readonly (readonly string[])[] {
  const jumps = [...rules.matchAll(/^-A (\S+) -j (SKEP-\S+)$/gm)];
  const chains = [...rules.matchAll(/^-N (SKEP-\S+)$/gm)];
  return [
    ...jumps.map(([, from = "", to = ""]) => ["-D", from, "-j", to]),
    ...chains.flatMap(([, chain = ""]) => [
      ["-F", chain],
      ["-X", chain],
    ]),
  ];
}

export function hostSettings(
  overlays: readonly Pick<OverlayPlan, "bridge" | "ingress" | "subnets">[],
): readonly string[] {
  const ipv6 = overlays.some(({ subnets }) => subnets.some(({ subnet }) => isIpv6(subnet)));
  return [
    "net.ipv4.ip_forward=1",
    ...(ipv6 ? ["net.ipv6.conf.all.forwarding=1"] : []),
    "net.bridge.bridge-nf-call-iptables=1",
    "net.bridge.bridge-nf-call-ip6tables=1",
    ...overlays.flatMap(({ bridge, ingress }) => [
      // The value is 2 (loose), because 0 has no effect on a host that is strict for all devices.
      `net.ipv4.conf.${bridge}.rp_filter=2`,
      ...(ingress ? [`net.ipv4.conf.${bridge}.route_localnet=1`] : []),
    ]),
  ];
}

/** These files list the tables of legacy iptables, whose changes `nft monitor` does not report. */
const LEGACY_TABLES = ["/proc/net/ip_tables_names", "/proc/net/ip6_tables_names"];

/** Turns `net.ipv4.ip_forward=1` into `/proc/sys/net/ipv4/ip_forward:1`, as grep prints it. */
function asPrinted(setting: string): string {
  return `/proc/sys/${setting.replaceAll(".", "/").replace("=", ":")}`;
}

/** Lists the files for `hasSettings`. */
export function settingsFiles(settings: readonly string[]): readonly string[] {
  return [...settings.map((one) => asPrinted(one).replace(/:.*/, "")), ...LEGACY_TABLES];
}

/**
 * True if all settings are in force, and legacy iptables has no table.
 * @param printed each line of `settingsFiles`, after the file's name and a colon
 */
export function hasSettings(settings: readonly string[], printed: string): boolean {
  return printed.trim() === settings.map(asPrinted).join("\n");
}
