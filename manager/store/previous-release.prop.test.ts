import { Readable } from "node:stream";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { skep } from "../../proto/messages.ts";
import { valuesOf } from "../../shared/domain/feature-level.ts";
import { FIELD_FEATURES } from "../../shared/domain/gen/levels.ts";
import { decodeStackCommand, decodeStackVersion } from "../../shared/domain/gen/objects.ts";
import { META, revision, service } from "../../test/lib/objects.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import { batchOf } from "./entry-level.ts";
import { imageChunks, readImage } from "./image.ts";
import { storable } from "./previous-release.ts";
import { CODECS } from "./schema.ts";
import { State } from "./state.ts";
import { storeForTest } from "./testing.ts";

const text = fc.string({ unit: "grapheme", maxLength: 8 });
const list = (item, minLength = 0) => fc.array(item, { minLength, maxLength: 3 });
const record = (fields, requiredKeys = Object.keys(fields)) =>
  fc.record(fields, { requiredKeys, noNullPrototype: true });
const over = (base, fields, requiredKeys = []) =>
  record(fields, requiredKeys).map((given) => ({ ...base, ...given }));
const marked = fc.constant(true);
const Labels = fc.dictionary(fc.constantFrom("a", "io.skep.build"), text, {
  noNullPrototype: true,
});

const spec = over({ Name: "web" }, { Labels, SharesHome: marked }, ["Labels"]);
const addresses = list(fc.constantFrom("127.0.0.1", "0.0.0.0", "::", "fd00::1"));
const claims = record({
  routes: list(record({ place: text, rules: list(text), service: text, owner: text })),
  ports: list(record({ mapping: text, addresses, service: text, stack: text })),
});
const source = record({
  Folder: text,
  FolderID: text,
  ComposeFiles: list(text),
  EnvFiles: list(text),
});
const stored = { id: "a", meta: META };

const OBJECTS = {
  cluster: over(clusterForTest(), { claims, spec: record({ Labels }) }, ["spec"]),
  mountRecord: over(CODECS.mountRecord.decode({ ...stored, name: "data" }), {
    otherNames: list(fc.constantFrom("logs", "/srv/files"), 1),
    writers: fc.constantFrom("one", "several"),
    isPinned: marked,
  }),
  secret: over(
    { ...stored, data: new Uint8Array([1]), replacedBy: "b" },
    { spec: record({ Labels }), isRotated: marked },
    ["spec"],
  ),
  service: over(service("web"), { spec, previousSpec: spec }),
  specRevision: over(revision(service("web")), { spec }),
  stackCommand: over(decodeStackCommand(stored), {
    objects: list(text.map((name) => `service ${name}`)),
    source,
  }),
  stackVersion: over(decodeStackVersion({ ...stored, origin: "deploy" }), {
    services: list(record({ spec })),
  }),
};

async function storeAt(level) {
  const made = storeForTest();
  const state = new State();
  state.level = level;
  await made.store.restore(0, Readable.from(imageChunks(state.freeze())));
  return made;
}

/** Returns the object as the store has it after a write, and as the log has it. */
async function write(level, table, object) {
  const { store, entries } = await storeAt(level);
  await store.update((tx) => tx.create(table, object));
  const [{ create }] = skep.v1.StoreBatch.decode(batchOf(entries.at(-1).data)).actions;
  const logged = CODECS[table].decode(create[table]);
  return { store, logged, read: store.view((tx) => tx.get(table, object.id)) };
}

const withoutMeta = ({ meta, ...object }) => object;

describe.each(Object.entries(OBJECTS))("an object of the kind %s", (table, objects) => {
  const always = (check) => fc.assert(fc.asyncProperty(objects, check), { numRuns: 50 });

  test("keeps its fields below level 8, although the log has none of them", () =>
    always(async (object) => {
      const { store, read, logged } = await write(7, table, object);
      expect(withoutMeta(read)).toEqual(withoutMeta(object));
      expect(store.view((tx) => tx.level)).toBe(7);
      const later = (FIELD_FEATURES[table] ?? []).filter(({ level }) => level >= 8);
      expect(later.flatMap((field) => valuesOf(logged, field))).toEqual([]);
      expect(JSON.stringify(logged)).not.toContain("SharesHome");
      // A repair and a snapshot pass the stored form through the codec once more.
      expect(CODECS[table].encode(storable(table, logged, 7))).toEqual(
        CODECS[table].encode(logged),
      );
      const restored = await readImage(Readable.from(store.image().chunks()));
      expect(restored.get(table, object.id)).toEqual(read);
    }));

  test("is stored as it is from level 8 on", () =>
    always(async (object) => {
      const { read, logged } = await write(8, table, object);
      expect(withoutMeta(logged)).toEqual(withoutMeta(object));
      expect(withoutMeta(read)).toEqual(withoutMeta(object));
    }));
});
