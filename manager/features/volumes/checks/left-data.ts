/** Finds the services that run on new data, while their earlier data are elsewhere. */

import type { MountRecord, Service } from "../../../../shared/domain/objects.ts";
import { slotName } from "../../../../shared/domain/tasks/task-name.ts";
import {
  type Finding,
  newFinding,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { namesOf, sentence } from "../../../checks/wording.ts";
import { STORAGE_LOOKS } from "../../../volumes/mounts/looks.ts";
import { leftDataOf, type Split, splitsOf } from "../../../volumes/mounts/separated.ts";
import {
  acceptCommand,
  contentText,
  splitCause,
  splitRemedy,
  useCommand,
  wayBack,
  whereText,
} from "../../../volumes/mounts/words.ts";

const MAX_CAUSES = 3;

export function leftDataFindings(scene: Scene): readonly Finding[] {
  const findings: Finding[] = [];
  scene.tx.each("service", (service) => {
    const finding = findingOf(scene, service);
    if (finding !== undefined) findings.push(finding);
  });
  return findings;
}

function splitsData(scene: Scene, service: Service, { record, tasks }: Split): boolean {
  if (tasks.length === 0) return false;
  const content = scene.views.read(STORAGE_LOOKS)?.lastContentOf(record);
  // Until the node has answered, a new leader keeps the last one's verdict.
  return content ? content.kind !== "none" : scene.hasLasted("left-data", service.id, Infinity);
}

function findingOf(scene: Scene, service: Service): Finding | undefined {
  const { tx, now, views } = scene;
  const left = leftDataOf(tx, service);
  const splits = splitsOf(tx, service).filter((one) => splitsData(scene, service, one));
  const [[record], [split]] = [left, splits];
  if (record === undefined && split === undefined) return undefined;
  const subject = serviceSubject(service);
  const held = (one: MountRecord): string =>
    contentText(views.read(STORAGE_LOOKS)?.lastContentOf(one));
  const causes = [
    ...left.map(
      (one) => `the earlier data of ${one.target} are in ${whereText(tx, one)}${held(one)}`,
    ),
    ...splits.map((one) => splitCause(one.record, one.home, held(one.record))),
  ];
  const accept = acceptCommand(subject.name);
  const acceptance = {
    command: accept,
    text: "If the new data are right, accept them. The earlier data stay on their disk.",
  };
  const use = record && useCommand(tx, record);
  const back = record ? wayBack(tx, record) : split ? splitRemedy(split.record, split.home) : "";
  const who = record ? [subject.name] : [...new Set(split?.tasks.map(slotName))];
  const [runs, its] = who.length > 1 ? ["run", "their"] : ["runs", "its"];
  const key = `left-data ${subject.name}`;
  return newFinding({
    key,
    aliases: [key],
    kind: "left-data",
    severity: record ? "critical" : "warning",
    title: `${namesOf(who)} ${runs} on new data while ${its} earlier data are elsewhere`,
    cause: causes.slice(0, MAX_CAUSES).map(sentence).join(" "),
    startedMs: record?.meta.createdMs ?? now,
    next: use
      ? {
          text: `Switch it back to the earlier data, or accept the new data with \`${accept}\`.`,
          command: use,
          alternatives: [
            {
              command: use,
              text: "Switch it back to the earlier data.",
              loses: "what it has written since it left the earlier data",
            },
            acceptance,
          ],
        }
      : {
          text: `${back}. Or accept the new data.`,
          command: accept,
          intro: `${back}.`,
          alternatives: [acceptance],
        },
    services: [subject],
    ...ownedBy([service.owner]),
  });
}
