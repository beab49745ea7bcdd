/** Knows every copy of a volume, lets a person use or delete one, and deletes those that are redundant. */

import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { asking, askLeader } from "../../api/ask-leader.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { type HandlerOf, json, type Route } from "../../api/route.ts";
import { seldom } from "../../checks/finding.ts";
import { VOLUME_LISTS } from "../../volumes/mounts/lists.ts";
import { CopiesLoop } from "./copies-loop.ts";
import { discardCopies, discardOldCopies, removeVolume } from "./delete.ts";
import { disputeFindings } from "./disputed-volumes.ts";
import { lapsedBackupFindings } from "./lapsed-backups.ts";
import { startMounters } from "./mounters-loop.ts";
import { ONLY_COPY } from "./only-copies.ts";
import { startRemovals } from "./removals-loop.ts";
import { showDeletion, surveyCopies } from "./report.ts";
import { useCopies } from "./use.ts";
import { vanishedVolumeFindings } from "./vanished-volumes.ts";

const listCopies: HandlerOf<"GET /skep/v1/volume-copies"> = async ({ query, signal }, ports) => {
  const argumentsJson = jsonBytes({ Refresh: ["1", "true"].includes(query.get("refresh") ?? "") });
  const subject = query.get("volume") ?? "";
  return json(await askLeader(ports, { action: "survey-copies", subject, argumentsJson }, signal));
};

const ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/volume-copies",
    access: "read",
    handler: listCopies,
    about:
      "Lists the copies of all volumes, or of `volume`, with their sizes. With `refresh=1` the nodes " +
      "list and measure them again. Repeat the request without it until `IsDone`.",
  },
  {
    method: "GET",
    path: "/skep/v1/volume-copies/:id/deletion",
    access: "read",
    handler: asking("show-copy-deletion"),
    about: "Says whether a node has deleted a copy that a request has named.",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/use",
    access: "deploy",
    handler: asking("use-copies"),
    about: "Makes copies on a node the current ones (`skep volume use`).",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/:id/discard",
    access: "deploy",
    handler: asking("discard-old-copies"),
    about: "Deletes all old copies of a volume (`skep volume discard`).",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/:id/copies/discard",
    access: "deploy",
    handler: asking("discard-copies"),
    about: "Deletes the copies whose ids are in `Copies` (`skep volume discard --copy`).",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/:id/remove",
    access: "deploy",
    handler: asking("remove-volume"),
    about: "Deletes a volume that no service uses, on its home or on `Node` (`skep volume rm`).",
  },
];

export const VOLUME_COPIES: ManagerFeature = {
  rules: [ONLY_COPY],
  problemChecks: [
    seldom(disputeFindings),
    seldom(vanishedVolumeFindings),
    seldom(lapsedBackupFindings),
  ],
  actingDuty(ports, signal) {
    new CopiesLoop(ports).start(signal);
    startMounters(ports, signal);
    startRemovals(ports, signal);
  },
  routes: ROUTES,
  clusterActions: {
    "survey-copies": surveyCopies,
    "copy-volume-lists":
      () =>
      (_tx, _now, { views }) => ({ answer: views.read(VOLUME_LISTS)?.copy() ?? {} }),
    "show-copy-deletion": showDeletion,
    "use-copies": useCopies,
    "discard-old-copies": discardOldCopies,
    "discard-copies": discardCopies,
    "remove-volume": removeVolume,
  },
};
