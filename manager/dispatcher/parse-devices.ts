/** Validates a node's report of its devices. A name that no service can ask for is dropped. */

import { isDevicePath } from "../../shared/domain/devices/device-names.ts";
import { isCdiName, MAX_REPORTED } from "../../shared/domain/devices/node-devices.ts";
import type { NodeDevices } from "../../shared/domain/objects.ts";
import { refuse } from "../../shared/util/document.ts";

const RUNTIME = /^[\w.+-]{1,128}$/;

export function parseDevices(told: NodeDevices): NodeDevices {
  const { paths, others } = MAX_REPORTED;
  return {
    paths: parseList("paths", told.paths, paths, isDevicePath),
    unlistedFolders: parseList("unlisted_folders", told.unlistedFolders, others, isDevicePath),
    missingPaths: parseList("missing_paths", told.missingPaths, others, isDevicePath),
    hasCdi: told.hasCdi,
    cdi: parseList("cdi", told.cdi, others, isCdiName),
    runtimes: parseList("runtimes", told.runtimes, others, (name) => RUNTIME.test(name)),
  };
}

function parseList(
  field: string,
  items: readonly string[],
  most: number,
  isValid: (item: string) => boolean,
): readonly string[] {
  if (items.length > most) refuse(`devices.${field}`, `${items.length}: expected at most ${most}`);
  return items.filter(isValid);
}
