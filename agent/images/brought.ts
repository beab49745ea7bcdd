/** Decides which images Skep brought to this engine, and when each of them may go. */

import { taggedImage } from "../../shared/domain/images/image-name.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { conform, list, map, number, object, string } from "../../shared/util/document.ts";
import type { EngineEvent } from "../engine/engine-types.ts";
import { parseImageReference } from "../engine/image-reference.ts";
import type { EngineImage } from "./record-origins.ts";

export interface BroughtImage {
  /** The tags and digests that it had after Skep's last pull. Any other name is a user's. */
  readonly keys: readonly string[];
  /** When it was first found unused. Absent while it is in use. */
  readonly unusedSinceMs?: Instant;
}

/** By the images' ids. INVARIANT: the engine did not have the id before Skep pulled it. */
export type Ledger = ReadonlyMap<string, BroughtImage>;

/** Makes references comparable: the digest if there is one, and else the name with its tag. */
export function keyOf(reference: string): string {
  return parseImageReference(reference).digest ?? taggedImage(reference);
}

export function referencesOf({ RepoTags, RepoDigests }: EngineImage): readonly string[] {
  // Before API 1.43, an image without names has <none>:<none> and <none>@<none>.
  const all = [...(RepoTags ?? []), ...(RepoDigests ?? [])];
  return [...new Set(all)].filter((name) => !name.startsWith("<none>"));
}

function keysOf(image: EngineImage): readonly string[] {
  return [...new Set(referencesOf(image).map(keyOf))];
}

export function isAmong(image: EngineImage, keys: ReadonlySet<string>): boolean {
  return [image.Id, ...keysOf(image)].some((key) => keys.has(key));
}

function isBrought(ledger: Ledger, image: EngineImage): boolean {
  const keys = ledger.get(image.Id)?.keys;
  return keys !== undefined && keysOf(image).every((key) => keys.includes(key));
}

/** @param before the engine's images before Skep pulled `reference` and got `pulled` */
export function applyPull(
  ledger: Ledger,
  reference: string,
  before: readonly EngineImage[],
  pulled: EngineImage,
): Ledger {
  // A user's tag stays the user's when the registry has moved it to another image.
  const touched = before.filter(
    (image) => image.Id === pulled.Id || keysOf(image).includes(keyOf(reference)),
  );
  const next = new Map(ledger);
  if (touched.every((image) => isBrought(ledger, image))) {
    const keys = keysOf(pulled);
    const earlier = ledger.get(pulled.Id)?.keys ?? [];
    const isOwn = (key: string): boolean =>
      key.startsWith("sha256:") || key === keyOf(reference) || earlier.includes(key);
    next.set(pulled.Id, { keys: keys.filter(isOwn) });
  } else next.delete(pulled.Id);
  return next;
}

/** Returns the key or the id of the image that an event is about. */
export function subjectOf({ Action, Actor }: EngineEvent): string {
  const { ID: actor = "", Attributes } = Actor ?? {};
  const { name = "", imageID = "" } = Attributes ?? {};
  // Podman gives an id without its algorithm, and has the reference of a transfer in `name`.
  const isPodmans = actor === "" || /^[0-9a-f]{64}$/.test(actor);
  if (Action === "pull" || Action === "push") return keyOf(isPodmans ? name : actor);
  const id = Action === "commit" ? imageID : actor || name;
  return id.replace(/^(?=[0-9a-f]{64}$)/, "sha256:");
}

function isNamed(id: string, { keys }: BroughtImage, key: string): boolean {
  return id === key || keys.includes(key);
}

/** A user has pulled, pushed, tagged, loaded or built the image with this key or id. */
export function withoutImage(ledger: Ledger, key: string): Ledger {
  return new Map([...ledger].filter(([id, image]) => !isNamed(id, image, key)));
}

/** A task needs the image with this key or id. */
export function applyUse(ledger: Ledger, key: string): Ledger {
  return new Map(
    [...ledger].map(([id, image]) => [id, isNamed(id, image, key) ? { keys: image.keys } : image]),
  );
}

export interface SweepView {
  readonly images: readonly EngineImage[];
  /** The keys of the images that services need, and the ids of those that have a container. */
  readonly used: ReadonlySet<string>;
  /** The digests of builds that the leader has stopped keeping. Their copies need not wait. */
  readonly dropped: ReadonlySet<string>;
  readonly now: Instant;
  /** 0: images stay. */
  readonly lifeMs: number;
}

export interface Sweep {
  readonly ledger: Ledger;
  readonly expired: readonly EngineImage[];
}

export function planSweep(before: Ledger, view: SweepView): Sweep {
  const { images, used, dropped, now, lifeMs } = view;
  const ledger = new Map<string, BroughtImage>();
  const expired: EngineImage[] = [];
  for (const image of images.filter((one) => isBrought(before, one))) {
    const { keys = [], unusedSinceMs = now } = before.get(image.Id) ?? {};
    if (isAmong(image, used)) {
      ledger.set(image.Id, { keys });
      continue;
    }
    // The clock may have been set back.
    ledger.set(image.Id, { keys, unusedSinceMs: Math.min(unusedSinceMs, now) });
    if (lifeMs > 0 && (now - unusedSinceMs >= lifeMs || isAmong(image, dropped)))
      expired.push(image);
  }
  return { ledger, expired };
}

export interface ClusterUse {
  /** The images of the services as they are, and as a plain rollback would make them. */
  readonly current: readonly string[];
  /** Those and the images of all versions that a service or a stack can go back to. */
  readonly all: readonly string[];
  /** The digests of the images that the manager can give to any node again. */
  readonly kept: ReadonlySet<string>;
}

/** Returns the keys of the images that no node may remove. A registry may no longer have one. */
export function neededKeys({ current, all, kept }: ClusterUse): readonly string[] {
  return [...new Set([...current.map(keyOf), ...all.map(keyOf).filter((key) => !kept.has(key))])];
}

const LEDGER = map(object({ keys: list(string), unusedSinceMs: number }));

export function encodeLedger(ledger: Ledger): string {
  return `${JSON.stringify(Object.fromEntries(ledger))}\n`;
}

export function decodeLedger(text: string): Ledger {
  const images = Object.entries(conform(JSON.parse(text), LEDGER, ""));
  return new Map(
    images.map(([id, { keys = [], unusedSinceMs }]) => [
      id,
      { keys, ...(unusedSinceMs !== undefined && { unusedSinceMs }) },
    ]),
  );
}
