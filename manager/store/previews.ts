/** Tells the teams' stacks that are previews (../features/previews) from the others. */

import type { OwnedStack, Preview, PreviewSettings } from "../../shared/domain/objects.ts";
import { ALL_HOSTS } from "../../shared/features/previews/open-hosts.ts";
import { sh } from "../../shared/util/command-line.ts";
import { refuse, show } from "../../shared/util/document.ts";
import type { ReadTx } from "./types.ts";

export type PreviewStack = OwnedStack & { readonly preview: Preview };

export function isPreview(stack: OwnedStack | undefined): stack is PreviewStack {
  return stack?.preview !== undefined;
}

/** False once its removal has begun. A reset only empties it. */
export function isStaying({ removedMs, isReset }: Preview): boolean {
  return removedMs === undefined || isReset === true;
}

/** False for a preview that may connect to any host, such as one from before level 8. */
export function isConfined({
  isConfined,
  openHosts,
}: Pick<Preview, "isConfined" | "openHosts">): boolean {
  return isConfined === true && !openHosts?.includes(ALL_HOSTS);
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

/** For the commands that give a stack more. A preview's removal would delete what it was given. */
export function refusePreview(tx: Pick<ReadTx, "get">, stack: string): void {
  const parent = tx.get("ownedStack", stack)?.preview?.parent;
  if (parent === undefined) return;
  const enable = sh`skep preview enable ${parent}`;
  refuse("", `${stack} is a preview, and has only what \`${enable}\` gives to all previews`);
}

export function refuseUnknownPreview(stack: string): never {
  return refuse("", `preview ${show(stack)} not found`, "NOT_FOUND");
}

export function requireSettings(tx: ReadTx, stack: string): PreviewSettings {
  const enable = `${sh`skep preview enable ${stack}`} --domain DOMAIN --auth secret:NAME`;
  const problem = `previews of ${show(stack)} are not enabled. An admin enables them with: ${enable}`;
  return tx.get("previewSettings", stack) ?? refuse("", problem, "FAILED_PRECONDITION");
}
