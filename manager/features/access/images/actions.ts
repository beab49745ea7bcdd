/** The leader's actions that give a name in a team's stack to an uploaded image, and take it away. */
import { parseDigest } from "../../../../shared/domain/images/image-manifest.ts";
import type { UploadedImage } from "../../../../shared/domain/objects.ts";
import { notTeamsText, parseUploadName } from "../../../../shared/features/access/uploads.ts";
import { conform, object, refuse, string } from "../../../../shared/util/document.ts";
import type { ClusterAction } from "../../../api/action.ts";
import { newMeta } from "../../../store/new-meta.ts";
import type { ReadTx } from "../../../store/types.ts";
import { imagesUsedBy, uploadsOf } from "./stack-images.ts";

/** A stack keeps more only while its services use them. */
export const MAX_UPLOADS = 200;

const UPLOAD = object({
  Name: string,
  Digest: string,
  EngineID: string,
  OS: string,
  Architecture: string,
});

const recordUpload: ClusterAction = (document) => {
  const { Name = "", Digest = "", ...given } = conform(document, UPLOAD, "");
  const { EngineID: engineId = "", OS: os = "", Architecture: architecture = "" } = given;
  const name = parseUploadName(Name);
  const digest = parseDigest(Digest) ?? refuse("Digest", "expected a SHA-256 digest");
  return (tx, _now, { subject, newId }) => {
    const owner = ownerOf(tx, subject);
    const before = uploadsOf(tx, owner);
    const newest = before.find((one) => one.name === name);
    if (newest?.digest === digest && newest.engineId === engineId) return [];
    const number = (before[0]?.number ?? 0) + 1;
    const image = { owner, name, digest, number, engineId, os, architecture };
    tx.create("uploadedImage", { id: newId(), meta: newMeta(), ...image });
    for (const { id } of surplusOf(tx, subject, owner)) tx.remove("uploadedImage", id);
    return [];
  };
};

/** Replaced uploads go first, so that a name never falls back on an older one. */
function surplusOf(tx: ReadTx, stack: string, owner: string): readonly UploadedImage[] {
  const all = uploadsOf(tx, owner);
  if (all.length <= MAX_UPLOADS) return [];
  const used = new Set(imagesUsedBy(tx, stack, owner).map((image) => image.split("@")[1]));
  const isReplaced = (one: UploadedImage): boolean =>
    all.find(({ name }) => name === one.name) !== one;
  const oldestFirst = all.slice(1).toReversed();
  return [
    ...oldestFirst.filter(isReplaced),
    ...oldestFirst.filter((one) => !isReplaced(one) && !used.has(one.digest)),
  ].slice(0, all.length - MAX_UPLOADS);
}

const removeUpload: ClusterAction = (document) => {
  const name = parseUploadName(conform(document, UPLOAD, "").Name ?? "");
  return (tx, _now, { subject }) => {
    const named = uploadsOf(tx, ownerOf(tx, subject)).filter((one) => one.name === name);
    if (named.length === 0) refuse("", `stack ${subject} has no upload ${name}`, "NOT_FOUND");
    for (const { id } of named) tx.remove("uploadedImage", id);
    return [];
  };
};

function ownerOf(tx: ReadTx, stack: string): string {
  return tx.get("ownedStack", stack)?.owner ?? refuse("", notTeamsText(stack), "NOT_FOUND");
}

export const UPLOAD_ACTIONS: Readonly<Record<string, ClusterAction>> = {
  "record-upload": recordUpload,
  "remove-upload": removeUpload,
};
