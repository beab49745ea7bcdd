/** The leader's action before each deploy of a preview. It creates the preview, renews it, or begins its reset. */

import type { PreviewSettings } from "../../../shared/domain/objects.ts";
import type { OpenedPreview } from "../../../shared/features/previews/api.ts";
import { checkPreviewName, previewStackName } from "../../../shared/features/previews/names.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { boolean, conform, list, object, refuse, string } from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { newMeta } from "../../store/new-meta.ts";
import {
  isConfined,
  isPreview,
  isStaying,
  type PreviewStack,
  previewsIn,
  requireSettings,
} from "../../store/previews.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { uploadsOf } from "../access/images/stack-images.ts";
import { isStackInUse } from "../access/needs/names.ts";
import { knownVolumes } from "../access/needs/volumes.ts";
import { unfilledVolumes } from "../access/writes/preview-rules.ts";
import { checkStackName } from "../stacks/parse-deploy.ts";
import { storeVariables } from "../stacks/variables/record.ts";
import { reportMove } from "../volume-moves/report.ts";
import {
  claimSnapshotVolumes,
  ensureRestores,
  planRestore,
  planVolumes,
  type VolumePlan,
} from "./data.ts";
import { markRemoved } from "./removal.ts";
import { removalWaitsFor, reportPreview, reportSettings } from "./report.ts";
import { planVariables } from "./variables.ts";
import { wayOutOf } from "./way-out.ts";

const REQUEST = object({
  Name: string,
  Empty: boolean,
  Overridden: list(string),
  Resets: boolean,
  ResetID: string,
});

interface Opened {
  readonly stack: PreviewStack;
  readonly notes: readonly string[];
}

export const openPreview: AnsweringAction<OpenedPreview> = (document) => {
  const {
    Name = "",
    Empty = false,
    Overridden = [],
    Resets,
    ResetID,
  } = conform(document, REQUEST, "");
  checkPreviewName(Name, "Name");
  return (tx, now, context) => {
    const settings = requireSettings(tx, context.subject);
    const stored = storedPreview(tx, settings, Name);
    if (ResetID !== undefined && ResetID !== stored?.owner)
      blocked(`the preview ${Name} of ${settings.id} was removed meanwhile`);
    const reset = stored && (Resets || ResetID) ? planReset(tx, stored, Empty) : undefined;
    const variables = planVariables(tx, settings, Name, Overridden);
    const wayOut = wayOutOf(tx, settings, stored?.preview);
    if (variables.problem !== undefined && !isConfined(wayOut)) blocked(variables.problem);
    const { stack: found, notes } = stored
      ? reopened(tx, stored, Empty && reset === undefined)
      : create(tx, settings, { name: Name, owner: context.newId(), isEmpty: Empty });
    const begun = ResetID === undefined ? undefined : reset;
    const { volumes } = begun ?? found.preview;
    const stack = {
      ...found,
      preview: { ...found.preview, ...wayOut, volumes, expiresMs: now + settings.lifeMs },
    };
    tx.update("ownedStack", stack);
    if (variables.values !== undefined) storeVariables(tx, stack.id, { values: variables.values });
    inheritUploads(tx, stack, context.newId);
    if (begun) markRemoved(tx, present(tx, stack.id), now, true);
    const restores = reset ? [] : ensureRestores(tx, stack, context);
    const view = VolumeView.of(tx);
    const answer = {
      ...reportPreview(tx, present(tx, stack.id)),
      IsCreated: stored === undefined,
      Settings: reportSettings(settings),
      Hosts: Object.fromEntries(variables.hosts),
      AcceptedHosts: variables.acceptedHosts,
      Restores: restores.map((move) => reportMove(view, move)),
      Notes: begun?.notes ?? notes,
    };
    return { answer };
  };
};

/** A name means the same image as in the parent, and a build uploads only the layers that differ. */
function inheritUploads(tx: WriteTx, { owner, preview }: PreviewStack, newId: () => string): void {
  const parent = tx.get("ownedStack", preview.parent);
  const names = new Set(uploadsOf(tx, owner).map(({ name }) => name));
  for (const image of parent ? uploadsOf(tx, parent.owner) : []) {
    if (!names.has(image.name))
      tx.create("uploadedImage", { ...image, id: newId(), meta: newMeta(), owner });
    names.add(image.name);
  }
}

