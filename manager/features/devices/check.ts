/** Refuses options that no engine would take together, and warns where a label does less or more. */

import { parseDevicePath } from "../../../shared/domain/devices/device-names.ts";
import { engineOptionsOf } from "../../../shared/domain/devices/engine-options.ts";
import { deviceNeedsOf, GPU, needsContainer } from "../../../shared/domain/devices/node-devices.ts";
import { isHostImage } from "../../../shared/domain/images/host-image.ts";
import { apiAccessOf } from "../../../shared/domain/labels/api-access.ts";
import type { Label } from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { dormantLabels, fromLabelsOf } from "./from-labels.ts";
import { DEVICE_LABEL, ENGINE_OPTIONS_LABEL, GPUS_LABEL, PRIVILEGED_LABEL } from "./labels.ts";

const fieldOf = ({ name }: Label): string => `Labels[${show(name)}]`;

/** No release has stored `FromLabels`, so these rules may apply to every spec that has it. */
export function checkDevices(spec: ServiceSpec, stored: ServiceSpec = {}): readonly string[] {
  checkOptions(spec);
  checkTargets(spec);
  const known = warningsOf(stored);
  return [
    ...dormantLabels(spec).map(
      (label) =>
        `${fieldOf(label)}: the label has no effect, because an earlier version of Skep stored it. ` +
        "To apply it, remove it and add it again",
    ),
    ...warningsOf(spec).filter((warning) => !known.includes(warning)),
  ];
}

function checkOptions(spec: ServiceSpec): void {
  const { Resources, ContainerSpec } = spec.TaskTemplate ?? {};
  const { NanoCPUs = 0, MemoryBytes = 0 } = Resources?.Limits ?? {};
  const options = engineOptionsOf(fromLabelsOf(spec).EngineOptions);
  const { CpuPeriod, CpuQuota = 0, MemorySwap = 0, UTSMode, Tmpfs = {} } = options;
  const field = fieldOf(ENGINE_OPTIONS_LABEL);
  if (NanoCPUs > 0 && (CpuPeriod || CpuQuota > 0)) {
    refuse(field, "CpuPeriod and CpuQuota set a limit of CPUs: expected them or --limit-cpu");
  }
  if (MemorySwap > 0 && (MemoryBytes === 0 || MemorySwap < MemoryBytes)) {
    const expected = "expected --limit-memory too, and at least that many bytes";
    refuse(field, `MemorySwap: ${MemorySwap} is the sum of memory and swap: ${expected}`);
  }
  if (UTSMode === "host" && ContainerSpec?.Hostname) {
    refuse(field, 'UTSMode: "host" gives the node\'s name: expected no --hostname');
  }
  const targets = (ContainerSpec?.Mounts ?? []).map(({ Target = "" }) => trimmed(Target));
  const twice = Object.keys(Tmpfs).find((path) => targets.includes(trimmed(path)));
  if (twice !== undefined) refuse(field, `Tmpfs: ${show(twice)}: expected no other mount there`);
}

function trimmed(path: string): string {
  return path.replace(/\/+$/, "");
}

function checkTargets(spec: ServiceSpec): void {
  const sources = new Map<string, string>();
  for (const device of fromLabelsOf(spec).Devices ?? []) {
    const { onHost, inContainer } = parseDevicePath(device) ?? {};
    if (onHost === undefined || inContainer === undefined) continue;
    const other = sources.get(inContainer) ?? onHost;
    if (other !== onHost) {
      const both = `${show(other)} and ${show(onHost)}`;
      refuse(fieldOf(DEVICE_LABEL), `${both} would both be ${show(inContainer)}: expected one`);
    }
    sources.set(inContainer, onHost);
  }
}

function warningsOf(spec: ServiceSpec): readonly string[] {
  const { ContainerSpec, Resources } = spec.TaskTemplate ?? {};
  if (ContainerSpec?.FromLabels === undefined || !needsContainer(ContainerSpec.FromLabels))
    return [];
  if (isHostImage(ContainerSpec.Image ?? "")) {
    return ["The tasks will not start: a process can't have the labels for a container's options"];
  }
  const { Privileged, Gpus, EngineOptions } = ContainerSpec.FromLabels;
  const reservesGpus = Resources?.Reservations?.GenericResources?.some(
    ({ DiscreteResourceSpec }) => DiscreteResourceSpec?.Kind === GPU,
  );
  const seesNode = Privileged || engineOptionsOf(EngineOptions).PidMode === "host";
  const outside = deviceNeedsOf(ContainerSpec.FromLabels)?.paths.find(
    (path) => !`${path}/`.startsWith("/dev/"),
  );
  const warnings = [
    reservesGpus &&
      (Privileged || Gpus) &&
      `${fieldOf(Privileged ? PRIVILEGED_LABEL : GPUS_LABEL)}: the tasks also get GPUs that ` +
        "other tasks have reserved",
    seesNode &&
      apiAccessOf(spec) === "read" &&
      "skep.api=read does not protect a node from a privileged container, or from one that " +
        "sees the node's processes",
    outside &&
      `${fieldOf(DEVICE_LABEL)}: nodes list only the devices below /dev, so each node without ` +
        `${show(outside)} may reject a task before the scheduler avoids that node`,
  ];
  return warnings.filter((warning) => typeof warning === "string");
}
