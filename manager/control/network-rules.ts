/** Validates a NetworkSpec without the cluster's state. */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { NODE_LOCAL_DRIVERS } from "../../shared/domain/network/node-local.ts";
import { type IpamPool, NETWORK_SPEC, type NetworkSpec } from "../../shared/domain/spec.ts";
import { checkLabels, conform, refuse, show } from "../../shared/util/document.ts";
import {
  contains,
  formatCidr,
  type IpNetwork,
  type IpNumber,
  networkOf,
  overlap,
  parseCidr,
  parseIp,
  sameIp,
} from "../../shared/util/ip.ts";
import { memberRange } from "../allocator/address-pool.ts";
import { isPredefined } from "../allocator/needs.ts";
import { checkDnsName } from "./name-rules.ts";

const DRIVER = "overlay";
const LOCAL_DRIVERS: ReadonlySet<string> = new Set(["host", "null", ...NODE_LOCAL_DRIVERS]);
const INTERNAL_LABEL = "com.docker.swarm.internal";
const CONFIGURATIONS_ARE_LOCAL = "configuration networks are local to a node, expected scope local";
/** Larger subnets are typing errors; smaller ones have no room. */
export const PREFIXES = { 32: { least: 8, most: 30 }, 128: { least: 16, most: 126 } } as const;
export const MOST_SEGMENTS = 64;
const MTU_OPTION = "com.docker.network.driver.mtu";
const VNI_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

export function parseNetworkSpec(document: unknown): NetworkSpec {
  const given = conform(document, NETWORK_SPEC, "");
  if (isPredefined(given.Name ?? "")) {
    const message = `operation is not permitted on predefined ${given.Name} network`;
    refuse("", message, "PERMISSION_DENIED");
  }
  checkDnsName(given.Name, given.Labels?.[STACK_LABEL]);
  checkLabels(given.Labels, "Labels");
  if (INTERNAL_LABEL in (given.Labels ?? {})) {
    const reason = "is for predefined internal networks and cannot be applied by users";
    refuse("", `label ${INTERNAL_LABEL} ${reason}`, "PERMISSION_DENIED");
  }
  if (isNodeLocalSpec(given)) {
    checkNodeLocal(given);
    return given;
  }
  checkKind(given);
  checkOptions(given);
  checkIpam(given);
  return { ...given, Driver: DRIVER, Scope: "swarm" };
}

/** Names what a valid overlay network's spec asks for in vain. */
export function networkWarnings({ Options = {}, IPAM = {} }: NetworkSpec): readonly string[] {
  const unused = [
    ...Object.keys(Options).filter((name) => name !== MTU_OPTION && name !== "encrypted"),
    ...Object.keys(IPAM.Options ?? {}),
  ];
  const gateways = (IPAM.Config ?? []).flatMap(({ Gateway }) => Gateway || []);
  return [
    ...(unused.length === 0 ? [] : [`an overlay network has no option ${unused.join(", ")}`]),
    ...gateways.map(
      (gateway) =>
        `no container gets the gateway ${gateway}, but nothing answers there: each node has a ` +
        "gateway address of its own",
    ),
  ];
}

export function isNodeLocalSpec(document: unknown): boolean {
  const { Driver: driver, Ingress: ingress } = Object(document) as NetworkSpec;
  return ingress !== true && NODE_LOCAL_DRIVERS.has(driver ?? "");
}

/** The engines validate its options. */
function checkNodeLocal(spec: NetworkSpec): void {
  if (spec.Scope !== "swarm") refuse("Scope", `${show(spec.Scope)}: expected swarm`);
  if (spec.ConfigOnly === true) refuse("ConfigOnly", CONFIGURATIONS_ARE_LOCAL);
  if (spec.Attachable === true) {
    refuse("Attachable", `expected driver overlay: each node has a ${spec.Driver} of its own`);
  }
  checkIpam(spec);
  const { Options = {}, Labels = {}, IPAM = {}, EnableIPv6 = false } = spec;
  const chosen = [Options, Labels, IPAM.Options ?? {}, IPAM.Config ?? []];
  const isChosen = EnableIPv6 || chosen.some((part) => Object.keys(part).length > 0);
  if ((spec.ConfigFrom?.Network ?? "") !== "" && isChosen) {
    refuse(
      "ConfigFrom",
      "user specified configurations are not supported if the network depends on a " +
        "configuration network",
    );
  }
}

function checkKind(spec: NetworkSpec): void {
  const driver = (spec.Driver ?? "") || DRIVER;
  if (spec.Ingress === true && driver !== DRIVER) {
    const message = "only overlay driver is currently supported for ingress network";
    refuse("Driver", `${show(driver)}: ${message}`, "UNIMPLEMENTED");
  }
  if (LOCAL_DRIVERS.has(driver)) {
    const expected = "expected overlay for a network of the swarm";
    refuse("Driver", `${show(driver)}: ${expected}`, "UNIMPLEMENTED");
  }
  if (driver !== DRIVER) refuse("", `plugin ${show(driver)} not found`, "NOT_FOUND");
  const scope = (spec.Scope ?? "") || "swarm";
  if (scope !== "swarm" && scope !== "global") {
    refuse("Scope", `${show(scope)}: expected swarm for driver overlay`);
  }
  if (spec.Ingress === true && spec.Attachable === true) {
    refuse("Attachable", "ingress network cannot be attachable");
  }
  if (spec.Ingress === true && spec.Internal === true) {
    refuse("Internal", "ingress network cannot be internal");
  }
  if (spec.ConfigOnly === true || (spec.ConfigFrom?.Network ?? "") !== "") {
    refuse(spec.ConfigOnly === true ? "ConfigOnly" : "ConfigFrom", CONFIGURATIONS_ARE_LOCAL);
  }
  if (spec.EnableIPv4 === false) {
    refuse("EnableIPv4", "false: overlay networks without IPv4 are not supported", "UNIMPLEMENTED");
  }
}

