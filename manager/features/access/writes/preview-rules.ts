/** What a preview's service must meet beyond the rules for teams. */

import { isHostImage } from "../../../../shared/domain/images/host-image.ts";
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import type { PreviewVolume } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { whyBarred } from "../../../../shared/features/previews/labels.ts";
import { hostSuffix, isHostOfPreview } from "../../../../shared/features/previews/names.ts";
import { HTTP_LABEL, hostsOf, TLS_LABEL } from "../../../../shared/features/sites/labels.ts";
import { AUTH_LABEL } from "../../../../shared/features/sites/rule-labels.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse, show } from "../../../../shared/util/document.ts";
import { joinsIngress, networksOf, overlaysOf } from "../../../allocator/needs.ts";
import { isConfined, type PreviewStack, requireSettings } from "../../../store/previews.ts";
import type { ReadTx } from "../../../store/types.ts";
import { mayBeSame } from "../../../store/volume-patterns.ts";
import { binds } from "../../../volumes/home.ts";
import { labelField } from "../needs/labels.ts";
import { deny } from "../needs/lacking.ts";
import { secretOfLabel } from "../needs/names.ts";
import { volumesOf } from "../needs/volumes.ts";

/** @param isCheck a deploy's check comes before the end of the restores */
export function checkPreviewService(
  tx: ReadTx,
  stack: PreviewStack,
  spec: ServiceSpec,
  isCheck: boolean,
): void {
  for (const [label, value] of Object.entries(spec.Labels ?? {})) {
    const why = whyBarred(label, value);
    if (why !== undefined) deny(`${labelField(label)}: ${why}`);
  }
  if (hostsOf(spec).length > 0) checkSite(tx, stack, spec);
  if (isConfined(stack.preview)) checkNetworks(stack, spec);
  const unfilled = (isCheck ? [] : unfilledVolumes(tx, stack)).find(({ name }) =>
    volumesOf(spec).some((one) => mayBeSame(one.name, name)),
  );
  if (unfilled === undefined) return;
  const problem = `the volume ${unfilled.name} does not have the data of ${unfilled.source} yet`;
  refuse("", `${problem}. Deploy the preview again, which restores them`, "FAILED_PRECONDITION");
}

/** A restore gives a volume its home only when all of its data are there. */
export function unfilledVolumes(tx: ReadTx, { preview }: PreviewStack): readonly PreviewVolume[] {
  return preview.volumes.filter(({ name }) => !binds(tx.get("volumeHome", name)));
}

/** The nodes confine a task by its addresses on the cluster's networks, so it must have no others. */
function checkNetworks({ preview }: PreviewStack, spec: ServiceSpec): void {
  const all = networksOf(spec).filter(({ Target }) => Target !== "none");
  const isOnOverlays = all.every((one) => overlaysOf([one]).length > 0);
  const hasNetwork = networksOf(spec).length > 0 || joinsIngress(spec);
  if (isOnOverlays && hasNetwork && !isHostImage(imageOf(spec))) return;
  const open = sh`skep preview enable ${preview.parent} --open all`;
  const problem = `${spec.Name} would use a node's own network, through which the preview could reach any host`;
  deny(`${problem}. Put its container on overlay networks alone, or have an admin run: ${open}`);
}

function checkSite(tx: ReadTx, { preview }: PreviewStack, spec: ServiceSpec): void {
  const { domain, authSecret, tlsSecret } = requireSettings(tx, preview.parent);
  const place = { name: preview.name, domain };
  const host = hostsOf(spec).find((one) => !isHostOfPreview(place, one));
  if (host !== undefined) {
    const expected = `expected a host of this preview, like web${hostSuffix(place)}`;
    deny(`${labelField(HTTP_LABEL.name)}: ${show(host)}: ${expected}`);
  }
  for (const [label, secret] of [
    [AUTH_LABEL, authSecret],
    [TLS_LABEL, tlsSecret],
  ] as const) {
    if (secret === undefined) continue;
    // The label would mean the stack's own secret of that name first.
    const meant = secretOfLabel({ tx, spec }, labelOf(spec, label) ?? "")?.spec.Name;
    if (meant === secret) continue;
    const expected = `expected secret:${secret}, and no secret of that name in the preview itself`;
    deny(`${labelField(label.name)}: ${expected}`);
  }
}
