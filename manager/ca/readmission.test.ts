import { expect, test } from "vitest";
import {
  createRoot,
  createSigningRequest,
  issueCertificate,
  lifeOf,
  readCertificate,
} from "../../shared/node/pki.ts";
import { decideIssuance, newNode } from "./issuance.ts";
import { certifySelf, issueTime, nodeToReadmit, refuseOwnManager } from "./readmission.ts";
import { bareCluster } from "./testing.ts";

const DAY_MS = 86_400_000;
const START = Date.UTC(2027, 0);
const [root, otherRoot] = await Promise.all([createRoot(START), createRoot(START)]);
const rootCa = { ...root, joinTokenWorker: "token", joinTokenManager: "managers' token" };

async function certified(day: number, change = {}) {
  const { csrPem } = await createSigningRequest();
  const now = START + day * DAY_MS;
  const who = { nodeId: "n", role: "worker", clusterId: "c1", lifeMs: 90 * DAY_MS };
  const certPem = await issueCertificate({ root, csrPem, now, issuedMs: now, ...who, ...change });
  return { token: "token", csrPem, certPem };
}

function stateOf(certificatePem: string, role = "worker", change = {}) {
  const node = { ...newNode("n", role, "active", { addr: "" }), certificatePem };
  return {
    all: () => [{ ...bareCluster("c1", rootCa), ...change }],
    get: (_, id) => (id === "n" ? node : undefined),
    by: () => (role === "manager" ? [node] : []),
  };
}

const [first, second, third] = await Promise.all([0, 60, 120].map((day) => certified(day)));

test("readmits the owner of the last key, or of the one before it", () => {
  const state = stateOf(third.certPem);
  expect([second, third].map((request) => nodeToReadmit(state, request).id)).toEqual(["n", "n"]);
  expect(() => nodeToReadmit(state, first)).toThrow("has had a newer key");
});

test("readmits a node again whose answer was lost", async () => {
  const { certPem } = await certified(200, { csrPem: first.csrPem });
  expect(nodeToReadmit(stateOf(certPem), first).id).toBe("n");
});

test.each([
  ["a wrong token", { ...first, token: "old" }, "A valid join token"],
  ["no token", { ...first, token: "" }, "A valid join token"],
  ["another key", { ...first, csrPem: second.csrPem }, "not signed with the key"],
  ["another root", await certified(0, { root: otherRoot }), "of another swarm"],
  ["another cluster", await certified(0, { clusterId: "c2" }), "of another swarm"],
  ["a node that is gone", await certified(0, { nodeId: "gone" }), "was removed"],
  ["no certificate", { ...first, certPem: "hello" }, "cert_pem"],
])("refuses a return with %s", (_, request, why) => {
  expect(() => nodeToReadmit(stateOf(first.certPem), request)).toThrow(why);
});

test("a clock that is behind does not shorten a certificate's life", () => {
  const issuedMs = START + 60 * DAY_MS;
  const state = stateOf(second.certPem, "manager");
  expect(["n", "new"].map((id) => issueTime(state, id, 0))).toEqual([issuedMs, issuedMs]);
  expect(issueTime(state, "n", issuedMs + 1)).toBe(issuedMs + 1);
});

test("a certificate from a clock that is ahead is valid at once", () => {
  expect(readCertificate(third.certPem).notBeforeMs).toBe(0);
  expect(readCertificate(root.certPem).notBeforeMs).toBe(0);
  expect(lifeOf(third.certPem)?.issuedMs).toBe(START + 120 * DAY_MS);
});

test("only a manager certifies itself", async () => {
  const request = { nodeId: "n", csrPem: second.csrPem, now: START + 110 * DAY_MS };
  const own = readCertificate(await certifySelf(stateOf(first.certPem, "manager"), request));
  expect(own).toMatchObject({ subject: { role: "manager" }, notAfterMs: START + 200 * DAY_MS });
  await expect(certifySelf(stateOf(first.certPem), request)).rejects.toThrow("is no manager");
});

test("a former manager gets no worker's certificate without a token", () => {
  const state = stateOf(first.certPem, "worker", { succession: { former: [{ nodeId: "n" }] } });
  const caller = { kind: "node", nodeId: "n", role: "manager", clusterId: "c1" };
  expect(decideIssuance({ caller, token: "" }, state, 1).kind).toBe("refused");
});

test("a former manager that was demoted after the restored backup renews like any worker", () => {
  const state = stateOf(first.certPem, "worker", { succession: { former: [{ nodeId: "n" }] } });
  const caller = { kind: "node", nodeId: "n", role: "worker", clusterId: "c1" };
  const request = { caller, token: "", hasSteppedDown: true };
  expect(decideIssuance(request, state, 1)).toMatchObject({ kind: "renewal", role: "worker" });
});

test("a manager can't return to the cluster that it manages, but to one that has lost it", () => {
  const members = [
    { nodeId: "leader", leader: true, reachable: true },
    { nodeId: "follower", leader: false, reachable: true },
    { nodeId: "founder", leader: false, reachable: false },
  ];
  for (const id of ["leader", "follower"])
    expect(() => refuseOwnManager(members, id)).toThrow("already part of the swarm");
  for (const id of ["founder", "worker"]) expect(() => refuseOwnManager(members, id)).not.toThrow();
});
