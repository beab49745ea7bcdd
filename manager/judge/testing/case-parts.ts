/** What the cases of several rules are made of. */

import { SPEC_DOORS } from "./world.ts";

export const only = (doors, ...words) =>
  Object.fromEntries(
    Object.entries(doors).filter(([name]) => words.some((one) => name.includes(one))),
  );
export const DEPLOYS = only(SPEC_DOORS, "skep up", "API");
export const OF_FILES = only(SPEC_DOORS, "docker stack deploy");

export const volume = (Source) => ({ Mounts: [{ Type: "volume", Source, Target: "/data" }] });
export const labelled = (spec, Labels) => ({ ...spec, Labels: { ...spec.Labels, ...Labels } });
export const sending =
  (...specs) =>
  () => ({ specs });
/** The way ahead that is a label on the request's last service. */
export const label = (name, value) => [
  `${name}=${value}`,
  (_world, { specs }) => ({
    specs: [...specs.slice(0, -1), labelled(specs.at(-1), { [name]: value })],
  }),
];

/** A case in which the stack runs `first`, and its volume `data` has been written. */
export function edit(first, next, ways, doors = SPEC_DOORS, more = {}) {
  const scene = async (world) => {
    await world.up([first].flat());
    await world.written("data");
  };
  return { scene, doors, request: { specs: [next].flat(), ...more }, ways };
}
