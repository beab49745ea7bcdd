/** Tells from a node's report whether the node has the devices that a task asks for. */

import type { NodeDevices, Task } from "../objects.ts";
import type { FromLabels } from "../spec.ts";
import { parseCdiName, parseDevicePath } from "./device-names.ts";
import { engineOptionsOf } from "./engine-options.ts";

/** The class of CDI devices, and the kind of generic resources, that are GPUs. */
export const GPU = "gpu";
/** By convention, this id of a CDI spec stands for all of its devices. */
const ALL = "all";

/** Managers keep this many items of each list in a report. */
export const MAX_REPORTED = { paths: 600, others: 200 } as const;

/** What a task shares with others. */
export interface DeviceNeeds {
  readonly paths: readonly string[];
  readonly cdi: readonly string[];
  readonly gpus: readonly string[];
  /** The name of an OCI runtime, or "". */
  readonly runtime: string;
}

/** Returns undefined if every engine can run the task. */
export function deviceNeedsOf(fromLabels: FromLabels = {}): DeviceNeeds | undefined {
  const { Devices = [], Gpus: gpus = [], EngineOptions } = fromLabels;
  const { Runtime: runtime = "" } = engineOptionsOf(EngineOptions);
  if (Devices.length === 0 && gpus.length === 0 && runtime === "") return undefined;
  const paths = Devices.flatMap((device) => parseDevicePath(device)?.onHost ?? []);
  return { paths, cdi: Devices.filter(isCdiName), gpus, runtime };
}

export function isCdiName(text: string | undefined): text is string {
  return text !== undefined && parseCdiName(text) !== undefined;
}

/** Names what the node lacks, like "the device /dev/dri". Returns undefined if it lacks nothing. */
export function lackOf(needs: DeviceNeeds, node: NodeDevices): string | undefined {
  const ofCdi = [
    ...needs.cdi.filter((name) => !node.cdi.includes(name)).map((name) => `the device ${name}`),
    ...needs.gpus
      .filter((id) => gpusNamed(id, node).length === 0)
      .map((id) => (id === ALL ? "a GPU" : `the GPU ${id}`)),
  ];
  const lacks = [
    ...needs.paths.filter((path) => !mayHavePath(path, node)).map((path) => `the device ${path}`),
    ...(mayHaveRuntime(needs.runtime, node) ? [] : [`the runtime ${needs.runtime}`]),
    ...ofCdi,
  ];
  if (lacks.length === 0) return undefined;
  return lacks.join(", ") + (ofCdi.length > 0 && !node.hasCdi ? " (its engine has no CDI)" : "");
}

/** Returns the CDI names for one item of `skep.gpus`. */
export function gpusNamed(id: string, { cdi }: NodeDevices): readonly string[] {
  const gpus = cdi.filter((name) => parseCdiName(name)?.deviceClass === GPU);
  return id === ALL ? distinctDevices(gpus) : gpus.filter((one) => idOf(one) === id).slice(0, 1);
}

/** A node knows of a path that it does not list only after a task has asked for that path. */
function mayHavePath(path: string, node: NodeDevices): boolean {
  if (node.missingPaths.includes(path)) return false;
  if (!path.startsWith("/dev/") || node.paths.includes(path)) return true;
  return node.unlistedFolders.some((folder) => `${path}/`.startsWith(`${folder}/`));
}

/** An engine finds a shim of containerd, like `io.containerd.kata.v2`, without listing it. */
function mayHaveRuntime(name: string, { runtimes }: NodeDevices): boolean {
  return name === "" || name.includes(".") || runtimes.length === 0 || runtimes.includes(name);
}

const idOf = (name: string): string => parseCdiName(name)?.id ?? "";

/** The ways in which specs name their devices. Where two name as many, the first is used. */
const NAMINGS: readonly RegExp[] = [
  /^\d+(?::\d+)?$/,
  /^(?:(?:gpu|mig)-)?(?:[\da-f]{8}-|0x[\da-f]{8})|^(?:GPU|MIG)-/,
  /^(?:gpu|mig)\d/,
  /^/,
];

/**
 * Returns one name for each device. A spec names a card by its index, by its UUID and within `all`,
 * and a vendor may have several specs. So of each vendor and class, only the naming that has the
 * most devices counts. That may miss a device, but two tasks never get the same one.
 */
export function distinctDevices(names: readonly string[]): readonly string[] {
  const byVendor = Map.groupBy(names.toSorted(), (name) => {
    const { vendor = "", deviceClass } = parseCdiName(name) ?? {};
    return `${vendor.split(".").slice(-2).join(".")}/${deviceClass}`;
  });
  return [...byVendor.values()].flatMap(oneNaming);
}

function oneNaming(names: readonly string[]): readonly string[] {
  const single = names.filter((name) => idOf(name) !== ALL);
  if (single.length === 0) return names.toSorted((a, b) => a.length - b.length).slice(0, 1);
  // A card that is split into parts, such as 0:0 and 0:1, counts as those parts. Its UUID does
  // not show that, so only the indexes count then.
  const isSplit = (name: string): boolean => single.some((part) => part.startsWith(`${name}:`));
  const namingOf = (name: string): number => NAMINGS.findIndex((form) => form.test(idOf(name)));
  const hasParts = single.some((name) => namingOf(name) === 0 && idOf(name).includes(":"));
  const counted = single.filter((name) => !hasParts || (namingOf(name) === 0 && !isSplit(name)));
  const groups = Map.groupBy(counted, (name) => `${namingOf(name)} ${name.split("=")[0]}`);
  const ranked = [...groups].sort(
    ([a, one], [b, other]) =>
      other.length - one.length || a.charCodeAt(0) - b.charCodeAt(0) || a.length - b.length,
  );
  return ranked[0]?.[1] ?? [];
}

/** Returns the CDI devices that the scheduler has given to this task alone. */
export function ownDevicesOf({
  assignedGeneric,
}: Pick<Task, "assignedGeneric">): readonly string[] {
  return assignedGeneric.map(({ value }) => value).filter(isCdiName);
}

/** Of all that labels ask for, a process can have only the traffic check. */
export function needsContainer(fromLabels: FromLabels = {}): boolean {
  return Object.keys(fromLabels).some((field) => field !== "Check");
}
