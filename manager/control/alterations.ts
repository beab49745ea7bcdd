/** Finds what Skep does differently than a spec reads. `skep diff` lists it. */

import { API_LABEL } from "../../shared/domain/labels/api-access.ts";
import { isSocketLimited } from "../../shared/domain/labels/read-only-socket.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { hasOneTask } from "../../shared/domain/specs/replica-range.ts";
import { orderOf } from "../../shared/domain/specs/update-order.ts";
import { IMAGE_VOLUMES_LABEL, isLasting } from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { sharesHome } from "../../shared/domain/volumes/shared-home.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { ALL_SPECS, type ClientChange, eachService, type ServiceChange } from "../judge/change.ts";
import { updateRulesOf } from "../orchestrator/policy.ts";
import type { ReadTx } from "../store/types.ts";
import { VOLUME_LABEL } from "../volumes/labels.ts";
import { tieFactsOf } from "../volumes/ties.ts";

type Alteration = Omit<Harm, "name">;

export const alterationsIn: (change: ClientChange) => readonly Harm[] = eachService(
  ALL_SPECS,
  (one, { after }) =>
    one.service === undefined || one.service.specVersion === one.stored?.specVersion
      ? []
      : [...ofSpec(one, one.service), ...ofOrder(after, one.service)],
);

function ofSpec({ name, asked, stored }: ServiceChange, { spec }: Service): readonly Alteration[] {
  const before = stored?.spec ?? {};
  const known = mountsOf(before).filter(isLasting).map(targetOf);
  const kept = mountsOf(spec)
    .filter((mount) => isLasting(mount) && !known.includes(targetOf(mount)))
    .map((mount) => ({
      text: `${name} keeps the files at ${targetOf(mount)} in a volume that survives its container`,
      ahead: `To start each task without them, add the label ${IMAGE_VOLUMES_LABEL.name}=discard`,
    }));
  const socket = {
    text: `${name} gets a Docker socket that only reads`,
    ahead: `For the whole API, set ${API_LABEL.name}=full`,
  };
  const together = {
    text: `the replicas of ${name} share their volumes, so they run on one node`,
    ahead: `For a volume on each node, add the label ${VOLUME_LABEL.name}=anywhere`,
  };
  return [
    ...kept,
    ...(isSocketLimited(spec) && !isSocketLimited(asked) && !isSocketLimited(before)
      ? [socket]
      : []),
    ...(sharesHome(spec) && !sharesHome(before) && !hasOneTask(spec) ? [together] : []),
  ];
}

function ofOrder(tx: ReadTx, { updateStatus: _, ...service }: Service): readonly Alteration[] {
  const { spec } = service;
  if (orderOf(spec, "UpdateConfig") !== "start-first") return [];
  if (updateRulesOf(service, tieFactsOf(tx)).startFirst) return [];
  const text = `${spec.Name} is updated stop-first, because two of its tasks would have the same data or address`;
  return [{ text, ahead: `If both may write, add the label ${VOLUME_LABEL.name}=shared` }];
}
