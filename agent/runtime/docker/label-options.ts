/** Translates what a service's labels ask for, and its devices, into fields of the engine's create request. */

import { parseCdiName, parseDevicePath } from "../../../shared/domain/devices/device-names.ts";
import { engineOptionsOf } from "../../../shared/domain/devices/engine-options.ts";
import { GPU } from "../../../shared/domain/devices/node-devices.ts";
import type { ContainerSpec } from "../../../shared/domain/spec.ts";
import { securityOptions } from "./security-options.ts";

type Document = Readonly<Record<string, unknown>>;

/** Podman takes this option as it is. Docker's engine refuses it, and needs two empty lists of paths. */
const SYSTEM_PATHS = /^systempaths[=:]unconfined$/;

export interface LabelContext {
  /** The CDI names of the task's own and shared devices. */
  readonly cdiDevices?: readonly string[];
  readonly isPodman?: boolean;
}

/** The result's `host` replaces fields that follow from the rest of the spec. */
export function labelOptions(
  { FromLabels, Privileges = {} }: ContainerSpec,
  { cdiDevices = [], isPodman = false }: LabelContext,
): {
  readonly body: Document;
  readonly host: Document;
} {
  const { Privileged, ShmSize, Devices = [], EngineOptions, StdinOnce } = FromLabels ?? {};
  const { Domainname, SecurityOpt = [], ...options } = engineOptionsOf(EngineOptions);
  const added = SecurityOpt.filter((option) => isPodman || !SYSTEM_PATHS.test(option));
  const paths = Devices.flatMap((device) => parseDevicePath(device) ?? []);
  return {
    body: { ...(Domainname && { Domainname }), ...(StdinOnce && { StdinOnce }) },
    host: {
      ...options,
      ...(Privileged && { Privileged }),
      ...(ShmSize && { ShmSize }),
      ...(added.length > 0 && { SecurityOpt: [...securityOptions(Privileges), ...added] }),
      ...(added.length < SecurityOpt.length && { MaskedPaths: [], ReadonlyPaths: [] }),
      ...(cdiDevices.length > 0 && { DeviceRequests: [{ Driver: "cdi", DeviceIDs: cdiDevices }] }),
      ...(paths.length > 0 && {
        Devices: paths.map(({ onHost, inContainer, permissions }) => ({
          PathOnHost: onHost,
          PathInContainer: inContainer,
          CgroupPermissions: permissions,
        })),
      }),
    },
  };
}

const VISIBLE_GPUS = "NVIDIA_VISIBLE_DEVICES";

/**
 * NVIDIA's runtime adds the GPUs that a variable names, and CUDA's images set it to `all`. With the
 * value `void` that runtime adds none, so the container has only the GPUs that came through CDI.
 */
export function withOnlyTheseGpus(
  cdiDevices: readonly string[],
  env: readonly string[],
): readonly string[] {
  if (!cdiDevices.some((name) => parseCdiName(name)?.deviceClass === GPU)) return env;
  return [...env.filter((entry) => entry.split("=")[0] !== VISIBLE_GPUS), `${VISIBLE_GPUS}=void`];
}
