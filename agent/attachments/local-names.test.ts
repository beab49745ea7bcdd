import { expect, test } from "vitest";
import { localNetwork, localNetworksOf, namesOf } from "./local-names.ts";

const container = (id: string, networks: Readonly<Record<string, string>>) => ({
  Id: id,
  NetworkSettings: {
    Networks: Object.fromEntries(
      Object.entries(networks).map(([name, IPAddress]) => [name, { IPAddress }]),
    ),
  },
});

test("ignores the default bridge and the cluster's networks", () => {
  const overlay = `skep-${"a".repeat(25)}`;
  const on = container("c", { bridge: "172.17.0.2", [overlay]: "10.0.1.5", shop: "172.18.0.2" });
  expect(localNetworksOf(on)).toEqual(["shop"]);
});

test("collects a container's name, its aliases and the engine's DNS names", () => {
  const endpoint = { Aliases: ["db"], DNSNames: ["shop-DB-1", "db", "0123456789ab"] };
  expect(namesOf("/shop-db-1", endpoint)).toEqual(["shop-db-1", "db", "0123456789ab"]);
  expect(namesOf("/plain", { Aliases: null })).toEqual(["plain"]);
});

test("a name resolves to the running containers that have it", () => {
  const all = [
    container("one", { shop: "172.18.0.2" }),
    container("two", { shop: "172.18.0.3", other: "172.19.0.3" }),
    container("stopped", { shop: "" }),
  ];
  const known = new Map(all.map(({ Id }) => [Id, new Map([["shop", ["db", Id]]])]));
  const found = localNetwork({ name: "shop", internal: false }, all, known);
  expect(Object.fromEntries(found.addresses)).toEqual({
    db: ["172.18.0.2", "172.18.0.3"],
    one: ["172.18.0.2"],
    two: ["172.18.0.3"],
  });
});
