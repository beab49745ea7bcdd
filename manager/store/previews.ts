/** Tells the teams' stacks that are previews (../features/previews) from the others. */
import type { OwnedStack, Preview } from "../../shared/domain/objects.ts";
import type { ReadTx } from "./types.ts";

export type PreviewStack = OwnedStack & { readonly preview: Preview };

export function isPreview(stack: OwnedStack | undefined): stack is PreviewStack {
  return stack?.preview !== undefined;
}

/** @param owner as in a service, a network, a secret or a config */
export function previewOfOwner(
  tx: Pick<ReadTx, "by">,
  owner: string | undefined,
): PreviewStack | undefined {
  return owner === undefined ? undefined : tx.by("ownedStack", "owner", owner).find(isPreview);
}

export function isPreviewOwner(tx: Pick<ReadTx, "by">, owner: string | undefined): boolean {
  return previewOfOwner(tx, owner) !== undefined;
}

/** Includes those that are being removed. */
export function previewsIn(tx: Pick<ReadTx, "all">): readonly PreviewStack[] {
  return [...tx.all("ownedStack")].filter(isPreview);
}
