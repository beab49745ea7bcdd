/** Guards against publishing a database to the internet with a line that was meant for a laptop. */

import { databaseOfPort } from "../../shared/domain/images/databases.ts";
import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { ADDRESS_LABEL } from "../../shared/domain/network/labels.ts";
import { statedAddresses } from "../../shared/domain/network/limited-ports.ts";
import {
  BIND_LABEL,
  entryOf,
  formatBindings,
  mappingOf,
} from "../../shared/domain/network/port-bindings.ts";
import { isPublicAddress } from "../../shared/domain/network/public-address.ts";
import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import type { Node } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { turnsOff } from "../../shared/domain/specs/protections.ts";
import { type PortConfig, portKey, portOf } from "../../shared/domain/specs/published-ports.ts";
import { imageOf, networksOf } from "../../shared/domain/specs/spec-parts.ts";
import { bareAddress } from "../api/json.ts";
import { type ChangeRule, eachService, WRITTEN_SPECS } from "../judge/change.ts";
import { type Earlier, earlierOf } from "./earlier.ts";
import { stackOf } from "./next-claims.ts";
import type { PortHarm } from "./ports.ts";

/** A range of media or FTP ports includes such a number by chance. */
const MIN_RANGE_PORTS = 100;

const portsOf = (spec: ServiceSpec): readonly PortConfig[] => spec.EndpointSpec?.Ports ?? [];

export const DATABASE_PORT: ChangeRule = {
  id: "database-port",
  verdict: "asks",
  protects: "a database",
  finds: "publish its well-known port on a node's public address",
  instead: "write the port with `127.0.0.1` or with `0.0.0.0`, or leave it out",
  check: eachService(WRITTEN_SPECS, ({ asked, stored }, change) =>
    openedDatabases(earlierOf(change), asked, stored?.spec ?? {}),
  ),
};

function openedDatabases(
  earlier: Earlier,
  spec: ServiceSpec,
  before: ServiceSpec,
): readonly PortHarm[] {
  const isOnPurpose = turnsOff(spec, BIND_LABEL) || turnsOff(spec, ADDRESS_LABEL);
  const listensItself = isHostImage(imageOf(spec)) || networksOf(spec).includes("host");
  if (isOnPurpose || listensItself || portsOf(spec).length >= MIN_RANGE_PORTS) return [];
  const opened = portsOf(spec).flatMap((port) => {
    const { targetPort, protocol } = portOf(port);
    const database = databaseOfPort(portKey(targetPort, protocol))?.name;
    if (database === undefined || statedAddresses(spec, port) !== undefined) return [];
    return isPublished(earlier, port, spec, before) ? [] : { database, mapping: mappingOf(port) };
  });
  if (opened.length === 0 || ![...earlier.tx.all("node")].some(isPublic)) return [];
  const mappings = opened.map(({ mapping }) => mapping);
  const local = "Other services reach it without a published port. For the nodes themselves";
  return opened.map(({ database, mapping }) => {
    const text = `${spec.Name} would publish ${mapping}, the port of ${database}, on the nodes' public addresses, where a host's firewall does not protect it`;
    const ahead = {
      skep: `${local}, publish it as ${entryOf("127.0.0.1", mapping)}. For everybody, as ${entryOf("0.0.0.0", mapping)}`,
      docker:
        `${local}, give the service the label ${labelBinding(spec, "127.0.0.1", mappings)}. ` +
        `For everybody, ${labelBinding(spec, "0.0.0.0", mappings)}. ` +
        "The docker CLI drops a port's own address, so use --label or --label-add, or deploy.labels in a stack file",
    };
    return { text, ahead };
  });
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

/** Also if the port moves here from another service of the stack. */
function isPublished(
  { tx, removed }: Earlier,
  port: PortConfig,
  spec: ServiceSpec,
  before: ServiceSpec,
): boolean {
  const { publishedPort, protocol } = portOf(port);
  const others = [...removed, ...tx.by("service", "port", portKey(publishedPort, protocol))];
  const stack = stackOf(spec);
  const ofStack = others.flatMap((one) =>
    stack !== "" && stackOf(one.spec) === stack ? one.spec : [],
  );
  return [before, ...ofStack].flatMap(portsOf).some((one) => mappingOf(one) === mappingOf(port));
}

/** A published port answers on every interface, not only on the one that the cluster uses. */
function isPublic(node: Node): boolean {
  const subnets = (node.description?.hostNetworks ?? []).map((one) => one.replace(/\/.*/, ""));
  return [bareAddress(node.status.addr), dataAddressOf(node), ...subnets].some(isPublicAddress);
}
