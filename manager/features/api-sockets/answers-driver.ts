/** Answers an allowed request with the gateway's handlers, and keeps only the allowed fields. */
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import {
  EVENT_FIELDS,
  type Fields,
  keepFields,
} from "../../../shared/features/api-sockets/allowed-fields.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { SwarmEvent } from "../../api/event.ts";
import type { EventSource, RouterPorts } from "../../api/ports.ts";
import { createRouter } from "../../gateway/router.ts";
import type { AllowedRequest } from "./allowed-requests.ts";

export type ReadAnswer =
  /** The parts of one JSON document. Each is rendered when it is read. */
  | { readonly kind: "document"; readonly parts: Iterable<string> }
  | { readonly kind: "events"; readonly chunks: AsyncIterable<Uint8Array> };

export type Answerer = (request: AllowedRequest, signal: AbortSignal) => Promise<ReadAnswer>;

/** The caller must pass the read barrier before each request. The handlers then wait for nothing. */
export function createAnswerer(ports: RouterPorts): Answerer {
  const find = createRouter({
    ...ports,
    passesBarrier: true,
    events: allowedEvents(ports.events),
  });
  return async ({ url, fields }, signal) => {
    const call = { header: (name: string) => AS_SKEPD[name], body: new Uint8Array(), signal };
    const answer = await find("GET", url)(call);
    if (answer.kind === "stream" && fields === undefined) {
      return { kind: "events", chunks: answer.chunks };
    }
    if (answer.kind === "list" && fields !== undefined) {
      return { kind: "document", parts: allowedParts(answer.parts, fields) };
    }
    if (answer.kind === "json" && fields !== undefined) {
      return { kind: "document", parts: [`${JSON.stringify(keepFields(answer.value, fields))}\n`] };
    }
    throw new ClusterError("INTERNAL", `cannot filter an answer of the kind ${answer.kind}`);
  };
}

/** Each part of the gateway's list holds whole objects, between brackets or commas. */
function* allowedParts(parts: Iterable<string>, fields: Fields): Iterable<string> {
  let separator = "";
  yield "[";
  for (const part of parts) {
    const items = part.slice(Math.max(0, part.indexOf("{")), part.lastIndexOf("}") + 1);
    const kept = JSON.stringify(keepFields(JSON.parse(`[${items}]`), fields)).slice(1, -1);
    yield kept === "" ? "" : separator + kept;
    if (kept !== "") separator = ",";
  }
  yield "]\n";
}

/** Hides events and attributes before the client's filters see them. */
function allowedEvents(source: EventSource): EventSource {
  return {
    async *events(range, signal) {
      for await (const event of source.events(range, signal)) {
        const fields = EVENT_FIELDS.get(event.type);
        if (fields === undefined) continue;
        const attributes = keepFields(event.attributes, fields) as SwarmEvent["attributes"];
        yield { ...event, attributes };
      }
    },
  };
}
