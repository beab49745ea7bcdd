/** Branded identifiers. */
import type { Rng } from "./rng.ts";

declare const brand: unique symbol;
export type Branded<Base, Name extends string> = Base & { readonly [brand]: Name };

export type NodeId = Branded<string, "NodeId">;
export type ServiceId = Branded<string, "ServiceId">;
export type TaskId = Branded<string, "TaskId">;
export type NetworkId = Branded<string, "NetworkId">;
export type SecretId = Branded<string, "SecretId">;
export type ConfigId = Branded<string, "ConfigId">;
export type ClusterId = Branded<string, "ClusterId">;
export type SpecRevisionId = Branded<string, "SpecRevisionId">;
/** Of an image's content: `sha256:` and 64 hexadecimal digits. */
export type Digest = Branded<string, "Digest">;
/** Index 0 is before the first entry. */
export type LogIndex = Branded<number, "LogIndex">;
export type Term = Branded<number, "Term">;

const ID_LENGTH = 25;
const ALPHABET = "0123456789abcdefghijklmnopqrstuvwxyz";

/** Swarm's form: 25 characters of base 36 (129 bits). */
export function newId<Id extends string>(rng: Rng): Id {
  // `+=` would make a string for each character.
  const codes = new Array<number>(ID_LENGTH);
  for (let i = 0; i < ID_LENGTH; i++) codes[i] = ALPHABET.charCodeAt(rng.below(ALPHABET.length));
  return String.fromCharCode.apply(null, codes) as Id;
}

export function specRevisionId(serviceId: ServiceId, specVersion: number): SpecRevisionId {
  return `${serviceId}@${specVersion}` as SpecRevisionId;
}
