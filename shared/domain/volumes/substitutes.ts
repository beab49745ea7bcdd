/**
 * An engine ignores a mount's options if it has a volume of that name, and can't change that volume
 * while a container has it. So a task whose mount names another share or folder gets a
 * *substitute*: a second volume with the mount's options. The first volume stays as it is.
 */
import { plainPath } from "../../util/plain-path.ts";
import type { Mount } from "../spec.ts";

type Options = Readonly<Record<string, string>>;

const SUFFIX = /\.at-[0-9a-f]{12}$/;

/** @param digest of the mount's options, in hexadecimal digits */
export function substituteName(name: string, digest: string): string {
  return `${name}.at-${digest.slice(0, 12)}`;
}

/** Returns the name that the spec has for an engine's volume. */
export function originalName(name: string): string {
  return name.replace(SUFFIX, "");
}

/** True if the mount names a device or a server, and a volume with these options has another. */
export function namesOtherStorage(mount: Mount, ofVolume: Options): boolean {
  const wanted = wantedAddress(mount);
  return wanted !== undefined && wanted !== addressOf(ofVolume);
}

/** Returns the server and the device that a mount names, if any. */
export function wantedAddress({ VolumeOptions }: Mount): string | undefined {
  const { Name, Options = {} } = VolumeOptions?.DriverConfig ?? {};
  return (Name || "local") === "local" ? addressOf(Options) : undefined;
}

/** The other options don't change which data the volume has. */
function addressOf({ type, device, o = "" }: Options): string | undefined {
  if (!device || type === "tmpfs") return undefined;
  return `${/(?:^|,)addr=([^,]*)/.exec(o)?.[1] ?? ""} ${plainPath(device)}`;
}
