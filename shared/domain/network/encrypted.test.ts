import { expect, test } from "vitest";
import { mergeSwarmSpec } from "../swarm-spec.ts";
import { isEncrypted, withDefaultEncryption } from "./encrypted.ts";

const ON = { NetworkDefaults: { Encrypted: true } };

test.each([
  [{ Driver: "overlay" }, ON, true],
  [{ Driver: "overlay", Options: { encrypted: "false" } }, ON, false],
  [{ Driver: "bridge" }, ON, false],
  [{ Driver: "overlay" }, {}, false],
])("the network %j in the cluster %j is encrypted: %s", (network, cluster, expected) => {
  expect(isEncrypted(withDefaultEncryption(network, cluster))).toBe(expected);
});

test("a client that does not know the setting keeps it, and off is not stored", () => {
  expect(mergeSwarmSpec(ON, { EncryptionConfig: {} })).toMatchObject(ON);
  const off = mergeSwarmSpec(ON, { NetworkDefaults: { Encrypted: false } });
  expect(off).not.toHaveProperty("NetworkDefaults");
});
