/** Translates what a service's labels ask for into fields of the engine's create request. */
import { parseDevicePath } from "../../../shared/devices/device-names.ts";
import { engineOptionsOf } from "../../../shared/devices/engine-options.ts";
import type { ContainerSpec } from "../../../shared/domain/spec.ts";
import { securityOptions } from "./security-options.ts";

type Document = Readonly<Record<string, unknown>>;

/** Only the docker CLI knows this option. For the engine it means two empty lists of paths. */
const SYSTEM_PATHS = /^systempaths[=:]unconfined$/;

/** The result's `host` replaces fields that follow from the rest of the spec. */
export function labelOptions({ FromLabels, Privileges = {} }: ContainerSpec): {
  readonly body: Document;
  readonly host: Document;
} {
  const { Privileged, ShmSize, Devices = [], EngineOptions } = FromLabels ?? {};
  const { Domainname, SecurityOpt = [], ...options } = engineOptionsOf(EngineOptions);
  const added = SecurityOpt.filter((option) => !SYSTEM_PATHS.test(option));
  const paths = Devices.flatMap((device) => parseDevicePath(device) ?? []);
  return {
    body: { ...(Domainname && { Domainname }) },
    host: {
      ...options,
      ...(Privileged && { Privileged }),
      ...(ShmSize && { ShmSize }),
      ...(added.length > 0 && { SecurityOpt: [...securityOptions(Privileges), ...added] }),
      ...(added.length < SecurityOpt.length && { MaskedPaths: [], ReadonlyPaths: [] }),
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
