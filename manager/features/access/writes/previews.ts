/** Finds the preview that a request writes to. Whoever asks, such a request has only its rights. */
import { stackOrRunsStack } from "../../../../shared/domain/labels/run-label.ts";
import { conform, map, object, refuse, string } from "../../../../shared/util/document.ts";
import type { ClientWrite } from "../../../api/feature.ts";
import { lookUp } from "../../../api/lookup.ts";
import { isPreview, type PreviewStack, previewOfOwner } from "../../../store/previews.ts";
import type { IdOf, ReadTx } from "../../../store/types.ts";
import { MEMBER_KINDS } from "../../stacks/members.ts";
import { argumentsOf, isStackAction } from "./actions.ts";

const LABELLED = object({ Labels: map(string) });
const DEPLOY = object({ Preview: string });

/** They write Skep's own records, which are closed to a limited caller's other requests. */
export function isPreviewAction({ call, name }: ClientWrite): boolean {
  return call === "cluster-action" && (name === "open-preview" || name === "remove-preview");
}

/** A deploy that outlasts its preview must not create an ordinary stack of that name. */
export function refuseEndedPreview(tx: ReadTx, asked: ClientWrite): void {
  if (asked.name !== "deploy-stack") return;
  const { Preview: owner } = argumentsOf(asked, DEPLOY);
  if (owner !== undefined && previewOfOwner(tx, owner)?.id !== asked.subject)
    refuseRemoved(asked.subject);
}

/** Refuses a request that would add to a preview whose removal has begun. */
export function previewWrittenBy(tx: ReadTx, asked: ClientWrite): PreviewStack | undefined {
  const stack = previewOf(tx, asked);
  if (stack?.preview.removedMs !== undefined && asked.call !== "remove") refuseRemoved(stack.id);
  return stack;
}

function refuseRemoved(stack: string): never {
  const message = `the preview ${stack} was removed meanwhile`;
  return refuse("", message, "FAILED_PRECONDITION", { kind: "overtaken" });
}

function previewOf(tx: ReadTx, asked: ClientWrite): PreviewStack | undefined {
  const { call, name, subject, document } = asked;
  const named = (stack = ""): PreviewStack | undefined =>
    [tx.get("ownedStack", stack)].find(isPreview);
  if (call === "cluster-action") {
    if (name === "run-service") return previewOfOwner(tx, lookUp(tx, "service", subject).owner);
    return isStackAction(name) ? named(subject) : undefined;
  }
  const kind = call === "service-action" ? "service" : MEMBER_KINDS.find((one) => one === name);
  if (kind === undefined) return undefined;
  if (call !== "create")
    return previewOfOwner(tx, tx.get(kind, subject as IdOf<typeof kind>)?.owner);
  return named(stackOrRunsStack(conform(document ?? {}, LABELLED, "")));
}
