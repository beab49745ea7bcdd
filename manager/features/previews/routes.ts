/** The routes of `skep preview` and `skep up --preview`. */
import type { Done } from "../../../shared/contract/common.ts";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { PREVIEWS_PATH } from "../../../shared/features/previews/api.ts";
import { asking, askLeader } from "../../api/ask-leader.ts";
import { type HandlerOf, idOf, json, type Route, read } from "../../api/route.ts";
import { previewsIn } from "../../store/previews.ts";
import { reportPreview } from "./report.ts";

const listPreviews: HandlerOf<"GET /skep/v1/previews"> = ({ signal }, ports) =>
  read(ports, signal, (tx) => json(previewsIn(tx).map((stack) => reportPreview(tx, stack))));

const removePreview: HandlerOf<"DELETE /skep/v1/previews/:id"> = async (request, ports) => {
  const argumentsJson = jsonBytes({ Unused: request.query.get("unused") ?? undefined });
  const asked = { action: "remove-preview", subject: idOf(request), argumentsJson };
  return json(await askLeader<Done>(ports, asked, request.signal));
};

export const PREVIEW_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: PREVIEWS_PATH,
    access: "read",
    handler: listPreviews,
    about: "Lists the previews of all stacks (`skep preview ls`).",
  },
  {
    method: "DELETE",
    path: `${PREVIEWS_PATH}/:id`,
    access: "deploy",
    handler: removePreview,
    about:
      "Begins to remove the preview with this `Stack`, and its data (`skep preview rm`). It is " +
      "listed until all nodes have deleted their part.",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/previews",
    access: "deploy",
    handler: asking("open-preview"),
    about:
      "Creates or renews a preview of the stack, and begins to restore its data. A deploy of the " +
      "answer's `Stack` follows (`skep up --preview`).",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/preview-settings",
    access: "admin",
    handler: asking("enable-previews"),
    about: "Enables previews of the stack, or changes their settings (`skep preview enable`).",
  },
  {
    method: "DELETE",
    path: "/skep/v1/stacks/:id/preview-settings",
    access: "admin",
    handler: asking("disable-previews"),
    about: "Disables previews of a stack that has none (`skep preview disable`).",
  },
];
