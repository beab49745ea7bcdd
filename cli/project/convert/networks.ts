/** Converts networks, a service's place on them, and the names that lead to it. */

import { LABELS } from "../../../shared/domain/gen/labels.ts";
import {
  BRIDGE_OPTION_PREFIX,
  lostBarrierText,
} from "../../../shared/domain/network/bridge-barriers.ts";
import { ENCRYPTED_OPTION } from "../../../shared/domain/network/encrypted.ts";
import { MTU_OPTION } from "../../../shared/domain/network/mtu-option.ts";
import type {
  ContainerSpec,
  IpamPool,
  Labels,
  NetworkAttachmentConfig,
  NetworkSpec,
} from "../../../shared/domain/spec.ts";
import type { Network, Project, Service } from "../read/model.ts";
import { hasSeveralTasks } from "./lifecycle.ts";
import { SHARED_NAMESPACE } from "./privileges.ts";
import {
  byText,
  defined,
  fullName,
  listLabel,
  type Part,
  type Say,
  type ServiceScope,
  someOf,
  stackLabels,
} from "./scope.ts";

/** Every engine has these networks, and they take no aliases. */
export const PREDEFINED: readonly string[] = ["host", "none", "bridge"];
export const PORTS_ADDRESS_OPTION = "com.docker.network.bridge.host_binding_ipv4";

/** Returns the file's names of the networks that the service joins. */
export function networkKeysOf({ network_mode: mode, networks = {} }: Service): readonly string[] {
  if (mode === "host" || mode === "none") return [];
  return someOf(Object.keys(networks)) ?? ["default"];
}

export function networkSpecOf(project: Project, key: string, say: Say): NetworkSpec {
  const network = project.networks?.[key] ?? {};
  const isBridge = (network.driver ?? "bridge") === "bridge";
  const { driver, options, config } = network.ipam ?? {};
  const pools = config?.map(({ subnet, ip_range, gateway, aux_addresses }) => ({
    ...defined<IpamPool>({
      Subnet: subnet,
      IPRange: ip_range,
      Gateway: gateway,
      AuxiliaryAddresses: aux_addresses,
    }),
  }));
  return {
    Name: fullName(project, key, network),
    Labels: stackLabels(project, network.labels),
    ...defined<NetworkSpec>({
      // A bridge reaches one machine only.
      Driver: isBridge ? "overlay" : network.driver,
      Options: isBridge ? overlayOptions(network, say) : network.driver_opts,
      Internal: network.internal,
      Attachable: network.attachable,
      EnableIPv4: ipv4Of(network, say),
      EnableIPv6: network.enable_ipv6,
      IPAM: defined({ Driver: driver, Options: options, Config: someOf(pools) }),
    }),
  };
}

function ipv4Of({ enable_ipv4: enabled }: Network, say: Say): true | undefined {
  if (enabled === false) {
    say(
      "lost",
      ["enable_ipv4"],
      "false: nodes reach each other's tasks over IPv4. Remove the line",
    );
  }
  return enabled || undefined;
}

