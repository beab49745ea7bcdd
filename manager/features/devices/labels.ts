/** The labels for what a container may have and a Swarm's spec can't say. */

import {
  devicePathText,
  parseCdiName,
  parseDevicePath,
} from "../../../shared/domain/devices/device-names.ts";
import {
  type EngineOptions,
  parseEngineOptions,
} from "../../../shared/domain/devices/engine-options.ts";
import { type Label, SIZE, SWITCH } from "../../../shared/domain/labels/service-labels.ts";
import { parseSwitch, respellList } from "../../../shared/util/typed-text.ts";

export const PRIVILEGED_LABEL: Label<"on" | "off"> = {
  name: "skep.privileged",
  ...SWITCH,
  about:
    "The containers are [privileged](../guides/host-access.md#hardware-and-privileges), and so are root on their nodes.",
};

export const SHM_SIZE_LABEL: Label<number> = {
  name: "skep.shm-size",
  otherWords: ["shm"],
  ...SIZE,
  about:
    "The size of each container's [`/dev/shm`](../guides/host-access.md#hardware-and-privileges).",
};

/** The value has each path as `ON_HOST:IN_CONTAINER:PERMISSIONS`, and each CDI name as it is. */
export const DEVICE_LABEL: Label<readonly string[]> = {
  name: "skep.device",
  expected: "/dev/ON_HOST[:/dev/IN_CONTAINER][:rwm] or vendor.com/class=name, with commas between",
  examples: ["/dev/dri", "/dev/serial/by-id/usb-stick:/dev/ttyUSB0:rw", "vendor.com/class=name"],
  parse: (text) =>
    parseList(text, (item) => {
      const path = parseDevicePath(item);
      return path ? devicePathText(path) : parseCdiName(item) && item;
    }),
  respell: respellList,
  about:
    "The tasks run on nodes that have [these devices](../guides/host-access.md#devices), and share them.",
};

export const GPUS_LABEL: Label<readonly string[]> = {
  name: "skep.gpus",
  expected: "all, or the indexes or UUIDs of GPUs with commas between",
  examples: ["all", "0,1"],
  parse: (text) => {
    const ids = parseList(text, (id) => (/^[a-z\d][\w.:-]{0,99}$/i.test(id) ? id : undefined));
    return ids?.some((id) => id.toLowerCase() === "all") ? ["all"] : ids;
  },
  respell: (text) => {
    // `0` and `1` are indexes here.
    const isOn = /^\d$/.test(text) ? undefined : parseSwitch(text);
    if (isOn === true) return "all";
    const isNone = isOn === false || text.toLowerCase() === "none";
    return isNone ? { problem: "remove the label for tasks without a GPU" } : respellList(text);
  },
  about:
    "The tasks run on nodes that have [these GPUs](../guides/host-access.md#gpus), and share them.",
};

export const ENGINE_OPTIONS_LABEL: Label<EngineOptions> = {
  name: "skep.engine-options",
  expected: 'a JSON object of options, like {"PidMode":"host"}',
  examples: ['{"PidMode":"host"}'],
  parse: (text) => {
    const options = parseEngineOptions(text);
    return "problem" in options ? undefined : options;
  },
  respell: (text) => {
    const options = parseEngineOptions(text);
    return "problem" in options ? options : text;
  },
  about:
    "The containers get [these options of the engine](../guides/host-access.md#hardware-and-privileges).",
};

/** Sorts the items, so that another order replaces no task. Returns undefined if one is invalid. */
function parseList(
  text: string,
  parseItem: (item: string) => string | undefined,
): readonly string[] | undefined {
  const items = text.split(",").map((item) => parseItem(item.trim()));
  return items.every((item) => item !== undefined) ? [...new Set(items)].sort() : undefined;
}
