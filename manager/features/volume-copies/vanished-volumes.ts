/** Finds the volumes that were deleted while their services are stopped, or have no replicas. */

import type { VolumeHome } from "../../../shared/domain/objects.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../checks/finding.ts";
import { recoveryAdvice } from "../../volumes/advice.ts";
import { dataChoice } from "../../volumes/alternatives.ts";
import { clusterWaits, waitsForHome } from "../../volumes/policy.ts";
import { emptyStartOf } from "../../volumes/recovery.ts";
import { idleMountersOf } from "./vanished.ts";

export function vanishedVolumeFindings(scene: Scene): readonly Finding[] {
  const faulty = [...scene.tx.all("volumeHome")].filter(({ fault }) => fault !== undefined);
  return faulty.flatMap((home) => findingOf(scene, home) ?? []);
}

function findingOf({ tx, volumes }: Scene, home: VolumeHome): Finding | undefined {
  const { id, hostname, fault, nodeId, meta } = home;
  const services = idleMountersOf(tx, id)
    .filter(({ spec }) => waitsForHome(spec, clusterWaits(tx)))
    .map(serviceSubject);
  if (services.length === 0) return undefined;
  const node = tx.get("node", nodeId);
  const advice = recoveryAdvice(volumes, [home]);
  const choice = advice?.alternatives[0] && dataChoice(volumes, [home], advice);
  const afresh = emptyStartOf(volumes, [id]);
  const since = fault === "replaced" ? ", and another one has its name now" : "";
  return newFinding({
    key: `vanished-volume ${id}`,
    kind: "waiting-volume",
    severity: "critical",
    title: `The volume ${id} is gone from ${hostname}`,
    cause: `It was deleted outside Skep, as by a prune at the engine's own socket${since}.`,
    startedMs: meta.updatedMs,
    needsAction: true,
    consequences: services.map(({ id: service, name }) => ({
      text: `${name} can't start with its data`,
      service,
    })),
    next: {
      text: choice
        ? advice.text
        : `Skep can offer no copy or backup of it now. To start again without its data: \`${afresh}\`.`,
      command: sh`skep volume ls`,
      ...choice,
    },
    services,
    nodes: node === undefined ? [] : [nodeSubject(node)],
  });
}
