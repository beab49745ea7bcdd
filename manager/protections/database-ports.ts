/** Keeps a line that was meant for a laptop from publishing a database to the internet. */

import { databaseOfPort } from "../../shared/domain/images/databases.ts";
import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { isWildcard } from "../../shared/domain/network/bind-address.ts";
import { ADDRESS_LABEL } from "../../shared/domain/network/labels.ts";
import { limitedPortsOf, statedAddresses } from "../../shared/domain/network/limited-ports.ts";
import {
  BIND_LABEL,
  boundAddresses,
  entryOf,
  formatBindings,
  mappingOf,
} from "../../shared/domain/network/port-bindings.ts";
import { isPrivatePort } from "../../shared/domain/network/private-ports.ts";
import { isPublicAddress } from "../../shared/domain/network/public-address.ts";
import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { turnsOff } from "../../shared/domain/specs/protections.ts";
import { type PortConfig, portKey, portOf } from "../../shared/domain/specs/published-ports.ts";
import { imageOf, networksOf } from "../../shared/domain/specs/spec-parts.ts";
import type { Notice } from "../../shared/domain/verdict/problem.ts";
import { sh } from "../../shared/util/command-line.ts";
import { HOUR_MS } from "../../shared/util/time-units.ts";
import { bareAddress } from "../api/json.ts";
import { ownedBy, type Scene, serviceSubject } from "../checks/finding.ts";
import { namesOf } from "../checks/wording.ts";
import { type ChangeRule, eachService, WRITTEN_SPECS } from "../judge/change.ts";
import type { Review } from "../judge/review.ts";
import type { ReadTx } from "../store/types.ts";
import { type Earlier, earlierOf } from "./earlier.ts";
import { stackOf } from "./next-claims.ts";
import { dropsAddresses } from "./ports.ts";

/** A range of media or FTP ports includes such a number by chance. */
const MIN_RANGE_PORTS = 100;
const PRIVATE_PORTS_LEVEL = 8;

const portsOf = (spec: ServiceSpec): readonly PortConfig[] => spec.EndpointSpec?.Ports ?? [];

const isOnPurpose = (spec: ServiceSpec): boolean =>
  turnsOff(spec, BIND_LABEL) || turnsOff(spec, ADDRESS_LABEL);

function databaseOf(port: PortConfig): string | undefined {
  const { targetPort, protocol } = portOf(port);
  return databaseOfPort(portKey(targetPort, protocol))?.name;
}

const portText = (port: PortConfig): string =>
  `${mappingOf(port)}, the port of ${databaseOf(port)}`;

/** Lists the ports of well-known databases that the spec publishes without an address. */
function databasePortsOf(spec: ServiceSpec): readonly PortConfig[] {
  if (isHostImage(imageOf(spec)) || networksOf(spec).includes("host")) return [];
  const all = portsOf(spec);
  const isInRange = ({ TargetPort: target = 0 }: PortConfig): boolean =>
    all.length >= MIN_RANGE_PORTS &&
    [target - 1, target + 1].every((beside) => all.some((one) => one.TargetPort === beside));
  return all.filter((port) => databaseOf(port) && !statedAddresses(spec, port) && !isInRange(port));
}

/** Leaves out the ports that run without an address, also if they move here within the stack. */
function newDatabasePorts(
  { tx, removed }: Earlier,
  spec: ServiceSpec,
  stored: Service | undefined,
  isRollback = false,
): readonly PortConfig[] {
  const stack = stackOf(spec);
  return (isOnPurpose(spec) ? [] : databasePortsOf(spec)).filter((port) => {
    const { publishedPort, protocol } = portOf(port);
    const mapping = mappingOf(port);
    const others = [...removed, ...tx.by("service", "port", portKey(publishedPort, protocol))];
    const ofStack = others.filter((one) => stack !== "" && stackOf(one.spec) === stack);
    // A rollback from 0.0.0.0 returns to a port that was open then.
    const isOpenIn = (one: Service): boolean =>
      !one.privatePorts?.includes(mapping) &&
      portsOf(one.spec).some((its) => mappingOf(its) === mapping) &&
      (isRollback ? !limitedPortsOf(one.spec).has(mapping) : !statedAddresses(one.spec, port));
    return ![...(stored ? [stored] : []), ...ofStack].some(isOpenIn);
  });
}

