import { describe, expect, test } from "vitest";
import type { NodeState, RootCa, RootRotation } from "../../shared/domain/objects.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import {
  BATCH_MS,
  BATCH_SIZE,
  endRotation,
  mustRenew,
  planRotation,
  type RotatingNode,
  type RotationPlan,
  signingRoot,
  trustedRoots,
} from "./root-rotation.ts";

const NOW = 1_000_000;
const NEXT = { certIssuerSubject: Uint8Array.of(1), certIssuerPublicKey: Uint8Array.of(2) };
const OTHER = { certIssuerSubject: Uint8Array.of(1), certIssuerPublicKey: Uint8Array.of(9) };

const untold: RootRotation = {
  certPem: "NEXT\n",
  keyPem: "NEXT KEY",
  crossSignedPem: "CROSS\n",
  issuerSubject: NEXT.certIssuerSubject.toBase64(),
  issuerPublicKey: NEXT.certIssuerPublicKey.toBase64(),
  askedUpTo: "",
  askedMs: 0,
};
const toldAt = (askedUpTo: string, askedMs: number): RootRotation => ({
  ...untold,
  askedUpTo,
  askedMs,
});

function node(id: string, issuer?: typeof NEXT, state: NodeState = "ready"): RotatingNode {
  const base = { id: id as NodeId, status: { state, message: "", addr: "" } };
  return issuer === undefined
    ? base
    : { ...base, description: { tls: { trustRootPem: "", ...issuer } } };
}

const many = (count: number): RotatingNode[] =>
  Array.from({ length: count }, (_, n) => node(`n${String(n).padStart(4, "0")}`, OTHER));

interface Row {
  readonly row: string;
  readonly rotation: RootRotation | undefined;
  readonly nodes: readonly RotatingNode[];
  readonly want: Partial<RotationPlan>;
}

const a = "a" as NodeId;
const b = "b" as NodeId;
const rows: readonly Row[] = [
  {
    row: "does nothing without a rotation",
    rotation: undefined,
    nodes: [node("a", OTHER)],
    want: { action: undefined, waitingOn: [], wakeAt: null },
  },
  {
    row: "waits for a node that was asked to renew",
    rotation: toldAt("b", NOW),
    nodes: [node("a", NEXT), node("b", OTHER)],
    want: { action: undefined, waitingOn: [{ nodeId: b, why: "renewal" }], wakeAt: null },
  },
  {
    row: "asks the first batch at once, in the order of IDs",
    rotation: untold,
    nodes: [node("b", OTHER), node("a", OTHER)],
    want: {
      action: { kind: "ask", upTo: b, count: 2 },
      waitingOn: [
        { nodeId: a, why: "batch" },
        { nodeId: b, why: "batch" },
      ],
      wakeAt: null,
    },
  },
  {
    row: "limits a batch to its size and schedules the next",
    rotation: untold,
    nodes: many(BATCH_SIZE + 1),
    want: {
      action: { kind: "ask", upTo: "n0029" as NodeId, count: BATCH_SIZE },
      wakeAt: NOW + BATCH_MS,
    },
  },
  {
    row: "waits until the next batch is due",
    rotation: toldAt("n0029", NOW - 1),
    nodes: many(BATCH_SIZE + 1),
    want: { action: undefined, wakeAt: NOW - 1 + BATCH_MS },
  },
  {
    row: "asks the next batch when it is due",
    rotation: toldAt("n0029", NOW - BATCH_MS),
    nodes: many(BATCH_SIZE + 1),
    want: { action: { kind: "ask", upTo: "n0030" as NodeId, count: 1 }, wakeAt: null },
  },
  {
    row: "limits the pause when the previous leader's clock was ahead",
    rotation: toldAt("a", NOW + 3_600_000),
    nodes: [node("b", OTHER)],
    want: { action: undefined, wakeAt: NOW + BATCH_MS },
  },
  {
    row: "leaves renewed nodes out of a batch",
    rotation: untold,
    nodes: [...many(BATCH_SIZE).map(({ id }) => node(id, NEXT)), node("z", OTHER)],
    want: { action: { kind: "ask", upTo: "z" as NodeId, count: 1 }, wakeAt: null },
  },
  {
    row: "waits for a node that has not reported its issuer",
    rotation: toldAt("b", NOW),
    nodes: [node("a"), node("b", NEXT)],
    want: { action: undefined, waitingOn: [{ nodeId: a, why: "renewal" }] },
  },
  {
    row: "does not accept the next root's name with another key",
    rotation: toldAt("a", NOW),
    nodes: [node("a", OTHER)],
    want: { waitingOn: [{ nodeId: a, why: "renewal" }] },
  },
  {
    row: "waits for a node that is down",
    rotation: toldAt("b", NOW),
    nodes: [node("a", OTHER, "down"), node("b", NEXT)],
    want: { action: undefined, waitingOn: [{ nodeId: a, why: "down" }], wakeAt: null },
  },
  {
    row: "ends when all nodes have renewed, even if one is down",
    rotation: toldAt("b", NOW),
    nodes: [node("a", NEXT, "down"), node("b", NEXT)],
    want: { action: { kind: "end" }, waitingOn: [], wakeAt: null },
  },
  {
    row: "ends when the last missing node is removed",
    rotation: toldAt("b", NOW),
    nodes: [node("b", NEXT)],
    want: { action: { kind: "end" }, waitingOn: [] },
  },
];

describe("root rotation", () => {
  test.each(rows)("$row", ({ rotation, nodes, want }) => {
    expect(planRotation({ rotation, nodes }, NOW)).toMatchObject(want);
  });

  const ca: RootCa = {
    certPem: "OLD\n",
    keyPem: "OLD KEY",
    certDigest: "old",
    joinTokenWorker: "old worker",
    joinTokenManager: "old manager",
    lastForcedRotation: 1,
  };
  const rotating: RootCa = { ...ca, rotation: toldAt("b", NOW) };

  test("only nodes that were asked and still use the old root must renew", () => {
    expect(mustRenew(node("b", OTHER), rotating)).toBe(true);
    expect(mustRenew(node("b"), rotating)).toBe(true);
    expect(mustRenew(node("b", NEXT), rotating)).toBe(false);
    expect(mustRenew(node("c", OTHER), rotating)).toBe(false);
    expect(mustRenew(node("b", OTHER), ca)).toBe(false);
  });

  test("signs with the next root and trusts both roots during a rotation", () => {
    expect(signingRoot(ca)).toEqual({ certPem: "OLD\n", keyPem: "OLD KEY", chainPem: "" });
    expect(signingRoot(rotating)).toEqual({
      certPem: "NEXT\n",
      keyPem: "NEXT KEY",
      chainPem: "CROSS\n",
    });
    expect(trustedRoots(ca)).toBe("OLD\n");
    expect(trustedRoots(rotating)).toBe("OLD\nNEXT\n");
    const back = { ...rotating, rotation: { ...untold, certPem: ca.certPem } };
    expect(trustedRoots(back)).toBe("OLD\n");
  });

  test("replaces the root and the join tokens at the end", () => {
    const tokens = { certDigest: "next", joinTokenWorker: "w", joinTokenManager: "m" };
    const ended = { ...tokens, certPem: "NEXT\n", keyPem: "NEXT KEY", lastForcedRotation: 1 };
    expect(endRotation(rotating, tokens)).toEqual(ended);
    expect(endRotation(ca, tokens)).toBe(ca);
  });
});
