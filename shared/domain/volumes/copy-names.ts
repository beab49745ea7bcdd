/** What a node calls the copies of a volume that no task uses. */

/** The value of both labels is the volume's name. */
export const OLD_COPY_LABEL = "skep.old-copy-of";
export const INCOMING_LABEL = "skep.incoming";

const COPY_NAME = /^(?:(skep-incoming)|.+\.old)\.([a-z0-9-]+)$/;

export function stagingName(transferId: string): string {
  return `skep-incoming.${transferId}`;
}

/** A folder's name has at most 255 bytes. */
export function oldCopyName(volume: string, transferId: string): string {
  return `${volume.slice(0, 200)}.old.${transferId}`;
}

export function parseCopyName(
  name: string,
): { readonly role: "old" | "incoming"; readonly transferId: string } | undefined {
  const [, incoming, transferId] = COPY_NAME.exec(name) ?? [];
  return transferId === undefined ? undefined : { role: incoming ? "incoming" : "old", transferId };
}

/** As the engines allow. */
export function isVolumeName(name: string): boolean {
  return /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}$/.test(name);
}
