/** Finds in a Swarm's Raft files what its API hides: the secrets' data and the registry logins. */

import type { Versioned } from "../../../../../shared/domain/api/api-types.ts";
import { Fields, unlessDamaged } from "./fields.ts";
import { entriesOf, snapshotOf } from "./files.ts";
import { decrypt } from "./keys.ts";

/** Both maps are by the object's id, and lack what the files do not have in the API's version. */
export interface Hidden {
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  /** The value of the header `X-Registry-Auth`; empty for a service without a login. */
  readonly logins: ReadonlyMap<string, string>;
}

/** The objects as the API shows them. */
export interface Wanted {
  readonly secrets: readonly Versioned[];
  readonly services: readonly Versioned[];
}

export interface RaftFiles {
  /** The newest comes first. */
  readonly snapshots: Iterable<Uint8Array>;
  /** The oldest comes first. */
  readonly logs: Iterable<Uint8Array>;
}

// These are the numbers of the fields in SwarmKit's messages.
const REQUEST = { actions: 2 };
const ACTION = { services: 3, secrets: 7 };
const SNAPSHOT = { store: 3 };
const STORE = { services: 2, secrets: 6 };
const OBJECT = { id: 1, meta: 2, spec: 3 };
const META = { version: 1 };
const VERSION = { index: 1 };
const SECRET_SPEC = { data: 2 };
/** From a service's spec: its task, the container, the options of the pull, and the login. */
const LOGIN = { task: 2, container: 1, pullOptions: 10, registryAuth: 64 };

/**
 * Accepts an object only if its id and version are the API's. So an entry that was never committed,
 * or a file of another Swarm, gives nothing. Damaged entries are skipped.
 */
export function findHidden(files: RaftFiles, keys: readonly Uint8Array[], wanted: Wanted): Hidden {
  const versions = new Map(
    [...wanted.secrets, ...wanted.services].map(({ ID, Version }) => [ID, Version.Index]),
  );
  const secrets = new Map<string, Uint8Array>();
  const logins = new Map<string, string>();
  const matching = (objects: readonly Fields[]): readonly (readonly [string, Fields])[] =>
    objects
      .filter((object) => versions.get(object.text(OBJECT.id)) === versionOf(object))
      .map((object) => [object.text(OBJECT.id), object.message(OBJECT.spec)]);
  const take = (holder: Fields, numbers: typeof STORE): void => {
    for (const [id, spec] of matching(holder.messages(numbers.secrets))) {
      secrets.set(id, Uint8Array.from(spec.bytes(SECRET_SPEC.data)));
    }
    for (const [id, spec] of matching(holder.messages(numbers.services))) {
      const container = spec.message(LOGIN.task).message(LOGIN.container);
      logins.set(id, container.message(LOGIN.pullOptions).text(LOGIN.registryAuth));
    }
  };
  const open = (record: Uint8Array): Fields | undefined => {
    const plain = decrypt(record, keys);
    return plain && unlessDamaged(() => new Fields(plain));
  };

  let covered = 0;
  for (const file of files.snapshots) {
    const snapshot = snapshotOf(file);
    const content = snapshot && open(snapshot.record);
    if (snapshot === undefined || content === undefined) continue;
    take(content.message(SNAPSHOT.store), STORE);
    covered = snapshot.index;
    break;
  }
  for (const file of files.logs) {
    for (const { index, record } of entriesOf(file)) {
      if (index <= covered) continue;
      for (const action of open(record)?.messages(REQUEST.actions) ?? []) take(action, ACTION);
    }
  }
  return { secrets, logins };
}

function versionOf(object: Fields): number {
  return object.message(OBJECT.meta).message(META.version).number(VERSION.index);
}
