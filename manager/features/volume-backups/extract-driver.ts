/** `skep volume extract`: the leader checks the request, and this manager passes a node's answer on. */

import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { SECRET_ROLES } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { isSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import {
  EXTRACT_PATH,
  type ExtractOrder,
  namesIn,
} from "../../../shared/features/volume-backups/extract.ts";
import { readRefusal } from "../../../shared/node/docker-client/answers.ts";
import { DockerClient } from "../../../shared/node/docker-client/docker-client.ts";
import { conform, object, refuse, show, string } from "../../../shared/util/document.ts";
import type { Refusal } from "../../../shared/util/errors.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { askLeader } from "../../api/ask-leader.ts";
import type { HandlerOf } from "../../api/route.ts";
import { accessOf } from "../../volumes/repository-access.ts";
import { homeNamed, readerOf, SECRETS, secretsOf } from "./request.ts";

const EXTRACT = object({ Name: string, ID: string, Path: string, Node: string, Secrets: SECRETS });
const MAX_MESSAGE_LENGTH = 600;
const REFUSAL_LIMIT = { maxBytes: 64 << 10, tooLong: () => new Error("its refusal is too long") };

/** INVARIANT: this holds secrets, so no route answers with it. */
interface Extraction {
  readonly nodeId: NodeId;
  readonly hostname: string;
  readonly order: ExtractOrder;
}

export const planExtraction: AnsweringAction<Extraction> = (document) => {
  const { Name, ID = "", Path = "", Node, Secrets } = conform(document, EXTRACT, "");
  if (!isSnapshotId(ID)) refuse("ID", `${show(ID)}: expected a snapshot's whole id`);
  const names = namesIn(Path);
  return (tx) => {
    const name = homeNamed(tx, Name);
    const access = accessOf(tx, secretsOf(tx, name, Secrets), name);
    const node = readerOf(tx, name, Node);
    const hostname = hostnameOf(node);
    const order = { access, snapshot: ID, names };
    return { answer: { nodeId: node.id, hostname, order } };
  };
};

export const extract: HandlerOf<"GET /skep/v1/volumes/extract"> = async (
  { query, signal },
  ports,
) => {
  const [Name, ID, Path, Node] = (["name", "id", "path", "node"] as const).map((key) =>
    query.get(key),
  );
  const Secrets = Object.fromEntries(SECRET_ROLES.map((role) => [role, query.get(role)]));
  const argumentsJson = jsonBytes({ Name, ID, Path, Node, Secrets });
  const asked = { action: "plan-extraction", argumentsJson };
  const { nodeId, hostname, order } = await askLeader<Extraction>(ports, asked, signal);
  const stream = (await ports.reachNode?.(nodeId, signal)) ?? refuse("", "a plan has no snapshots");
  signal.addEventListener("abort", () => stream.destroy(), { once: true });
  const client = new DockerClient({ address: { kind: "dial", dial: async () => stream } });
  const request = { method: "POST", path: EXTRACT_PATH, document: order, signal };
  let failure: Refusal;
  try {
    const chunks = await client.send(request);
    if (chunks.statusCode === 200) {
      chunks.once("close", () => stream.destroy());
      return { kind: "stream", contentType: "application/octet-stream", chunks };
    }
    failure = await readRefusal(chunks, REFUSAL_LIMIT);
  } catch (error) {
    failure = { status: 0, message: messageOf(error) };
  }
  stream.destroy();
  const code = failure.status === 404 ? "NOT_FOUND" : "FAILED_PRECONDITION";
  const why = plainLine(failure.message, MAX_MESSAGE_LENGTH);
  return refuse("", `${hostname}: ${why}`, code);
};
