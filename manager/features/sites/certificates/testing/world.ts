/** A leader with the real store, API and topics, whose edges put every order in force. */
import { onTestFinished } from "vitest";
import { jsonBytes } from "../../../../../shared/domain/api/json-bytes.ts";
import type { Node } from "../../../../../shared/domain/objects.ts";
import type { CertificateOrder } from "../../../../../shared/features/sites/certificates-topic.ts";
import type { Clock } from "../../../../../shared/util/clock.ts";
import type { NodeId } from "../../../../../shared/util/ids.ts";
import { silentLogger } from "../../../../../shared/util/logger.ts";
import { seededRng } from "../../../../../shared/util/rng.ts";
import { NODE_ID, nodeForTest } from "../../../../gateway/testing/gateway.ts";
import { DutyViews } from "../../../../topics/duty-views.ts";
import { TopicHub } from "../../../../topics/topic-hub.ts";
import { shopForTest } from "../../../stacks/testing.ts";
import type { AcmePorts } from "../acme/acme-ports.ts";
import { startCertificates } from "../certificates-loop.ts";
import { certificatesOf } from "../status.ts";

export const ACME_PATH = "/skep/v1/http/acme";

/** The test calls `elect` to start the first leader. */
export async function worldForTest(clock: Clock, outside: AcmePorts) {
  const shop = await shopForTest();
  const { store, ok } = shop;
  /** The rows that each node has, which outlast a leader. */
  const rows = new Map<NodeId, Map<string, CertificateOrder>>([[NODE_ID, new Map()]]);
  /** These nodes have no proxy. */
  const broken = new Set<NodeId>();
  const logged: unknown[] = [];
  const record = (...line: unknown[]): void => void logged.push(line);
  const logger = { ...silentLogger, info: record, warn: record };
  const views = new DutyViews();
  let term = new AbortController();
  onTestFinished(() => term.abort());

  function connect(hub: TopicHub, nodeId: NodeId, signal: AbortSignal): void {
    const own = rows.get(nodeId) ?? new Map();
    const sync = (): void => {
      if (signal.aborted) return;
      for (let part = link.next(); part !== undefined; part = link.next()) {
        if (part.replaced?.length) own.clear();
        for (const { key, json } of part.rows ?? []) {
          if (json.length === 0) own.delete(key);
          else own.set(key, JSON.parse(Buffer.from(json).toString()));
        }
      }
      const reports = [...own].map(([key, { digest, thumbprint }]) => {
        const report = broken.has(nodeId)
          ? { error: "no HAProxy" }
          : { inForce: digest ?? thumbprint };
        return { topic: "certificates", key, json: jsonBytes(report) };
      });
      hub.receive(nodeId, reports, false);
    };
    const link = hub.connect(nodeId, () => queueMicrotask(sync));
    queueMicrotask(sync);
  }

  const certificateRow = (host: string, nodeId = NODE_ID) =>
    [...(rows.get(nodeId)?.values() ?? [])].find((row) => row.hosts?.includes(host));

  return {
    ...shop,
    rows,
    broken,
    logged,
    certificateRow,
    /** Ends the leader, and starts one that knows only the store. */
    elect(): void {
      term.abort();
      term = new AbortController();
      const topics = new TopicHub((_node, reason) => {
        throw new Error(reason);
      });
      const ports = { store, clock, logger, rng: seededRng(1), topics, views };
      startCertificates(ports, outside, term.signal);
      for (const nodeId of rows.keys()) connect(topics, nodeId, term.signal);
    },
    /** The node connects at the next election. */
    async addNode(name: string, given: Partial<Node> = {}): Promise<NodeId> {
      const id = name as NodeId;
      rows.set(id, new Map());
      await store.update((tx) => tx.create("node", nodeForTest(id, given)));
      return id;
    },
    createSite: (Name: string, route: string, labels: object = {}) =>
      ok("POST", "/services/create", {
        Name,
        Labels: { "skep.http": route, ...labels },
        TaskTemplate: { ContainerSpec: { Image: "app:1" } },
      }),
    removeSite: (name: string) => ok("DELETE", `/services/${name}`),
    nameAccount: (settings: object) => ok("POST", ACME_PATH, settings),
    status: (host: string) => store.view((tx) => certificatesOf(tx, clock.now(), views).get(host)),
    recordOf: (host: string) => store.view((tx) => tx.get("hostCertificate", host)),
  };
}
