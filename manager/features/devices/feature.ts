/** Gives containers devices, GPUs, privileges and other options that a Swarm's spec can't say. */
import type { ManagerFeature } from "../../api/feature.ts";
import { checkDevices } from "./check.ts";
import { DEVICE_LABELS, withFromLabels } from "./from-labels.ts";

export const DEVICES: ManagerFeature = {
  labels: DEVICE_LABELS,
  complete: withFromLabels,
  check: (_tx, spec, stored) => checkDevices(spec, stored?.spec),
};
