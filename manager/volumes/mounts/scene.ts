/** What the check of mounts is given, and what each of its three questions returns. */

import type { MountOutcome } from "../../../shared/domain/api/stack.ts";
import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import type { Content } from "../../../shared/domain/volumes/looks-topic.ts";
import type { Place } from "../../../shared/domain/volumes/storage.ts";
import type { Harm } from "../../../shared/node/judge.ts";
import type { ReadTx } from "../../store/types.ts";
import type { VolumeLists } from "./lists.ts";

export interface MountChange {
  /** Undefined for a new service. */
  readonly before: Service | undefined;
  readonly after: Service;
}

/** What a deploy knows of its Compose files. */
export interface Files {
  /** Like `shop/compose.yaml`. Empty if the files have no names. */
  readonly names: readonly string[];
  /** The stack's services that the files don't define, under any profile. */
  readonly orphans: readonly Service[];
}

export interface MountRequest {
  readonly changes: readonly MountChange[];
  /** The services that the request deploys as they are. */
  readonly unchanged?: readonly Service[];
  /** The services that the request has removed. */
  readonly removed?: readonly Service[];
  readonly files?: Files | undefined;
  /** `--renew-anon-volumes`. */
  readonly renews?: boolean;
}

export interface Scene extends MountRequest {
  /** Has the services' next specs already. */
  readonly tx: ReadTx;
  readonly lists: VolumeLists;
  /** True if the request accepts whatever this rule may find, also later. */
  readonly accepts: (rule: MountRule) => boolean;
  /** What the nodes have just found in the record's storage. */
  readonly contentOf: (service: Service, record: MountRecord) => Content;
}

export type MountRule =
  | "left-data"
  | "split-data"
  | "second-writer"
  | "renamed-writer"
  | "replica-writers"
  | "replicas-apart";

export interface MountVerdict {
  readonly service: string;
  readonly place: Place;
  readonly outcome: MountOutcome;
  /** Absent if there is nothing to say. Without a rule, its text is a warning. */
  readonly remark?: Omit<Harm, "name"> & { readonly rule?: MountRule };
}

export interface Findings {
  readonly verdicts: readonly MountVerdict[];
  readonly records: readonly MountRecord[];
}

/** The services that the request removes, or that its files no longer define. */
export function replacedIn({ removed = [], files }: MountRequest): readonly Service[] {
  return [...removed, ...(files?.orphans ?? [])];
}