/** Makes the spec's new database ports private, once the rules have passed it. Returns notes. */
export function keepDatabasesPrivate(
  earlier: Earlier,
  spec: ServiceSpec,
  stored: Service | undefined,
  review: Review,
): readonly string[] {
  if (review.intent === "import" || earlier.tx.level < PRIVATE_PORTS_LEVEL) return [];
  const { Name: name = "" } = spec;
  const ports = newDatabasePorts(earlier, spec, stored, review.intent === "rollback");
  const mappings = ports.map(mappingOf);
  review.afterRules((tx) => {
    const [service] = tx.by("service", "name", name);
    if (service === undefined) return;
    const { privatePorts: before = [], ...rest } = service;
    const privatePorts = isOnPurpose(spec) ? [] : [...new Set([...before, ...mappings])];
    if (privatePorts.length === before.length) return;
    tx.update("service", privatePorts.length === 0 ? rest : { ...rest, privatePorts });
  });
  const known = portsOf(stored?.spec ?? {})
    .filter((port) => stored && isPrivatePort(stored, stored.spec, port))
    .map(mappingOf);
  return ports
    .filter((port) => !known.includes(mappingOf(port)))
    .map((port) =>
      review.alter({
        name,
        text: `${name} publishes ${portText(port)}, only to private addresses and the cluster's nodes${exceptionOf(earlier.tx, port)}`,
        ahead: {
          skep: `For everybody, publish it as ${entryOf("0.0.0.0", mappingOf(port))}`,
          docker: `For everybody, give the service the label ${labelBinding(spec, "0.0.0.0", mappings)}`,
        },
      }),
    );
}

/** Lists the nodes that would serve the port to everybody, although it is private. */
function unfilteredNodes(tx: ReadTx, port: PortConfig): readonly Node[] {
  // A node without Skep's networks serves no ingress port, but its engine opens host-mode ports.
  const lacksRules = ({ description }: Node): boolean =>
    port.PublishMode === "host" && description?.runtime === "docker" && !description.networkHost;
  return [...tx.all("node")].filter((node) => tx.level < PRIVATE_PORTS_LEVEL || lacksRules(node));
}

/** Such a port is open from its container's start until the leader has heard of its number. */
function isChosenByEngine({ PublishMode, PublishedPort }: PortConfig): boolean {
  return PublishMode === "host" && !PublishedPort;
}

function exceptionOf(tx: ReadTx, port: PortConfig): string {
  const names = unfilteredNodes(tx, port).map(hostnameOf);
  return names.length === 0 ? "" : `, except on ${namesOf(names)}, where nftables does not work`;
}

export const DATABASE_PORT: ChangeRule = {
  id: "database-port",
  verdict: "asks",
  protects: "a database",
  finds:
    "publish its well-known port on a public node that can't limit it to private addresses: " +
    "during an upgrade from 0.7.0, or in host mode without nftables or without a number",
  instead: "write the port with `127.0.0.1` or with `0.0.0.0`, or leave it out",
  check: eachService(WRITTEN_SPECS, ({ asked: spec, stored }, change) => {
    const nodesFor = (port: PortConfig): readonly Node[] =>
      isChosenByEngine(port)
        ? [...change.before.all("node")]
        : unfilteredNodes(change.before, port);
    const opened = newDatabasePorts(earlierOf(change), spec, stored).filter(
      (port) => !stored?.privatePorts?.includes(mappingOf(port)) && nodesFor(port).some(isPublic),
    );
    const mappings = opened.map(mappingOf);
    const local = "Other services reach it without a published port. For the nodes themselves";
    return opened.map((port) => ({
      text: `${spec.Name} would publish ${portText(port)}, on the nodes' public addresses, where a host's firewall does not protect it`,
      ahead: {
        skep: `${local}, publish it as ${entryOf("127.0.0.1", mappingOf(port))}. For everybody, as ${entryOf("0.0.0.0", mappingOf(port))}`,
        docker:
          `${local}, give the service the label ${labelBinding(spec, "127.0.0.1", mappings)}. ` +
          `For everybody, ${labelBinding(spec, "0.0.0.0", mappings)}. ` +
          "The docker CLI drops a port's own address, so use --label or --label-add, or deploy.labels in a stack file",
      },
    }));
  }),
};

