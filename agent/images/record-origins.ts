/**
 * Records where the engine's images came from. The engine's events say what happened, and its list
 * of images shows what happened unseen.
 */

import { taggedImage } from "../../shared/domain/images/image-name.ts";
import { isBuildTag } from "../../shared/domain/images/own-builds.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { EngineEvent } from "../engine/engine-types.ts";
import { parseImageReference } from "../engine/image-reference.ts";
import { isPushName } from "./image-names.ts";
import {
  isLocal,
  type NamedImage,
  type NameRecord,
  type Origin,
  type OriginBook,
} from "./origin.ts";

export interface EngineImage {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  /** Seconds in a list, a date otherwise. */
  readonly Created?: string | number;
  readonly Metadata?: { readonly LastTagTime?: string };
}

/** What an engine holds after its last event. */
export interface EngineState {
  readonly images: readonly EngineImage[];
  readonly isPodman: boolean;
}

/** Podman calls two of them `build` and `loadfromarchive`. */
export const IMAGE_ACTIONS: readonly string[] = [
  ...["create", "build", "import", "commit", "load", "loadfromarchive", "tag", "pull", "push"],
];

export function timeOf({ timeNano = 0 }: EngineEvent): Instant {
  return timeNano / 1e6;
}

export function namesOf({ RepoTags }: EngineImage): readonly string[] {
  // Before API 1.43, an image without a tag has the tag <none>:<none>.
  const tags = (RepoTags ?? []).filter((name) => name !== "<none>:<none>" && !isPushName(name));
  return tags.filter((name) => !isBuildTag(name)).map(taggedImage);
}

function untagged(name: string): string {
  return parseImageReference(taggedImage(name)).name;
}

function placeOf(name: string, id: string): string {
  return `${untagged(name)} ${id}`;
}

/** The digests that the image has, or would have, in the repository of `name`. */
export function digestsOf({ RepoDigests }: EngineImage, name: string): readonly string[] {
  const own = (RepoDigests ?? []).filter((one) => untagged(one) === untagged(name));
  return own.flatMap((one) => parseImageReference(one).digest ?? []);
}

/**
 * False where a push would be no news. The containerd store reports no push by BuildKit, and an
 * engine forgets its events.
 */
export function mayBePushed(book: OriginBook, name: string, { id, origin }: NamedImage): boolean {
  return origin !== "tagged" && !book.inRegistry.has(placeOf(name, id));
}

function createdMsOf({ Created }: EngineImage): Instant {
  return typeof Created === "number" ? Created * 1_000 : Date.parse(Created ?? "") || 0;
}

/** A book while events are applied to it. */
class Recorder {
  readonly names: Map<string, NameRecord>;
  readonly made: Map<string, Origin>;
  readonly inRegistry: Set<string>;
  readonly #engine: EngineState;
  readonly #byName: ReadonlyMap<string, EngineImage>;

