/** Guards a new port that would answer everywhere, although the service seems to limit it. */

import { isInStack } from "../../shared/domain/labels/service-labels.ts";
import { ADDRESS_LABEL } from "../../shared/domain/network/labels.ts";
import {
  inheritedPorts,
  type OpenPorts,
  openedPorts,
  unlimitedHostPorts,
} from "../../shared/domain/network/limited-ports.ts";
import { entryOf } from "../../shared/domain/network/port-bindings.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { type ChangeRule, eachService, WRITTEN_SPECS } from "../judge/change.ts";
import { labelBinding } from "./database-ports.ts";
import { furtherPorts, MAX_NAMED_PORTS, type PortHarm } from "./ports.ts";

export const HOST_PORT: ChangeRule = {
  id: "host-port",
  verdict: "asks",
  protects: "a service with the label `skep.publish.address`",
  finds: "add a host-mode port, which that label does not limit",
  instead: "write the port with its address, or with `0.0.0.0`",
  check: eachService(WRITTEN_SPECS, ({ asked, stored }) => {
    const why = `because ${ADDRESS_LABEL.name} does not limit host-mode ports`;
    return openings(asked, newHostPorts(asked, stored?.spec ?? {}), why);
  }),
};

export const SECOND_PORT: ChangeRule = {
  id: "second-port",
  verdict: "asks",
  protects: "a port that answers only on some addresses",
  finds: "publish its target a second time, on all addresses",
  instead: "name the new port in the label `skep.publish.bind`",
  clients: "It holds only for `docker stack deploy`, which drops the addresses of its file",
  check: eachService(["file", "deploy"], ({ asked, stored }, { client }) => {
    const before = stored?.spec ?? {};
    if (client !== "docker" || !isInStack(asked) || newHostPorts(asked, before).length > 0)
      return [];
    return openings(asked, openedPorts(asked, before), "unlike the other port to that target");
  }),
};

function newHostPorts(spec: ServiceSpec, before: ServiceSpec): OpenPorts {
  // The rule port-address speaks for a port that had an address.
  const known = new Map([...unlimitedHostPorts(before), ...inheritedPorts(spec, before)]);
  return unlimitedHostPorts(spec).filter(([mapping]) => !known.has(mapping));
}

function openings(spec: ServiceSpec, ports: OpenPorts, why: string): readonly PortHarm[] {
  const mappings = ports.map(([mapping]) => mapping);
  const harms = ports.slice(0, MAX_NAMED_PORTS).map(([mapping, [address = ""]]) => {
    const text = `the port ${mapping} of ${spec.Name} would answer on all addresses, ${why}`;
    const ahead = {
      skep: `To limit it, publish it as ${entryOf(address, mapping)}. For everybody, as ${entryOf("0.0.0.0", mapping)}`,
      docker: `To limit it, give the service the label ${labelBinding(spec, address, mappings)}. For everybody, ${labelBinding(spec, "0.0.0.0", mappings)}`,
    };
    return { text, ahead };
  });
  return [...harms, ...furtherPorts(spec, ports)];
}