/** The file may say `0.0.0.0` or `127.0.0.1`, so neither keeping the port open nor closing it is safe. */
export const CLOSED_PORT: ChangeRule = {
  id: "closed-port",
  verdict: "asks",
  protects: "a database's clients at public addresses",
  finds: "make a port private that is published with `0.0.0.0`",
  instead: "give the service the label `skep.publish.bind`, or remove that label first",
  clients: "It holds only for `docker stack deploy`, which drops the addresses of its file",
  check: eachService(["file"], ({ asked: spec, stored }, change) => {
    if (!stored || !dropsAddresses(spec, change) || change.before.level < PRIVATE_PORTS_LEVEL)
      return [];
    const closed = newDatabasePorts(earlierOf(change), spec, stored).filter((port) =>
      boundAddresses(stored.spec, port)?.some(isWildcard),
    );
    const removal = sh`docker service update --label-rm ${BIND_LABEL.name} ${spec.Name ?? ""}`;
    return closed.map((port) => ({
      text: `${spec.Name} would no longer publish ${portText(port)}, to public addresses`,
      ahead:
        `To keep it open, give the service the label ${labelBinding(spec, "0.0.0.0", closed.map(mappingOf))}. ` +
        `To close it, first run \`${removal}\``,
    }));
  }),
};

/**
 * Names the databases' ports that answer everybody, although their specs don't say 0.0.0.0.
 * @notice open-database A database's port is open to everybody, without an explicit `0.0.0.0`.
 * @notice private-database A database port from the docker CLI answers only private addresses.
 */
export function openDatabaseNotices({ tx, now }: Scene): readonly Notice[] {
  return [...tx.all("service")].flatMap((service) =>
    databasePortsOf(service.spec).flatMap((port) => {
      const { spec, owner } = service;
      const exception = isPrivatePort(service, spec, port) ? exceptionOf(tx, port) : undefined;
      const about = { services: [serviceSubject(service)], nodes: [], ...ownedBy([owner]) };
      if (exception === "") {
        // `docker stack deploy` prints no warning for a service that it creates.
        const text =
          `${spec.Name} publishes ${portText(port)}, only to private addresses and the cluster's nodes. ` +
          `For everybody, give the service the label ${labelBinding(spec, "0.0.0.0", [mappingOf(port)])}.`;
        const isUntold = now < service.meta.createdMs + HOUR_MS && isOfDockerDeploy(tx, service);
        return isUntold ? { kind: "private-database", text, ...about } : [];
      }
      const clients = exception
        ? `to private addresses${exception}`
        : "to everybody who reaches a node";
      const [local, all] = ["127.0.0.1", "0.0.0.0"].map((one) => entryOf(one, mappingOf(port)));
      const text =
        `${spec.Name} publishes ${portText(port)}, ${clients}. ` +
        `Publish it as ${local} for the nodes themselves, or as ${all} if you mean that. ` +
        `The docker CLI needs that entry in the label ${BIND_LABEL.name}.`;
      return { kind: "open-database", text, ...about };
    }),
  );
}

/** Skep's own deploy stores a version with its new services. Others first appear in one that it has found. */
function isOfDockerDeploy(tx: ReadTx, { spec, meta }: Service): boolean {
  const stack = stackOf(spec);
  const [first] = tx
    .by("stackVersion", "stack", stack)
    .filter((version) => version.meta.createdMs >= meta.createdMs)
    .filter(({ services }) => services.some((one) => one.spec.Name === spec.Name))
    .toSorted((a, b) => a.version - b.version);
  return stack !== "" && first?.origin !== "deploy" && first?.origin !== "rollback";
}

/** Writes the whole label, because a new value replaces the entries that the service has. */
export function labelBinding(
  spec: ServiceSpec,
  address: string,
  mappings: readonly string[],
): string {
  const present = formatBindings(labelOf(spec, BIND_LABEL) ?? new Map());
  const entries = [present, ...mappings.map((mapping) => entryOf(address, mapping))];
  return `${BIND_LABEL.name}=${entries.filter(Boolean).join(",")}`;
}

/** A published port answers on every interface, not only on the one that the cluster uses. */
function isPublic(node: Node): boolean {
  const subnets = (node.description?.hostNetworks ?? []).map((one) => one.replace(/\/.*/, ""));
  return [bareAddress(node.status.addr), dataAddressOf(node), ...subnets].some(isPublicAddress);
}
