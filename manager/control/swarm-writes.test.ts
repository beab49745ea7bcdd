/** Tests which changes of the swarm start a root rotation. */

import { X509Certificate } from "node:crypto";
import { beforeAll, describe, expect, test } from "vitest";
import type { Cluster, RootCa } from "../../shared/domain/objects.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { createRoot } from "../../shared/node/pki.ts";
import type { KeyPair } from "../../shared/node/tls.ts";
import type { ClusterId } from "../../shared/util/ids.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { updateRequest } from "../api/requests.ts";
import { newRootFacts } from "../ca/bootstrap.ts";
import { prepareRotation } from "../ca/next-root.ts";
import { bareCluster } from "../ca/testing.ts";
import { asSkepByDefault } from "../gateway/testing/default-caller.ts";
import { FEATURES } from "../process/features.ts";
import { storeForTest } from "../store/testing.ts";
import { Control, type ControlPorts } from "./control-server.ts";

const ID = "cluster" as ClusterId;
const NOW = 1_700_000_000_000;
const { signal } = new AbortController();
const unexpected = (): never => {
  throw new Error("unexpected call");
};

let root: KeyPair;
let other: KeyPair;
beforeAll(async () => {
  [root, other] = [await createRoot(NOW), await createRoot(NOW)];
});

interface Swarm {
  readonly ca: () => RootCa;
  readonly spec: () => SwarmSpec;
  readonly become: (root: KeyPair) => Promise<void>;
  readonly update: (ca: NonNullable<SwarmSpec["CAConfig"]>, versionIndex?: number) => Promise<void>;
}

async function swarm(prepare: ControlPorts["prepareRotation"] = prepared): Promise<Swarm> {
  const { store, consensus } = storeForTest();
  const control = asSkepByDefault(
    new Control({
      features: FEATURES,
      store,
      consensus,
      leader: { call: unexpected },
      rng: seededRng(1),
      hostNetworks: () => [],
      freshSecrets: () => ({ workerSecret: "w", managerSecret: "m", unlockKey: new Uint8Array() }),
      prepareRotation: prepare,
      usage: unexpected,
      liveUsage: unexpected,
      sendTaskStream: unexpected,
      now: () => NOW,
    }),
  );
  await store.update((tx) => {
    const rootCa: RootCa = { ...root, ...newRootFacts(root.certPem), lastForcedRotation: 0 };
    tx.create("cluster", {
      ...bareCluster(ID, rootCa, { Name: "default" }),
      specSince: tx.index,
    });
  });
  const cluster = (): Cluster => store.view((tx) => [...tx.all("cluster")][0]) ?? unexpected();
  return {
    ca: () => cluster().rootCa,
    spec: () => cluster().spec,
    become: (to) =>
      store.update((tx) => {
        tx.update("cluster", { ...cluster(), rootCa: { ...cluster().rootCa, ...to } });
      }),
    update: async (ca, versionIndex = cluster().meta.versionIndex) => {
      const specJson = new TextEncoder().encode(JSON.stringify({ CAConfig: ca }));
      await control.update(
        updateRequest({ kind: "cluster", id: ID, versionIndex, specJson }),
        signal,
      );
    },
  };
}

const prepared: ControlPorts["prepareRotation"] = (ca, wanted) => prepareRotation(ca, wanted, NOW);

const given = (pair: KeyPair) => ({ SigningCACert: pair.certPem, SigningCAKey: pair.keyPem });

describe("a swarm update", () => {
  test("with a new ForceRotate starts a rotation to a generated root", async () => {
    const { ca, update } = await swarm();
    const before = ca();
    await update({ ForceRotate: 1 });
    const { rotation, lastForcedRotation, ...rest } = ca();
    expect(lastForcedRotation).toBe(1);
    expect(before).toMatchObject(rest);
    expect(rotation).toMatchObject({ askedUpTo: "", askedMs: 0 });
    expect(rotation?.certPem).not.toBe(root.certPem);
  });

  test("with the same or no ForceRotate starts no rotation", async () => {
    const { ca, update } = await swarm();
    await update({ ForceRotate: 1 });
    const { rotation } = ca();
    await update({ ForceRotate: 1 });
    await update({ NodeCertExpiry: 7_200_000_000_000 });
    expect(ca().rotation).toEqual(rotation);
  });

  test("with a given root rotates to it without storing its key", async () => {
    const { ca, spec, update } = await swarm();
    await update(given(other));
    expect(ca().rotation).toMatchObject(other);
    expect(JSON.stringify(spec())).not.toContain("BEGIN");
  });

  test("replaces a running rotation's target, even with the old root", async () => {
    const { ca, update } = await swarm();
    await update({ ForceRotate: 1 });
    await update(given(other));
    expect(ca()).toMatchObject({ certPem: root.certPem, rotation: { certPem: other.certPem } });
    const { rotation } = ca();
    await update(given(other));
    expect(ca().rotation).toEqual(rotation);
    await update(given(root));
    expect(ca().rotation).toMatchObject({ certPem: root.certPem, crossSignedPem: "" });
  });

  test("with the current root starts no rotation", async () => {
    const { ca, update } = await swarm();
    await update(given(root));
    expect(ca().rotation).toBeUndefined();
  });

  const external = [{ Protocol: "cfssl", URL: "https://ca.example.com" }];
  const refusals: readonly [string, () => NonNullable<SwarmSpec["CAConfig"]>, string][] = [
    ["a root without its key", () => ({ SigningCACert: other.certPem }), "SigningCAKey: missing"],
    [
      "a key without its root",
      () => ({ SigningCAKey: other.keyPem }),
      "SigningCACert: if a signing",
    ],
    [
      "another root's key",
      () => ({ SigningCACert: other.certPem, SigningCAKey: root.keyPem }),
      "SigningCAKey: it is not the key of",
    ],
    [
      "an invalid root",
      () => ({ SigningCACert: "x", SigningCAKey: "y" }),
      "SigningCACert: 0 certif",
    ],
    [
      "an external CA",
      () => ({ ForceRotate: 1, ExternalCAs: external }),
      "ExternalCAs: external CAs are not supported",
    ],
  ];
  test.each(refusals)("with %s is refused and changes nothing", async (_name, ca, message) => {
    const one = await swarm();
    const before = [one.ca(), one.spec()];
    await expect(one.update(ca())).rejects.toThrow(`CAConfig.${message}`);
    expect([one.ca(), one.spec()]).toEqual(before);
  });

  test("based on an old version is refused", async () => {
    const one = await swarm();
    await one.update({ ForceRotate: 1 });
    await expect(one.update({ ForceRotate: 2 }, 1)).rejects.toThrow("update out of sequence");
  });

  test("is planned again if the root changed while the new one was signed", async () => {
    let calls = 0;
    const one: Swarm = await swarm(async (ca, wanted) => {
      const mine = await prepared(ca, wanted);
      if (++calls === 1) await one.become(other);
      return mine;
    });
    await one.update({ ForceRotate: 1 });
    expect(calls).toBe(2);
    const { certPem, rotation } = one.ca();
    expect(certPem).toBe(other.certPem);
    const bridge = new X509Certificate(rotation?.crossSignedPem ?? "");
    expect(bridge.verify(new X509Certificate(other.certPem).publicKey)).toBe(true);
  });
});