function checkOptions({ Options: options = {}, EnableIPv6 }: NetworkSpec): void {
  const mtu = options[MTU_OPTION];
  // A device with a smaller MTU has no IPv6.
  const least = EnableIPv6 === true ? 1280 : 576;
  if (
    mtu !== undefined &&
    !(/^\d{1,5}$/.test(mtu) && Number(mtu) >= least && Number(mtu) <= 65_535)
  ) {
    refuse(`Options["${MTU_OPTION}"]`, `${show(mtu)}: expected ${least} to 65535`);
  }
  if (VNI_OPTION in options) {
    refuse(`Options["${VNI_OPTION}"]`, "network numbers are chosen by the swarm");
  }
}

function checkIpam(spec: NetworkSpec): void {
  const driver = spec.IPAM?.Driver ?? "";
  if (driver !== "" && driver !== "default") {
    refuse("IPAM.Driver", `plugin ${show(driver)} not found`, "NOT_FOUND");
  }
  const subnets: IpNetwork[] = [];
  for (const [i, config] of (spec.IPAM?.Config ?? []).entries()) {
    const at = `IPAM.Config[${i}]`;
    const subnet = checkSubnet(config, at, spec.EnableIPv6 === true);
    const same = subnet && subnets.find((other) => overlap(other, subnet));
    if (same !== undefined) {
      refuse(
        `${at}.Subnet`,
        `${show(config.Subnet)}: invalid pool request: ` +
          `Pool overlaps with other one on this address space: ${formatCidr(same)}`,
      );
    }
    if (subnet !== undefined) subnets.push(subnet);
    checkMembers(config, at, subnet);
  }
  checkSegments(spec, subnets);
}

/** Each segment needs a bridge on every node. */
function checkSegments(spec: NetworkSpec, subnets: readonly IpNetwork[]): void {
  const ofIpv6 = subnets.filter(({ width }) => width === 128).length;
  const segments = Math.max(ofIpv6, (spec.IPAM?.Config ?? []).length - ofIpv6);
  if (spec.Ingress === true && segments > 1) {
    // Published ports' replies are routed by node addresses on a single bridge.
    const expected = "expected one subnet of each address family for the ingress network";
    refuse("IPAM.Config", expected, "UNIMPLEMENTED");
  }
  if (segments > MOST_SEGMENTS) {
    refuse("IPAM.Config", `${segments}: expected ${MOST_SEGMENTS} subnets of a family at most`);
  }
}

function checkSubnet(config: IpamPool, at: string, ipv6: boolean): IpNetwork | undefined {
  const text = config.Subnet ?? "";
  if (text === "") {
    const rest = [config.IPRange ?? "", config.Gateway ?? "", ...Object.keys(auxOf(config))];
    if (rest.some((value) => value !== "")) {
      refuse(`${at}.Subnet`, "no subnet specified: an IP range or gateway needs one");
    }
    return undefined;
  }
  const subnet = parseCidr(text);
  if (subnet === undefined) {
    return refuse(`${at}.Subnet`, `invalid subnet ${show(text)}: expected CIDR, as 10.1.0.0/24`);
  }
  const proper = networkOf(subnet);
  if (proper.bits !== subnet.bits) {
    refuse(`${at}.Subnet`, `invalid subnet ${text}: it should be ${formatCidr(proper)}`);
  }
  const { least, most } = PREFIXES[subnet.width];
  if (subnet.prefix < least || subnet.prefix > most) {
    refuse(`${at}.Subnet`, `invalid subnet ${text}: expected a prefix of /${least} to /${most}`);
  }
  if (subnet.width === 128 && !ipv6) {
    refuse(`${at}.Subnet`, `${text}: expected EnableIPv6 with an IPv6 subnet`);
  }
  return subnet;
}

function auxOf(config: IpamPool): Readonly<Record<string, string>> {
  return config.AuxiliaryAddresses ?? {};
}

function checkMembers(config: IpamPool, at: string, subnet: IpNetwork | undefined): void {
  if (subnet === undefined) return;
  const range = config.IPRange ?? "";
  if (range !== "") {
    const parsed = parseCidr(range);
    if (parsed === undefined)
      refuse(`${at}.IPRange`, `invalid range ${show(range)}: expected CIDR`);
    if (!contains(subnet, parsed) || parsed.prefix < subnet.prefix) {
      refuse(`${at}.IPRange`, `subnet ${config.Subnet} does not contain range ${range}`);
    }
  }
  const gateway = config.Gateway ?? "";
  const taken =
    gateway === "" ? undefined : checkMember(gateway, "gateway", `${at}.Gateway`, subnet);
  for (const [name, text] of Object.entries(auxOf(config))) {
    const field = `${at}.AuxiliaryAddresses["${name}"]`;
    const address = checkMember(text, "auxiliary address", field, subnet);
    if (taken !== undefined && sameIp(address, taken)) refuse(field, `${text}: is the gateway`);
  }
}

function checkMember(text: string, what: string, field: string, subnet: IpNetwork): IpNumber {
  const address = parseIp(text.includes("/") ? text.slice(0, text.indexOf("/")) : text);
  if (address === undefined) refuse(field, `invalid ${what} ${show(text)}: expected an address`);
  const [low, high] = memberRange(subnet);
  const inside = contains(subnet, address) && address.bits >= low.bits && address.bits <= high.bits;
  if (!inside) {
    refuse(field, `subnet ${formatCidr(subnet)} does not contain ${what} ${text} for a member`);
  }
  return address;
}
