/** Finds volumes of which a node has newer data than the restored managers knew. */

import { sh } from "../../../shared/util/command-line.ts";
import { paragraphOf } from "../../../shared/util/plain-text.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";
import { disputeAdvice, whoHas } from "../../volumes/advice.ts";
import { VolumeView } from "../../volumes/volume-view.ts";

/** Most disputes end when the node has measured the copy. */
const MEASURING_MS = 10_000;

export function disputeFindings(scene: Scene): readonly Finding[] {
  const { tx } = scene;
  const disputed = [...tx.all("volumeCopy")].filter(
    ({ id, isDisputed, isInUse, size }) =>
      isDisputed &&
      (isInUse || size !== undefined || scene.hasLasted("waiting-volume", id, MEASURING_MS)),
  );
  if (disputed.length === 0) return [];
  const view = VolumeView.of(tx);
  const servicesOf = (volume: string) => view.mountersOf(volume).map(({ service }) => service);
  const groups = Map.groupBy(disputed, ({ volume }) => servicesOf(volume)[0]?.id ?? volume);
  return [...groups.values()].flatMap((copies): Finding | never[] => {
    const volumes = [...new Set(copies.map(({ volume }) => volume))].sort();
    const advice = disputeAdvice(view, view.namesBeside(volumes));
    if (advice === undefined) return [];
    const services = [...new Set(volumes.flatMap(servicesOf))].map(serviceSubject);
    const nodes = [...new Set(copies.map(({ nodeId }) => nodeId))].flatMap(
      (id) => tx.get("node", id) ?? [],
    );
    const hint = services.length === 0 ? " Deploy its service again first." : "";
    const text = `Choose the copy that the tasks should use. Skep keeps the other one.${hint}`;
    const { intro, alternatives } = advice;
    return newFinding({
      key: `disputed-volume ${volumes[0]}`,
      aliases: volumes.map((volume) => `copies ${volume}`),
      kind: "waiting-volume",
      severity: services.length > 0 ? "critical" : "warning",
      title: `A node has newer data of ${namesOf(volumes)} than the managers know`,
      cause: advice.isPending ? advice.text : `${whoHas(copies)}.`,
      startedMs: Math.min(...copies.map(({ meta }) => meta.updatedMs)),
      ...(!advice.isPending && { needsAction: true }),
      consequences: services.map(({ id, name }) => ({
        text: `${name} starts no task until you decide`,
        service: id,
      })),
      next: {
        text,
        command: advice.safeCommand ?? sh`skep volume ls`,
        ...(alternatives.length > 0 && { intro: paragraphOf([intro, text]), alternatives }),
      },
      services,
      nodes: nodes.map(nodeSubject),
    });
  });
}
