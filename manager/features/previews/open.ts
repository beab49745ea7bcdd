/** The leader's action before each deploy of a preview. It creates the preview, or renews it. */
import type { PreviewSettings } from "../../../shared/domain/objects.ts";
import type { OpenedPreview } from "../../../shared/features/previews/api.ts";
import { checkPreviewName, previewStackName } from "../../../shared/features/previews/names.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { boolean, conform, list, object, refuse, string } from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { newMeta } from "../../store/new-meta.ts";
import { isPreview, type PreviewStack, previewsIn, requireSettings } from "../../store/previews.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { newClaim } from "../../volumes/owner.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { uploadsOf } from "../access/images/stack-images.ts";
import { isStackInUse } from "../access/needs/names.ts";
import { knownVolumes } from "../access/needs/volumes.ts";
import { unfilledVolumes } from "../access/writes/preview-rules.ts";
import { checkStackName } from "../stacks/parse-deploy.ts";
import { storeVariables } from "../stacks/variables/record.ts";
import { reportMove } from "../volume-moves/report.ts";
import { ensureRestores, planVolumes } from "./data.ts";
import { reportPreview, reportSettings } from "./report.ts";
import { ownVariables, planVariables } from "./variables.ts";

const REQUEST = object({ Name: string, Empty: boolean, Overridden: list(string), Resets: boolean });

interface Opened {
  readonly stack: PreviewStack;
  readonly notes: readonly string[];
}

export const openPreview: AnsweringAction<OpenedPreview> = (document) => {
  const { Name = "", Empty = false, Overridden = [], Resets } = conform(document, REQUEST, "");
  checkPreviewName(Name, "Name");
  return (tx, now, context) => {
    const settings = requireSettings(tx, context.subject);
    const stored = storedPreview(tx, settings, Name);
    const lost = stored && Resets ? checkReset(tx, settings, stored, { Empty, Overridden }) : [];
    const variables = planVariables(tx, settings, Name, Overridden);
    if (variables.problem !== undefined) blocked(variables.problem);
    const { stack: found, notes } = stored
      ? reopened(tx, stored, Empty)
      : create(tx, settings, { name: Name, owner: context.newId(), isEmpty: Empty });
    const stack = { ...found, preview: { ...found.preview, expiresMs: now + settings.lifeMs } };
    tx.update("ownedStack", stack);
    if (variables.values !== undefined) storeVariables(tx, stack.id, { values: variables.values });
    inheritUploads(tx, stack, context.newId);
    const restores = ensureRestores(tx, stack, context);
    const view = VolumeView.of(tx);
    const answer = {
      ...reportPreview(tx, stack),
      IsCreated: stored === undefined,
      Settings: reportSettings(settings),
      Hosts: Object.fromEntries(variables.hosts),
      AcceptedHosts: variables.acceptedHosts,
      Restores: restores.map((move) => reportMove(view, move)),
      Notes: [...notes, ...lost],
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

/** Refuses what would refuse the preview's successor. Returns a note on what it loses beside its data. */
function checkReset(
  tx: ReadTx,
  settings: PreviewSettings,
  { id }: PreviewStack,
  { Empty, Overridden }: { Empty: boolean; Overridden: readonly string[] },
): readonly string[] {
  const ofVolumes = Empty ? undefined : planVolumes(tx, settings.id, id).problem;
  const problem = planVariables(tx, settings, "", Overridden).problem ?? ofVolumes;
  if (problem !== undefined) blocked(problem);
  const lost = ownVariables(tx, id).flatMap(({ name }) => (Overridden.includes(name) ? [] : name));
  return lost.length === 0 ? [] : [`The reset also removes ${id}'s own ${lost.join(", ")}`];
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
    blocked(`the preview ${id} is being removed. \`skep preview ls\` says what that waits for`);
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
    ({ preview }) => preview.parent === parent && preview.removedMs === undefined,
  );
  if (siblings.length >= max) {
    const raise = sh`skep preview enable ${parent} --max ${siblings.length + 1}`;
    const remedy = `Remove one that \`skep preview ls\` lists, or have an admin run: ${raise}`;
    blocked(`${parent} may have at most ${max} ${max === 1 ? "preview" : "previews"}. ${remedy}`);
  }
  const id = previewStackName(parent, name);
  const { volumes = [], notes = [], problem } = isEmpty ? {} : planVolumes(tx, parent, id);
  if (problem !== undefined) blocked(problem);
  const preview = { parent, name, expiresMs: 0, volumes };
  tx.create("ownedStack", { id, meta: newMeta(), owner, preview });
  for (const volume of volumes)
    tx.create("ownedVolume", { id: volume.name, meta: newMeta(), owner, ...newClaim() });
  return { stack: tx.get("ownedStack", id) as PreviewStack, notes };
}

/** The data stay. `--empty` only gives up the snapshots whose restores have failed. */
function reopened(tx: ReadTx, stack: PreviewStack, isEmpty: boolean): Opened {
  const failed = unfilledVolumes(tx, stack).filter(
    ({ name }) => !tx.by("volumeMove", "volume", name).some(isUnderWay),
  );
  const volumes = stack.preview.volumes.filter((one) => !(isEmpty && failed.includes(one)));
  return { stack: { ...stack, preview: { ...stack.preview, volumes } }, notes: [] };
}
