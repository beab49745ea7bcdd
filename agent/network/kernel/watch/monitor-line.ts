/** Parses lines of `ip monitor` and of `nft monitor`. */

import { type MacAddress, parseMac } from "../../../../shared/domain/network/mac.ts";
import { type IpAddress, parseIpAddress } from "../../../../shared/util/ip.ts";
import { type CommandText, identifier } from "../commands/command-text.ts";
import { isVxlan } from "../names.ts";

export type Removed =
  | { readonly kind: "neighbour"; readonly device: string; readonly address: IpAddress }
  | { readonly kind: "forward"; readonly device: string; readonly mac: MacAddress };

export interface BridgePort {
  readonly kind: "port";
  readonly port: CommandText;
  readonly bridge: string;
}

/** `look` stands for an event that is rare enough to check everything after it. */
export type MonitorEvent = Removed | BridgePort | "look" | "nothing";

const PORT = /^\d+: (veth[^\s@:]*)[@:].* master (skb\w+) /;

const NEIGHBOUR =
  /^(?:Deleted )?(?:(\S+) )?dev (\S+) (?:lladdr (\S+) )?.*\b(?:PERMANENT|NOARP|FAILED|STALE|REACHABLE|DELAY|PROBE|INCOMPLETE)\b/;

export function toldBy(line: string): MonitorEvent {
  const neighbour = NEIGHBOUR.exec(line);
  if (neighbour !== null) {
    const [, text = "", device = "", hardware = ""] = neighbour;
    if (!line.startsWith("Deleted ") || !device.startsWith("sk")) return "nothing";
    // A VXLAN device's forwarding entries are keyed by hardware address, not by IP address.
    if (isVxlan(device)) {
      const mac = parseMac(hardware);
      return mac === undefined ? "nothing" : { kind: "forward", device, mac };
    }
    const address = parseIpAddress(text);
    return address === undefined ? "nothing" : { kind: "neighbour", device, address };
  }
  const [, port = "", bridge = ""] = PORT.exec(line) ?? [];
  if (port !== "") return { kind: "port", port: identifier(port), bridge };
  // A removed port needs no work.
  if (line.endsWith(" event FEATURE CHANGE ") || /^Deleted \d+: veth/.test(line)) return "nothing";
  // The kernel adds this address a second after a device comes up, and no plan needs it.
  if (/ inet6 fe80::\S+ scope link /.test(line)) return "nothing";
  return /sk[bnx]/.test(line) ? "look" : "nothing";
}

/** Returns the id of the other namespace, such as a container's, that a line of `ip monitor all-nsid` tells of. */
export function otherNamespaceOf(line: string): number | undefined {
  const [, id] = /^\[nsid (\d+)/.exec(line) ?? [];
  return id === undefined ? undefined : Number(id);
}

/** True for a line of `ip monitor all-nsid` that tells of the host's own namespace. */
export function isOfOwnNamespace(line: string): boolean {
  return line.startsWith("[nsid current]");
}

const OUR_TABLE = / (?:inet|bridge|netdev) skep(?:_vxlan|_zones|_names|_tcp|_limits)?\b/;
/** Matches changes to the iptables chains that let our packets through the engine's filters. */
const UNDER_US =
  /^(?:delete|destroy) (?:table |chain |rule \S+ \S+ (?:FORWARD|DOCKER-USER))|^(?:add|create) chain \S+ \S+ DOCKER-USER\b|^\w+ rule \S+ \S+ SKEP-/;

/**
 * Returns "rules" for a change to our nftables tables, and "other" for one that UNDER_US matches.
 * Ignores the rules that an engine changes with every container.
 */
export function touchedBy(line: string): "rules" | "other" | undefined {
  // The name server adds the addresses of previews' open hosts.
  if (line.startsWith("add element inet skep_limits open_")) return undefined;
  if (OUR_TABLE.test(line)) return "rules";
  return UNDER_US.test(line) ? "other" : undefined;
}

const RULE_OR_CHAIN = /^\w+ (?:rule|chain|table) /;
/** Blocklists change all the time, but only a private address is likely to be a task's. */
const PRIVATE_ELEMENT = /^\w+ element .* (?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168)\./;
/** Engines change these chains with every container or network. */
const OF_ENGINE =
  /^\w+ \w+ \w+ (?:netavark|docker-bridges|raw PREROUTING .*iifname != |nat POSTROUTING|\w+ (?:DOCKER(?!-USER)|NETAVARK))/;

const OUR_CHAIN = /^\w+ \w+ \w+ \w+ SKEP-/;
const RAW_RULE = /^(\w+) rule (\w+) raw PREROUTING .*\bhandle (\d+)/;

/** Reads the lines of `nft --handle monitor`. The deletion of a rule has only its handle. */
export class FirewallChanges {
  /** The engine's rules in the chain that it shares with others, by family and handle. */
  readonly #rawRules = new Set<string>();
  #hasTouchedOurChains = false;

  /** True for a change that may make a firewall drop the tasks' packets, or end that. */
  has(line: string): boolean {
    if (line.startsWith("# new generation ")) {
      const wasTouched = this.#hasTouchedOurChains;
      this.#hasTouchedOurChains = false;
      // Skep writes its chains with iptables-restore, whose pid it can't always match.
      return wasTouched && !/\(ip6?tables-rest/.test(line);
    }
    if (OUR_CHAIN.test(line)) {
      this.#hasTouchedOurChains = true;
      return false;
    }
    // A new table counts its handles from the start.
    if (/^\w+ table \w+ raw\b/.test(line)) this.#rawRules.clear();
    const [, verb, ...rule] = RAW_RULE.exec(line) ?? [];
    if (verb === "delete" && this.#rawRules.delete(rule.join())) return false;
    if (!OF_ENGINE.test(line)) return RULE_OR_CHAIN.test(line) || PRIVATE_ELEMENT.test(line);
    if (verb !== undefined) this.#rawRules.add(rule.join());
    return false;
  }
}
