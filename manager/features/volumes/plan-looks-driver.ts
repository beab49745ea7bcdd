/** Lets a plan ask the real nodes whether a storage holds data, so that it guards as a deploy does. */

import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { type Content, UNKNOWN } from "../../../shared/domain/volumes/looks-topic.ts";
import { parseJson } from "../../../shared/util/document.ts";
import type { ClusterAction } from "../../api/action.ts";
import type { LeaderRequests } from "../../api/requests.ts";
import { type Look, lookInto, type StorageLooks } from "../../volumes/mounts/looks.ts";

export type AskNode = StorageLooks["ask"];

/** Only managers ask for this action. No route calls it. */
export const lookAtStorage: ClusterAction =
  (document) =>
  (_tx, _now, { views }) => ({ answer: lookInto(views, document as Look) });

/** If the leader is away or lacks the action, the storage is in doubt, as with a silent node. */
export function throughLeader(control: Pick<LeaderRequests, "actOnCluster"> | undefined): AskNode {
  return async (look) => {
    if (control === undefined) return UNKNOWN;
    const request = { action: "look-at-storage", argumentsJson: jsonBytes(look) };
    return control.actOnCluster(request, new AbortController().signal).then(
      ({ answerJson }) => parseJson(answerJson) as Content,
      () => UNKNOWN,
    );
  };
}