  constructor(book: OriginBook, engine: EngineState) {
    this.names = new Map(book.names);
    this.made = new Map(book.made);
    this.inRegistry = new Set(book.inRegistry);
    this.#engine = engine;
    this.#byName = new Map(
      engine.images.flatMap((image) => namesOf(image).map((name) => [name, image] as const)),
    );
  }

  apply(event: EngineEvent): void {
    const { Type: type, Action: action, Actor: { ID: actor = "", Attributes } = {} } = event;
    const atMs = timeOf(event);
    const { name = "", imageID = "" } = Attributes ?? {};
    // Podman leaves out the algorithm, and gives a build's id as its name.
    const id = (actor || name).replace(/^(?=[0-9a-f]{64}$)/, "sha256:");
    if (type === "container" && action === "commit") this.#make(imageID, "committed");
    if (type !== "image") return;
    if (action === "create") this.#make(id, "built");
    if (action === "import") this.#make(id, "imported");
    if (action === "build") this.#nameUnsaid(id, "built", atMs);
    if (action === "load" || action === "loadfromarchive") this.#nameUnsaid(id, "loaded", atMs);
    if (action === "tag") this.#name(taggedImage(name), id, this.made.get(id) ?? "tagged", atMs);
    if (action === "pull") this.#transfer(this.#engine.isPodman ? name : actor, "pulled", atMs);
    if (action === "push") this.#transfer(this.#engine.isPodman ? name : actor, "pushed", atMs);
  }

  #name(name: string, id: string, origin: Origin, atMs: Instant): void {
    if (isPushName(name) || isBuildTag(name)) return;
    this.names.set(name, { ...this.names.get(name), image: { id, origin, atMs } });
  }

  /** The tag's event comes before this one on the classic store, and after it on containerd's. */
  #make(id: string, origin: Origin): void {
    this.made.set(id, origin);
    const named = [...this.names].flatMap(([name, { image }]) =>
      image?.id === id && isLocal(image.origin) ? [{ name, ...image }] : [],
    );
    const newest = named.sort((a, b) => b.atMs - a.atMs)[0];
    if (newest !== undefined) this.#name(newest.name, id, origin, newest.atMs);
  }

  /** The event does not say the names: they are those that the image did not have before. */
  #nameUnsaid(id: string, origin: Origin, atMs: Instant): void {
    const all = [...this.#byName].flatMap(([name, { Id }]) => (Id === id ? [name] : []));
    const fresh = all.filter((name) => {
      const before = this.names.get(name)?.image;
      return before?.id !== id || before.origin === "unknown";
    });
    for (const name of fresh.length > 0 ? fresh : all) this.#name(name, id, origin, atMs);
  }

  #transfer(reference: string, origin: "pulled" | "pushed", atMs: Instant): void {
    const { tag, digest } = parseImageReference(reference);
    if (isPushName(reference)) return;
    if (digest !== null) {
      const image = this.#engine.images.find((one) => digestsOf(one, reference).includes(digest));
      if (image !== undefined) this.inRegistry.add(placeOf(reference, image.Id));
      return;
    }
    // `docker push --all-tags` names the repository alone.
    const names =
      tag === null && origin === "pushed"
        ? [...this.#byName.keys()].filter((name) => untagged(name) === untagged(reference))
        : [taggedImage(reference)];
    for (const name of names) this.#transferName(name, origin, atMs);
  }

  /** The event names no id. If the name has moved since, a later event corrects the record. */
  #transferName(name: string, origin: "pulled" | "pushed", atMs: Instant): void {
    const before = this.names.get(name);
    const image = this.#byName.get(name);
    const id = image?.Id ?? "";
    // A pull may bring an old image, so it proves no more than the image's age.
    const provenMs = origin === "pushed" ? atMs : Math.min(atMs, image ? createdMsOf(image) : 0);
    this.names.set(name, {
      ...before,
      image: { id, origin, atMs },
      registryMs: Math.max(before?.registryMs ?? 0, provenMs),
      ...(origin === "pulled" && { pulledMs: atMs }),
    });
    this.made.delete(id);
    this.inRegistry.add(placeOf(name, id));
  }

  /** @param sinceMs whatever no event told happened after this */
  compare(sinceMs: Instant): void {
    const known = new Set(this.inRegistry);
    for (const [name, image] of this.#byName) {
      const recorded = this.names.get(name)?.image;
      const hasDigest = this.#tellsDigests(image) && digestsOf(image, name).length > 0;
      if (hasDigest) this.inRegistry.add(placeOf(name, image.Id));
      if (recorded?.id !== image.Id) this.#discover(name, image, hasDigest, sinceMs);
      else if (hasDigest && isLocal(recorded.origin) && !known.has(placeOf(name, image.Id))) {
        // The image was pushed unseen, under this tag or another one.
        const record = { registryMs: 0, ...this.names.get(name) };
        this.names.set(name, { ...record, image: { ...recorded, origin: "unknown" } });
      }
    }
    for (const [name, { image, ...rest }] of this.names) {
      if (image === undefined || this.#byName.has(name)) continue;
      if (Object.keys(rest).length === 0) this.names.delete(name);
      else this.names.set(name, rest);
    }
    const ids = new Set(this.#engine.images.map(({ Id }) => Id));
    for (const id of this.made.keys()) if (!ids.has(id)) this.made.delete(id);
    for (const place of this.inRegistry) {
      if (!ids.has(place.split(" ")[1] ?? "")) this.inRegistry.delete(place);
    }
  }

  /** The classic store has a digest only after a pull or a push. The others always have one. */
  #tellsDigests({ Id, RepoDigests }: EngineImage): boolean {
    return !this.#engine.isPodman && !(RepoDigests ?? []).some((one) => one.endsWith(Id));
  }

  #discover(name: string, image: EngineImage, hasDigest: boolean, sinceMs: Instant): void {
    const taggedMs = Date.parse(image.Metadata?.LastTagTime ?? "") || 0;
    const atMs = Math.max(sinceMs, taggedMs, createdMsOf(image));
    if (hasDigest) this.#transferName(name, "pulled", atMs);
    else this.#name(name, image.Id, this.#tellsDigests(image) ? "local" : "unknown", atMs);
  }
}

/** @param events those after the book's cursor, oldest first */
export function applyEvents(
  book: OriginBook,
  events: readonly EngineEvent[],
  engine: EngineState,
): OriginBook {
  const recorder = new Recorder(book, engine);
  for (const event of events) recorder.apply(event);
  recorder.compare(book.cursorMs);
  const { names, made, inRegistry } = recorder;
  const last = events.at(-1);
  const cursorMs = last === undefined ? book.cursorMs : timeOf(last);
  return { cursorMs, names, made, inRegistry };
}
