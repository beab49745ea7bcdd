/** Receives the images that a client uploads to a team's stack. */
import { UPLOADS_PATH } from "../../../shared/features/access/uploads.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { readDocument, sendJson } from "../../http/messages-driver.ts";
import type { Uploads } from "../../images/teams/uploads-driver.ts";
import { requireManager } from "../../membership/swarm-refusal.ts";
import { decodedName } from "../network-name.ts";
import { notingRefusal } from "./audit-notes.ts";
import type { Exchange, ExchangeOf, NodeRoute, ProxyParts } from "./exchange.ts";

export const UPLOAD_ROUTES: readonly NodeRoute[] = [
  {
    method: "POST",
    path: `${UPLOADS_PATH}/:id`,
    access: "deploy",
    handler: addImage,
    waitsForManager: true,
    about:
      "Gives an image a name in a team's stack, or lists its layers that the stack lacks " +
      "(`skep image push`, `skep up`).",
  },
  {
    method: "PUT",
    path: `${UPLOADS_PATH}/:id/layers/:digest`,
    access: "deploy",
    handler: addLayer,
    waitsForManager: true,
    about: "Takes one layer as gzip. The digest is that of the unpacked layer.",
  },
];

async function addImage(
  parts: ProxyParts,
  exchange: ExchangeOf<"POST /skep/v1/uploads/:id">,
): Promise<void> {
  const { incoming, response } = exchange;
  const [stack = ""] = namesIn(exchange);
  const { document } = await readDocument(incoming);
  sendJson(
    response,
    await uploadsOf(parts)
      .addImage(parts.caller, stack, document)
      .catch(notingRefusal(parts, "upload")),
  );
}

async function addLayer(
  parts: ProxyParts,
  exchange: ExchangeOf<"PUT /skep/v1/uploads/:id/layers/:digest">,
): Promise<void> {
  const { incoming, response } = exchange;
  const [stack = "", , digest = ""] = namesIn(exchange);
  await uploadsOf(parts)
    .addLayer(parts.caller, stack, digest, incoming)
    .catch(notingRefusal(parts, "upload"));
  sendJson(response, {});
}

function namesIn({ target }: Pick<Exchange, "target">): readonly string[] {
  return target.path.slice(`${UPLOADS_PATH}/`.length).split("/").map(decodedName);
}

function uploadsOf({ life, images }: ProxyParts): Uploads {
  requireManager({ life });
  const uploads = images?.()?.uploads;
  if (uploads === undefined) throw new ClusterError("UNAVAILABLE", "this node keeps no images");
  return uploads;
}
