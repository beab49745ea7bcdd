/** Compares a deployed network with the one that a file asks for, by what each means. */

import { LABEL_PREFIX } from "../../../shared/domain/labels/service-labels.ts";
import {
  ENCRYPTED_OPTION,
  isEncrypted,
  optsOutOfEncryption,
} from "../../../shared/domain/network/encrypted.ts";
import { MTU_OPTION } from "../../../shared/domain/network/mtu-option.ts";
import { isNodeLocal } from "../../../shared/domain/network/node-local.ts";
import { SWARM_SUBNETS_LABEL } from "../../../shared/domain/network/swarm-subnets.ts";
import type { Network } from "../../../shared/domain/objects.ts";
import {
  type IpamPool,
  type Labels,
  NETWORK_SPEC,
  type NetworkSpec,
} from "../../../shared/domain/spec.ts";
import { differences } from "../../../shared/domain/specs/same-spec.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatCidr, parseCidr } from "../../../shared/util/ip.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { ChangeRule, Fact } from "../../judge/change.ts";

/** A field that the engines' networks are made with, and that so can't change under a container. */
export interface FixedChange {
  readonly field: string;
  readonly stored: string;
  readonly wanted: string;
}

const NONE = "none";

export const REDEPLOYED_NETWORKS: Fact<{
  readonly stack: string;
  readonly stored: Network;
  readonly wanted: NetworkSpec;
}> = { name: "redeployed networks" };

export const FIXED_NETWORK: ChangeRule = {
  id: "fixed-network",
  verdict: "refuses",
  protects: "the containers on a network",
  finds: "give a deployed network another driver, subnet or MTU, or end its encryption",
  instead: "give the network another name in the file",
  check: ({ facts }) =>
    facts(REDEPLOYED_NETWORKS).flatMap(({ stack, stored, wanted }) => {
      const changes = fixedChanges(stored, wanted).map(
        (one) => `${one.field} from ${one.stored} to ${one.wanted}`,
      );
      if (isEncrypted(stored.spec) && optsOutOfEncryption(wanted))
        changes.push("encrypted to false");
      if (changes.length === 0) return [];
      const rename =
        "give the network another name in the file, which moves its services to a new one";
      return {
        kind: "network",
        name: stored.spec.Name ?? "",
        text: `a deployed network can't change ${changes.join(", or ")}`,
        ahead: `Undo that in the file, or ${rename}, or run \`${sh`skep stack rm ${stack}`}\` and deploy again`,
      };
    }),
};

function fixedFields({ id }: Network, spec: NetworkSpec): Readonly<Record<string, unknown>> {
  const { Driver, Internal = false, EnableIPv6 = false, Ingress = false, Options = {} } = spec;
  const common = { Driver, Internal, EnableIPv6, Ingress };
  if (!isNodeLocal(id)) return { ...common, [MTU_OPTION]: Options[MTU_OPTION] };
  return {
    ...common,
    Options: pairsOf(Options),
    ConfigFrom: spec.ConfigFrom?.Network,
    EnableIPv4: spec.EnableIPv4 ?? true,
    "IPAM.Options": pairsOf(spec.IPAM?.Options),
  };
}

function pairsOf(map: Labels = {}): string {
  return Object.entries(map)
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .join(" ");
}

export function fixedChanges(network: Network, wanted: NetworkSpec): readonly FixedChange[] {
  const [was, is] = [fixedFields(network, network.spec), fixedFields(network, wanted)];
  const textOf = (value: unknown): string => String(value ?? "") || NONE;
  const fields = Object.keys(was)
    .map((field) => ({ field, stored: textOf(was[field]), wanted: textOf(is[field]) }))
    .filter((change) => change.stored !== change.wanted);
  return [...fields, ...subnetChanges(network, wanted)];
}

function normalCidr(text = ""): string {
  const cidr = parseCidr(text);
  return cidr === undefined ? text : formatCidr(cidr);
}

/** Returns the subnets that the network has, whoever chose them. */
function poolsOf({ spec, ipam }: Network): readonly IpamPool[] {
  const given = spec.IPAM?.Config ?? [];
  const allocated = ipam?.pools.map(({ subnet, gateway }) => ({
    ...given.find(({ Subnet }) => normalCidr(Subnet) === normalCidr(subnet)),
    Subnet: subnet,
    Gateway: gateway,
  }));
  return allocated ?? given;
}

function poolText({ Subnet, IPRange, Gateway, AuxiliaryAddresses }: IpamPool): string {
  const parts = [IPRange && `range ${IPRange}`, Gateway && `gateway ${Gateway}`];
  return [Subnet, ...parts, pairsOf(AuxiliaryAddresses)].filter(Boolean).join(" ");
}

function satisfies(pool: IpamPool, wanted: IpamPool): boolean {
  const addressOf = (text = ""): string => text.split("/")[0]?.toLowerCase() ?? "";
  return (
    normalCidr(pool.Subnet) === normalCidr(wanted.Subnet) &&
    normalCidr(pool.IPRange) === normalCidr(wanted.IPRange) &&
    (!wanted.Gateway || addressOf(pool.Gateway) === addressOf(wanted.Gateway)) &&
    pairsOf(pool.AuxiliaryAddresses) === pairsOf(wanted.AuxiliaryAddresses)
  );
}

/** A file that names no subnet of an address family is content with any. */
function subnetChanges(network: Network, { IPAM }: NetworkSpec): readonly FixedChange[] {
  const replaced = network.spec.Labels?.[SWARM_SUBNETS_LABEL]?.split(",") ?? [];
  const named = (IPAM?.Config ?? []).filter(({ Subnet }) => Subnet && !replaced.includes(Subnet));
  const isIpv6 = ({ Subnet = "" }: IpamPool): boolean => Subnet.includes(":");
  const pools = poolsOf(network).filter((pool) =>
    named.some((one) => isIpv6(one) === isIpv6(pool)),
  );
  const isMet = (one: IpamPool): boolean => pools.some((pool) => satisfies(pool, one));
  if (pools.length === named.length && named.every(isMet)) return [];
  const [stored, wanted] = [pools.map(poolText).join(", "), named.map(poolText).join(", ")];
  return [{ field: "IPAM.Config", stored: stored || NONE, wanted }];
}

/**
 * Returns the stored spec with the fields of `wanted` that can change at once, or the stored spec
 * itself if none differs. It keeps Skep's own labels, and never switches the encryption.
 */
export function withChangeableFields(stored: NetworkSpec, wanted: NetworkSpec): NetworkSpec {
  const notes = Object.entries(stored.Labels ?? {}).filter(([name]) =>
    name.startsWith(LABEL_PREFIX),
  );
  const Options = { ...wanted.Options };
  if (isEncrypted(stored)) Options[ENCRYPTED_OPTION] = stored.Options?.[ENCRYPTED_OPTION] ?? "";
  else if (isEncrypted(wanted) && wanted.Driver === "overlay") delete Options[ENCRYPTED_OPTION];
  const { Options: ipamOptions = {} } = wanted.IPAM ?? {};
  const hasOtherIpam = !isSame(ipamOptions, stored.IPAM?.Options ?? {});
  const next = {
    ...stored,
    Labels: { ...Object.fromEntries(notes), ...wanted.Labels },
    Attachable: wanted.Attachable ?? false,
    Options,
    ...(hasOtherIpam && { IPAM: { ...stored.IPAM, Options: ipamOptions } }),
  };
  return differences(stored, next, NETWORK_SPEC).length === 0 ? stored : next;
}
