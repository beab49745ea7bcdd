/** Lets a plan ask the real nodes whether a storage holds data, so that it guards as a deploy does. */

import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { type Content, UNKNOWN } from "../../../shared/domain/volumes/looks-topic.ts";
import { parseJson } from "../../../shared/util/document.ts";
import { AskFirst, type ClusterAction } from "../../api/action.ts";
import type { LeaderRequests } from "../../api/requests.ts";
import { type Look, STORAGE_LOOKS, type StorageLooks } from "../../volumes/mounts/looks.ts";

export type AskNode = StorageLooks["ask"];

/** Only managers ask for this action. No route calls it. */
export const lookAtStorage: ClusterAction = (document) => {
  let answer: Content | undefined;
  return (_tx, _now, { views }) => {
    if (answer !== undefined) return { answer };
    throw new AskFirst(async () => {
      answer = (await views.read(STORAGE_LOOKS)?.ask(document as Look)) ?? UNKNOWN;
    });
  };
};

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