/** Without a driver the file may be a stack file, whose options are an overlay's. */
function overlayOptions(network: Network, say: Say): NetworkSpec["Options"] {
  const { driver, driver_opts = {}, internal } = network;
  const kept = Object.entries(driver_opts).filter(([name, value]) => {
    const isForBridge = driver === "bridge" || name.startsWith(BRIDGE_OPTION_PREFIX);
    if (!isForBridge || name === MTU_OPTION || name === ENCRYPTED_OPTION) return true;
    const barrier = lostBarrierText(name, value, internal);
    const why = "the network is an overlay, and this option is a bridge's";
    if (barrier !== undefined) say("refused", ["driver_opts", name], barrier);
    else if (name !== PORTS_ADDRESS_OPTION) say("no-effect", ["driver_opts", name], why);
    return false;
  });
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

export function networksOf(scope: ServiceScope): Part {
  const { service } = scope;
  checkLinks(scope);
  checkGateway(scope);
  const container = defined<ContainerSpec>({
    Hosts: someOf(
      service.extra_hosts?.map((entry) => entry.replace(/^([^=:]*)[=:](.*)$/, "$2 $1")),
    ),
    DNSConfig: defined({
      Nameservers: someOf(service.dns),
      Search: someOf(service.dns_search),
      Options: someOf(service.dns_opt),
    }),
  });
  return { container, task: { Networks: attachmentsOf(scope) }, labels: addressesOf(scope) };
}

function attachmentsOf(scope: ServiceScope): readonly NetworkAttachmentConfig[] {
  const { project, name, service, say } = scope;
  const { network_mode: mode = "bridge" } = service;
  if (mode === "host" || mode === "none") return [{ Target: mode }];
  if (mode.includes(":")) {
    const instead = "Reach the other service by its name, or run both programs in one container";
    say("refused", ["network_mode"], `${mode}: ${SHARED_NAMESPACE}. ${instead}`);
  } else if (mode !== "bridge" && mode !== "default") {
    say(
      "refused",
      ["network_mode"],
      `${mode}: expected host, none or bridge. List other networks in networks`,
    );
  }
  return networkKeysOf(service)
    .map((key) => {
      const { aliases = [], driver_opts: DriverOpts } = service.networks?.[key] ?? {};
      const Target = fullName(project, key, project.networks?.[key]);
      const names = [...aliases, name];
      const more = otherNames(scope, key).filter((one) => !names.includes(one));
      const Aliases = PREDEFINED.includes(Target) ? aliases : [...names, ...new Set(more)];
      return { Target, ...defined({ Aliases: someOf(Aliases), DriverOpts }) };
    })
    .toSorted(byText(({ Target }) => Target));
}

/** The names besides its own under which Compose lets others reach the service on a network. */
function otherNames({ project, name, service }: ServiceScope, network: string): readonly string[] {
  const links = linksOn(project, network).filter(({ target }) => target === name);
  // Another alias replaces the tasks, so Compose's name of the container is one only if it is used.
  const generated = `${project.name}-${name}-1`;
  const container =
    service.container_name ?? (JSON.stringify(project).includes(generated) ? generated : name);
  return [container, ...links.map(({ alias }) => alias)].filter(
    (one) => one !== `${project.name}_${name}`,
  );
}

interface Link {
  readonly target: string;
  readonly alias: string;
}

function parseLink(text: string): Link {
  const [target = "", alias = target] = text.split(":");
  return { target, alias };
}

function linksOn({ services = {} }: Project, network: string): readonly Link[] {
  const members = Object.values(services).filter((one) => networkKeysOf(one).includes(network));
  const links = members.flatMap(({ links = [] }) => links.map(parseLink));
  const isAmbiguous = ({ target, alias }: Link): boolean =>
    links.some((other) => other.alias === alias && other.target !== target) ||
    (alias !== target && members.some((member) => member === services[alias]));
  return links.filter((link) => !isAmbiguous(link));
}

function checkLinks({ project, service, say }: ServiceScope): void {
  const usable = networkKeysOf(service).flatMap((key) => linksOn(project, key));
  for (const [at, text] of (service.links ?? []).entries()) {
    const { target, alias } = parseLink(text);
    if (alias === target || usable.some((one) => one.alias === alias && one.target === target))
      continue;
    const why = `a name means one service on a network, and ${alias} would mean two`;
    say("lost", ["links", at], `${text}: ${why}. Call the service ${target}`);
  }
  for (const [at, text] of (service.external_links ?? []).entries()) {
    const { target, alias } = parseLink(text);
    if (alias === target) continue;
    const why = "a stack can't give names to what is outside of it";
    say(
      "lost",
      ["external_links", at],
      `${text}: ${why}. Give ${target} the alias on a network that both join`,
    );
  }
}

/** Under Compose, `host-gateway` leads to the programs of the one machine that there is. */
function checkGateway({ service, cluster, say }: ServiceScope): void {
  const isPlaced =
    service.deploy?.placement?.constraints !== undefined || cluster.nodes?.length === 1;
  if (isPlaced || !service.extra_hosts?.some((entry) => entry.endsWith("host-gateway"))) return;
  const instead = "For a program of one machine, add a constraint for that node";
  say("notice", ["extra_hosts"], `host-gateway is the node that the task runs on. ${instead}`);
}

function addressesOf({ project, service, say }: ServiceScope): Labels {
  const entries = Object.entries(service.networks ?? {}).flatMap(([key, attachment]) =>
    (["ipv4_address", "ipv6_address"] as const).flatMap((field) => {
      const address = attachment?.[field];
      if (address === undefined) return [];
      if (!hasSeveralTasks(service))
        return [`${fullName(project, key, project.networks?.[key])}=${address}`];
      const why = "several tasks can't have one address";
      say("lost", ["networks", key, field], `${address}: ${why}. Reach the service by its name`);
      return [];
    }),
  );
  return listLabel(LABELS.address.name, entries);
}
