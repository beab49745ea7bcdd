/** Reads the two ways to name a device: by its path, and by its name in a CDI spec. */

/** A name of the Container Device Interface, like `nvidia.com/gpu=0`. */
export interface CdiName {
  readonly vendor: string;
  readonly deviceClass: string;
  readonly id: string;
}

/** A device file, or a folder of them, and how a container gets it. */
export interface DevicePath {
  readonly onHost: string;
  readonly inContainer: string;
  /** Some of the letters r (read), w (write) and m (mknod). */
  readonly permissions: string;
}

/** A node's description keeps this many characters of a resource's name. */
const MAX_CDI_NAME = 128;
const MAX_DEVICE_PATH = 255;

const CDI_NAME = /^([a-z][\w.-]*)\/([a-z][\w.-]*)=([a-z\d][\w.:-]*)$/i;

export function parseCdiName(text: string): CdiName | undefined {
  const [, vendor, deviceClass, id] = (text.length <= MAX_CDI_NAME && CDI_NAME.exec(text)) || [];
  return vendor && deviceClass && id ? { vendor, deviceClass, id } : undefined;
}

/** True for an absolute path without `.`, `..`, empty parts and control characters. */
export function isDevicePath(path: string): boolean {
  if (!path.startsWith("/") || path.length > MAX_DEVICE_PATH || /\p{C}/u.test(path)) return false;
  return !/\/\.{0,2}(?:\/|$)/.test(path);
}

/**
 * Reads `ON_HOST[:IN_CONTAINER][:PERMISSIONS]`. Only a colon before a slash or before the
 * permissions separates, because the names in /dev/serial/by-path have colons.
 */
export function parseDevicePath(text: string): DevicePath | undefined {
  const [, paths = text, permissions = "rwm"] = /^(.*):([rwm]{1,3})$/.exec(text) ?? [];
  const parts = paths.split(/:(?=\/)/).map((path) => path.replace(/(?<=.)\/$/, ""));
  const [onHost = "", inContainer = onHost] = parts;
  // In a bus's address a digit follows the colon. Other text is a wrong target or permission.
  const isMisspelled = parts.some((path) => /:(?:\D[^:/]*)?$/.test(path));
  if (parts.length > 2 || isMisspelled || !parts.every(isDevicePath)) return undefined;
  return { onHost, inContainer, permissions };
}

export function devicePathText({ onHost, inContainer, permissions }: DevicePath): string {
  return `${onHost}:${inContainer}:${permissions}`;
}
