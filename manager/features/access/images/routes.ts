/** The manager's routes for uploaded images. skepd itself receives their content. */

import { AGENT_HEADER } from "../../../../shared/domain/api/docker-api.ts";
import { jsonBytes } from "../../../../shared/domain/api/json-bytes.ts";
import { noRoute } from "../../../../shared/domain/api/refusals.ts";
import type { OwnedStack } from "../../../../shared/domain/objects.ts";
import {
  RECORD_UPLOAD_PATH,
  type StackUploads,
  UPLOADS_PATH,
} from "../../../../shared/features/access/uploads.ts";
import { timestamp } from "../../../api/json.ts";
import {
  type Handler,
  type HandlerOf,
  idOf,
  json,
  type Route,
  read,
  write,
} from "../../../api/route.ts";
import type { ReadTx } from "../../../store/types.ts";
import { imagesUsedBy, servicesOf, uploadsOf } from "./stack-images.ts";

const listUploads: HandlerOf<"GET /skep/v1/uploads"> = async ({ query, signal, caller }, ports) => {
  const wanted = query.get("stack");
  const stacksIn = (tx: ReadTx): readonly OwnedStack[] =>
    [...tx.all("ownedStack")].filter(({ id }) => wanted === null || id === wanted);
  // skepd asks this for each service of a stack, and clusters without teams must not wait for it.
  if (caller.kind === "skep" && ports.store.view(stacksIn).length === 0) return json([]);
  return read(ports, signal, (tx) => json(stacksIn(tx).map((stack) => reportOf(tx, stack))));
};

function reportOf(tx: ReadTx, { id, owner }: OwnedStack): StackUploads {
  return {
    Stack: id,
    Owner: owner,
    Uploads: uploadsOf(tx, owner).map((image) => ({
      Name: image.name,
      Digest: image.digest,
      EngineID: image.engineId,
      OS: image.os,
      Architecture: image.architecture,
      CreatedAt: timestamp(image.meta.createdMs),
    })),
    ServiceIDs: servicesOf(tx, owner).map((service) => service.id),
    Used: imagesUsedBy(tx, id, owner),
  };
}

/** A client that could call this would make any digest its own. A plan does not pass the header on. */
const recordUpload: Handler = async (request, { control }) => {
  if (request.header(AGENT_HEADER) === undefined) throw noRoute();
  const asked = { action: "record-upload", subject: idOf(request), argumentsJson: request.body };
  await write(control.actOnCluster(asked, request.signal));
  return json({});
};

const removeUpload: HandlerOf<"DELETE /skep/v1/uploads/:id"> = async (request, { control }) => {
  const argumentsJson = jsonBytes({ Name: request.query.get("name") ?? "" });
  const asked = { action: "remove-upload", subject: idOf(request), argumentsJson };
  await write(control.actOnCluster(asked, request.signal));
  return json({});
};

export const UPLOAD_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: UPLOADS_PATH,
    access: "deploy",
    handler: listUploads,
    about: "Lists the uploaded images of the teams' stacks, or of one `stack`.",
  },
  {
    method: "DELETE",
    path: `${UPLOADS_PATH}/:id`,
    access: "deploy",
    handler: removeUpload,
    about: "Forgets the stack's uploads with this `name` (`skep image rm`).",
  },
  { method: "POST", path: `${RECORD_UPLOAD_PATH}/:id`, access: "deploy", handler: recordUpload },
];
