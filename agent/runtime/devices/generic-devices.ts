/** Turns a node's CDI devices into generic resources, which the scheduler hands out one by one. */

import { parseCdiName } from "../../../shared/domain/devices/device-names.ts";
import { distinctDevices, GPU, isCdiName } from "../../../shared/domain/devices/node-devices.ts";
import type { GenericResource } from "../../../shared/domain/objects.ts";

/**
 * Adds the devices to the operator's resources, with their class as the kind. Where the operator
 * has named that kind or such a device, the operator's list is complete: a second name for one card
 * would give the card to two tasks. A CDI name that the node lacks is left out.
 *
 * @param configured the values of `--node-generic-resource`, of skepd and of the engine
 */
export function withCdiDevices(
  configured: readonly GenericResource[],
  cdi: readonly string[],
): readonly GenericResource[] {
  const taken = new Set(configured.flatMap(classesOf));
  const found = distinctDevices(cdi)
    .map((value) => ({ kind: parseCdiName(value)?.deviceClass ?? "", value, count: 1 }))
    .filter(({ kind }) => !taken.has(kind.toLowerCase()));
  return [...configured.filter(({ value }) => !isCdiName(value) || cdi.includes(value)), ...found];
}

/** NVIDIA's guide for Swarm calls the kind `NVIDIA-GPU`. */
function classesOf({ kind, value = "" }: GenericResource): readonly string[] {
  const ofValue = parseCdiName(value)?.deviceClass ?? kind;
  return [kind.toLowerCase(), ofValue.toLowerCase(), ...(/\bgpu\b/i.test(kind) ? [GPU] : [])];
}