/** Refuses what would keep a reset from ending, or the preview from getting new data. Returns its new volumes. */
function planReset(
  tx: ReadTx,
  stack: PreviewStack,
  isEmpty: boolean,
): Pick<VolumePlan, "volumes" | "notes"> {
  const { id, preview } = stack;
  const obstacles = removalWaitsFor(tx, stack);
  if (obstacles.length > 0)
    blocked(
      `a reset of ${id} would wait for ${obstacles.join(", and for ")}. Try again later, or use another name`,
    );
  const plan = planData(tx, preview.parent, id, isEmpty);
  for (const volume of plan.volumes) planRestore(tx, preview.parent, volume);
  return plan;
}

function planData(tx: ReadTx, parent: string, stack: string, isEmpty: boolean): VolumePlan {
  const plan = isEmpty ? { volumes: [], notes: [] } : planVolumes(tx, parent, stack);
  return plan.problem === undefined ? plan : blocked(plan.problem);
}

/** Reads a preview again that this transaction has written. */
function present(tx: ReadTx, id: string): PreviewStack {
  return tx.get("ownedStack", id) as PreviewStack;
}

function blocked(message: string): never {
  return refuse("", message, "FAILED_PRECONDITION");
}

/** Returns undefined if the name is free. Whatever has it is never adopted, since a removal deletes. */
function storedPreview(
  tx: ReadTx,
  { id: parent }: PreviewSettings,
  name: string,
): PreviewStack | undefined {
  const id = previewStackName(parent, name);
  checkStackName(id);
  const stored = tx.get("ownedStack", id);
  if (isPreview(stored) && stored.preview.parent === parent) {
    if (stored.preview.removedMs === undefined) return stored;
    const fate = stored.preview.isReset ? "reset" : "removed";
    blocked(`the preview ${id} is being ${fate}. \`skep preview ls\` says what that waits for`);
  }
  const hasVolume = [...knownVolumes(tx)].some((one) => nameKey(one).startsWith(nameKey(`${id}_`)));
  const hasRecord = (stored ?? tx.get("stackVariables", id)) !== undefined;
  if (!hasRecord && !hasVolume && !isStackInUse(tx, id)) return undefined;
  const taken = `${id} is the name of another stack, or of one that has left data`;
  return refuse("", `${taken}. Choose another name for the preview`, "ALREADY_EXISTS");
}

function create(
  tx: WriteTx,
  { id: parent, max }: PreviewSettings,
  { name, owner, isEmpty }: { name: string; owner: string; isEmpty: boolean },
): Opened {
  const siblings = previewsIn(tx).filter(
    ({ preview }) => preview.parent === parent && isStaying(preview),
  );
  if (siblings.length >= max) {
    const raise = sh`skep preview enable ${parent} --max ${siblings.length + 1}`;
    const remedy = `Remove one that \`skep preview ls\` lists, or have an admin run: ${raise}`;
    blocked(`${parent} may have at most ${max} ${max === 1 ? "preview" : "previews"}. ${remedy}`);
  }
  const id = previewStackName(parent, name);
  const { volumes, notes } = planData(tx, parent, id, isEmpty);
  const preview = { parent, name, expiresMs: 0, volumes };
  tx.create("ownedStack", { id, meta: newMeta(), owner, preview });
  const stack = present(tx, id);
  claimSnapshotVolumes(tx, stack);
  return { stack, notes };
}

/** The data stay. `--empty` only gives up the snapshots whose restores have failed. */
function reopened(tx: ReadTx, stack: PreviewStack, isEmpty: boolean): Opened {
  const failed = unfilledVolumes(tx, stack).filter(
    ({ name }) => !tx.by("volumeMove", "volume", name).some(isUnderWay),
  );
  const volumes = stack.preview.volumes.filter((one) => !(isEmpty && failed.includes(one)));
  return { stack: { ...stack, preview: { ...stack.preview, volumes } }, notes: [] };
}
