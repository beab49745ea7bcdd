/** A demoted or removed manager loses its rights, even on open connections. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  controlService,
  dispatcherService,
  logsService,
  nodeCaService,
} from "../../proto/gen/services.ts";
import { formatApiCaller, SKEPD } from "../../shared/domain/api/api-caller.ts";
import { PROTOCOL_VERSION } from "../../shared/domain/version.ts";
import type { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { neverBegan } from "../../shared/node/grpc/status.ts";
import { createSigningRequest, readCertificate } from "../../shared/node/pki.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { ClusterError } from "../../shared/util/errors.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";
import { dialAs, dialAsStranger, stolenIdentity } from "./attacker.ts";

const REFUSED = "PERMISSION_DENIED";
const SOON_MS = 3_000;

const encode = (document: object): Uint8Array => new TextEncoder().encode(JSON.stringify(document));

/** Calls that only managers may make. Followers may redirect the caller. */
async function triesAll(channel: GrpcChannel): Promise<readonly string[]> {
  const code = (call: Promise<unknown>): Promise<string> =>
    call.then(
      () => "done",
      ({ code }: ClusterError) => code,
    );
  const specJson = encode({ Name: "root", TaskTemplate: { ContainerSpec: { Image: "host" } } });
  const caller = formatApiCaller(SKEPD);
  return [
    await code(channel.call(nodeCaService.getUnlockKey, {})),
    await code(channel.call(controlService.create, { kind: "service", specJson, caller })),
    await code(channel.call(controlService.queryUsage, {})),
  ];
}

describe.skipIf(unavailable("docker"))("a manager's certificate", () => {
  let cluster: TestCluster;
  let leader: TestNode;
  let victim: TestNode;
  let stolen: TlsIdentity;
  let open: GrpcChannel;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 0 });
    leader = await cluster.leader();
    victim = cluster.nodes.find((node) => node !== leader) ?? leader;
    stolen = await stolenIdentity(victim);
    open = dialAs(stolen, leader.controlAddr);
  });
  afterAll(async () => {
    open?.close();
    await cluster?.stop();
  });

  const nodeId = (): string => (stolen.self.kind === "node" ? stolen.self.nodeId : "");

  /** Asks for a certificate as a node does whose own has expired. */
  const readmit = async (keyPem: string | undefined, certPem: string, token?: string) => {
    const { csrPem } = await createSigningRequest(keyPem);
    const channel = dialAsStranger(stolen.rootPem ?? "", leader.controlAddr);
    const request = {
      token: token ?? (await leader.dockerOk("swarm", "join-token", "-q", "manager")),
      csrPem: Buffer.from(csrPem),
      certPem: Buffer.from(certPem),
    };
    return channel.call(nodeCaService.readmitNode, request).finally(() => channel.close());
  };

  test("gives its node's identity to nobody who has only a token, or only the key", async () => {
    const { keyPem, certPem } = stolen.pair;
    await expect(readmit(undefined, certPem)).rejects.toMatchObject({ code: REFUSED });
    await expect(readmit(keyPem, certPem, "")).rejects.toThrow("A valid join token");
  });

  test("allows every call while its node is a manager", async () => {
    expect(await triesAll(open)).toEqual(["done", "done", "done"]);
  });

  test("allows no manager call after a demotion, and open streams end", async () => {
    const reading = open.open(logsService.read);
    reading.onMessage(() => {});
    reading.send({ serviceIds: ["none"], options: { follow: true } });
    const ended = new Promise((resolve) => reading.onClose(resolve));
    await leader.dockerOk("node", "demote", nodeId());
    await ended;
    await eventually("the open connection is refused", SOON_MS, async () => {
      return (await triesAll(open)).every((code) => code === REFUSED);
    });
    for (const node of cluster.nodes.filter((one) => one !== victim)) {
      const redialed = dialAs(stolen, node.controlAddr);
      expect(await triesAll(redialed), node.name).not.toContain("done");
      redialed.close();
    }
  });

  test("returns as a worker's after the demotion, even with the managers' token", async () => {
    await eventually("it has left Raft", 20_000, async () => {
      const { self } = await stolenIdentity(victim);
      return self.kind === "node" && self.role === "worker";
    });
    const answer = await readmit(stolen.pair.keyPem, stolen.pair.certPem);
    const { subject } = readCertificate(Buffer.from(answer.certPem).toString());
    expect(subject).toMatchObject({ nodeId: nodeId(), role: "worker" });
  });

  test("allows not even a worker's calls once the node is removed", async () => {
    await leader.dockerOk("node", "rm", "--force", nodeId());
    const session = (): Promise<unknown> => {
      const stream = open.open(dispatcherService.session);
      stream.onMessage(() => {});
      stream.send({ hello: { protocolVersion: PROTOCOL_VERSION } });
      return new Promise((resolve) => stream.onClose(resolve));
    };
    const renewal = (): Promise<unknown> =>
      open.call(nodeCaService.issueNodeCertificate, {}).catch((error: unknown) => error);
    for (const call of [session, renewal]) {
      // The removal ends the connection, and a call that meets its end reaches no handler.
      const { answer } = await eventually("the manager answers", SOON_MS, async () => {
        const outcome = await call();
        return !neverBegan(outcome) && { answer: outcome };
      });
      expect(answer, call.name).toMatchObject({ code: REFUSED });
    }
  });

  test("does not bring the removed node back with a token", async () => {
    const { keyPem, certPem } = stolen.pair;
    await expect(readmit(keyPem, certPem)).rejects.toThrow("was removed from the swarm");
  });
});
