import { expect, test } from "vitest";
import type { Node, NodeDescription } from "../../shared/domain/objects.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { node } from "../../test/lib/objects.ts";
import { networkFor } from "../allocator/testing.ts";
import { storeForTest } from "../store/testing.ts";
import { settle } from "./contested.ts";

const key = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);

function described(id: string, more: Partial<NodeDescription>): Node {
  const plain = node(id);
  if (plain.description === undefined) throw new Error("a node for tests has a description");
  return { ...plain, description: { ...plain.description, hostname: id, ...more } };
}

async function settled(
  told: Partial<NodeDescription>,
  known: Partial<NodeDescription> = {},
  addr = "",
) {
  const { store } = storeForTest();
  const one = described("n1", { networkHost: "s1", ...known });
  await store.update((tx) => {
    tx.create("network", networkFor(tx, "net", {}));
    tx.create("node", one);
    tx.create("node", described("n2", { networkHost: "s2", wireguardPublicKey: key(2) }));
    const next = { wireguardPublicKey: key(3), wireguardNextPublicKey: key(4) };
    tx.create("node", described("n3", { networkHost: "s3", ...next }));
  });
  const { description } = described("n1", { networkHost: "s1", ...told });
  if (description === undefined) throw new Error("it is described");
  const addresses = { addr };
  return store.view((tx) =>
    settle(tx, tx.get("node", "n1" as NodeId) ?? one, { description, addresses }),
  );
}

test.each([
  ["may rename itself", { hostname: "free" }, {}, "free", ""],
  ["does not get a taken name", { hostname: "N2" }, {}, "n1", "hostname: N2 is the name"],
  ["keeps a taken name that it joined with", { hostname: "n2" }, { hostname: "n2" }, "n2", ""],
  ["without a name may use a taken one", { hostname: "n2" }, { hostname: "" }, "n2", ""],
])("a node %s", async (_, told, known, hostname, contested) => {
  const found = await settled(told, known);
  expect(found.description.hostname).toBe(hostname);
  expect(found.contested.startsWith(contested)).toBe(true);
  expect(found.contested === "").toBe(contested === "");
});

test.each([
  ["a new key", { wireguardPublicKey: key(1), wireguardPort: 7946 }, true],
  ["a key that another node uses", { wireguardPublicKey: key(2), wireguardPort: 7946 }, false],
  ["a key that another node announces", { wireguardNextPublicKey: key(4) }, false],
  ["a key of its own network host", { wireguardPublicKey: key(2), networkHost: "s2" }, true],
])("accepts only a node's own WireGuard key: %s", async (_, told, has) => {
  const { description, contested } = await settled(told);
  const keys = [description.wireguardPublicKey, description.wireguardNextPublicKey];
  expect(keys.some((one) => one !== undefined)).toBe(has);
  expect(contested.includes("wireguard_public_key: it is a key of node")).toBe(!has);
});

test("reports a node address that lies inside an overlay network", async () => {
  expect((await settled({}, {}, "10.0.0.9")).contested).toBe(
    "advertise_addr: 10.0.0.9 is within network net: no node sends there",
  );
  expect((await settled({}, {}, "192.0.2.9")).contested).toBe("");
});
