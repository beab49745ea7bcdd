/**
 * Turns the manager's refusal of a label that stands for a field into the loss of that field. So
 * `skep stack deploy` still deploys a file whose fixed address, say, another task has.
 */

import type { StackRemark, StackSpec } from "../../../../shared/domain/api/stack.ts";
import { LABELS } from "../../../../shared/domain/gen/labels.ts";
import { afterField, labelIn } from "../../../../shared/util/error-reason.ts";
import type { Project } from "../../../project/read/model.ts";
import type { Remark } from "../../../project/remark.ts";

/** The label that binds ports is not listed: without it, they would open to everyone. */
const FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  [LABELS.address.name, ["networks"]],
  [LABELS.device.name, ["devices"]],
  [LABELS.gpus.name, ["gpus"]],
  [LABELS.shmSize.name, ["shm_size"]],
  [LABELS.postStart.name, ["post_start"]],
  [LABELS.preStop.name, ["pre_stop"]],
  [LABELS.engineOptions.name, []],
]);

export function withoutRefusedLabels(
  project: Project,
  spec: StackSpec,
  refusals: readonly StackRemark[],
): { readonly spec: StackSpec; readonly remarks: readonly Remark[] } {
  const remarks: Remark[] = [];
  const Services = spec.Services.map((service) => {
    const refusal = refusals.find(({ Kind, Name }) => Kind === "service" && Name === service.Name);
    const label = labelIn(refusal?.Reason);
    const name = (service.Name ?? "").slice(project.name.length + 1);
    const { labels, deploy } = project.services?.[name] ?? {};
    const field = FIELDS.get(label);
    const { [label]: value, ...others } = service.Labels ?? {};
    const isTheFiles = (labels?.[label] ?? deploy?.labels?.[label]) !== undefined;
    if (field === undefined || value === undefined || isTheFiles) return service;
    const message = afterField(refusal?.Message ?? "", refusal?.Reason);
    const denied = refusal?.IsDenied && { isDenied: true };
    remarks.push({ verdict: "lost", path: ["services", name, ...field], message, ...denied });
    return { ...service, Labels: others };
  });
  return { spec: { ...spec, Services }, remarks };
}
