/** Counts the rows that a stack's writes read, so that a scan of a table for each service fails. */

import { expect, test } from "vitest";
import { storagesOf } from "../../../shared/domain/volumes/storage.ts";
import { BACKUP_SECRETS, largeStack } from "../../../test/lib/large-stack.ts";
import { NODE_ID } from "../../gateway/testing/gateway.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { WriteTx } from "../../store/types.ts";
import { app, ok as passed, teamsForTest } from "../access/writes/testing.ts";
import { shopForTest } from "./testing.ts";

const [FEW, MANY] = [20, 200];

/** By the reading files, which a failure then names. */
type Rows = Map<string, number>;

function counting(tx: WriteTx, rows: Rows): WriteTx {
  const count = (table: string, found: number): void => {
    const [, , , ...callers] = new Error().stack.split("\n");
    const places = callers.flatMap((line) => /\/manager\/(.*?):/.exec(line)?.[1] ?? []);
    const key = `${table} in ${[...new Set(places)].slice(0, 3).join(" < ")}`;
    rows.set(key, (rows.get(key) ?? 0) + found);
  };
  return new Proxy(tx, {
    get(_, name) {
      if (typeof tx[name] !== "function") return tx[name];
      return (table, ...rest) => {
        const result = tx[name](table, ...rest);
        if (name === "all" || name === "each") count(table, tx.count(table));
        if (name === "by" && result.length > 1) count(table, result.length);
        return result;
      };
    },
  });
}

/** As if each task had run. */
function giveHomes(tx: WriteTx): void {
  for (const { name: id } of [...tx.all("service")].flatMap(storagesOf)) {
    if (tx.get("volumeHome", id) !== undefined) continue;
    tx.create("volumeHome", { id, meta: newMeta(), nodeId: NODE_ID, identity: "", used: true });
  }
}

function measuring(store) {
  const update = store.update.bind(store);
  const writes = new Map<string, Rows>();
  const measure = async (name: string, write: () => Promise<unknown>): Promise<void> => {
    const rows: Rows = new Map();
    store.update = (closure, ...rest) => update((tx) => closure(counting(tx, rows)), ...rest);
    await write();
    writes.set(name, rows);
  };
  return { update, writes, measure };
}

async function rowsOfTeam(services: number): Promise<Map<string, Rows>> {
  const { store, jane } = await teamsForTest();
  const { update, writes, measure } = measuring(store);
  const deploy = (Image: string) => () => {
    const Services = largeStack("shop", services).Spec.Services.map(({ Name, TaskTemplate }) => {
      const Mounts = TaskTemplate.ContainerSpec.Mounts?.filter(({ Type }) => Type === "volume");
      return app(Name.replace("shop_", ""), { Image, Mounts });
    });
    return passed(jane.deploy({ Services }));
  };
  await measure("a first deploy", deploy("app:1"));
  await update(giveHomes);
  await measure("an update", deploy("app:2"));
  return writes;
}

async function rowsOfAdmin(services: number): Promise<Map<string, Rows>> {
  const { store, ok, rollBack } = await shopForTest();
  for (const body of BACKUP_SECRETS) await ok("POST", "/secrets/create", body);
  const { update, writes, measure } = measuring(store);
  const deploy = (request: object) => () =>
    ok("POST", "/skep/v1/stacks/shop/deploy?guard=accept", request);
  const replaced = (request: object, from: RegExp, to: string): object =>
    JSON.parse(JSON.stringify(request).replace(from, to));
  const first = largeStack("shop", services);
  await measure("a first deploy", deploy(first));
  await update(giveHomes);
  await measure("an unchanged deploy", deploy(first));
  await measure("an update", deploy(largeStack("shop", services, 2)));
  await measure("a rollback", rollBack);
  await measure("other volumes", deploy(replaced(first, /data-/g, "files-")));
  await measure("other names", deploy({ ...replaced(first, /app-/g, "web-"), Prune: true }));
  await measure("a removal", () => ok("POST", "/skep/v1/stacks/shop/removal?guard=accept"));
  return writes;
}

test.each([
  ["an admin", rowsOfAdmin],
  ["a team", rowsOfTeam],
])(
  "ten times the services make the writes of %s read at most twelve times the rows",
  async (_, rowsOfWrites) => {
    const [few, many] = [await rowsOfWrites(FEW), await rowsOfWrites(MANY)];
    const faults = [...many].flatMap(([write, rows]) =>
      [...rows].flatMap(([reader, count]) => {
        const before = few.get(write).get(reader) ?? 0;
        const isLinear = count <= MANY || count <= 12 * before;
        return isLinear ? [] : `${write}: ${before}, then ${count} rows of ${reader}`;
      }),
    );
    expect(faults).toEqual([]);
  },
  120_000,
);
