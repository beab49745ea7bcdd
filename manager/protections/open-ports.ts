/** Guards a new port that would answer everywhere, although the service seems to limit it. */

import { doubtFor, type Guard } from "../../shared/domain/api/guard.ts";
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
import { labelBinding } from "./database-ports.ts";
import { furtherPortDoubts, MAX_NAMED_PORTS } from "./ports.ts";

export function openPortDoubts(
  spec: ServiceSpec,
  before: ServiceSpec,
  guard: Guard | undefined,
): readonly string[] {
  // protectPorts speaks for a port that had an address.
  const known = new Map([...unlimitedHostPorts(before), ...inheritedPorts(spec, before)]);
  const inHostMode = unlimitedHostPorts(spec).filter(([mapping]) => !known.has(mapping));
  const unlimited = `because ${ADDRESS_LABEL.name} does not limit host-mode ports`;
  if (inHostMode.length > 0) return doubtsOf(spec, inHostMode, unlimited, guard);
  // `docker stack deploy` drops the address of the file's port. Other clients mean what they send.
  const mayBeDropped =
    guard === undefined && isInStack(spec) && spec.TaskTemplate?.Runtime === undefined;
  const unlike = "unlike the other port to that target";
  return mayBeDropped ? doubtsOf(spec, openedPorts(spec, before), unlike, guard) : [];
}

function doubtsOf(
  spec: ServiceSpec,
  ports: OpenPorts,
  why: string,
  guard: Guard | undefined,
): readonly string[] {
  const mappings = ports.map(([mapping]) => mapping);
  const doubts = ports.slice(0, MAX_NAMED_PORTS).map(([mapping, [address = ""]]) => {
    const harm = `the port ${mapping} of ${spec.Name} would answer on all addresses, ${why}`;
    return doubtFor(guard, harm, {
      skep: `To limit it, publish it as ${entryOf(address, mapping)}. For everybody, as ${entryOf("0.0.0.0", mapping)}`,
      docker: `To limit it, give the service the label ${labelBinding(spec, address, mappings)}. For everybody, ${labelBinding(spec, "0.0.0.0", mappings)}`,
    });
  });
  return [...doubts, ...furtherPortDoubts(spec, ports)];
}
