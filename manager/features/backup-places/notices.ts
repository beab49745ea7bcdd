/**
 * Words the notice about data without a backup off their machine. A problem would hold up upgrades,
 * reboots and scripts, so this is a notice that the headline shows.
 */

import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import { meansFolder, shownName } from "../../../shared/domain/volumes/folders.ts";
import { backupCommand } from "../../../shared/features/volume-backups/backup-words.ts";
import { namesOf } from "../../checks/wording.ts";
import type { ReadTx } from "../../store/types.ts";
import { secretsOfService } from "../../volumes/repository-access.ts";
import { openPlaceCommand, whyNoPlace } from "../volume-backups/place.ts";
import type { ExposedVolume } from "./exposed.ts";

type Some = readonly ExposedVolume[];

/**
 * A team sees only its own notice, so each owner has one.
 * @notice no-backup A volume has no backup off its machine.
 */
export function noBackupNotices(tx: ReadTx, exposed: Some): readonly Notice[] {
  const byOwner = [...Map.groupBy(exposed, ({ service }) => service.owner ?? "")];
  return byOwner
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([owner, volumes]): Notice => {
      const title = titleOf(volumes);
      const steps = [...Map.groupBy(volumes, ({ lacks }) => lacks)].map(([lacks, some]) =>
        STEPS[lacks](some, tx),
      );
      const text = [`${title}.`, ...steps].join(" ");
      return {
        kind: "no-backup",
        title,
        text,
        services: [],
        nodes: [],
        ...(owner && { owner }),
      };
    });
}

function titleOf(volumes: Some): string {
  const noun = volumes.every(({ name }) => meansFolder(name)) ? "folder" : "volume";
  return shownNames(volumes).length === 1
    ? `The ${noun} ${volumeNames(volumes)} has no backup off its machine`
    : `The ${noun}s ${volumeNames(volumes)} have no backup off their machines`;
}

/** Each service that writes a folder has its own name for it. */
function shownNames(volumes: Some): readonly string[] {
  return [...new Set(volumes.map(({ name }) => shownName(name)))];
}

function volumeNames(volumes: Some): string {
  return namesOf(shownNames(volumes));
}

function serviceNames(volumes: Some): string {
  return namesOf([...new Set(volumes.map(({ service }) => service.spec.Name ?? ""))]);
}

function placeStep(volumes: Some, tx: ReadTx): string {
  return `An admin sets where backups are stored with \`${openPlaceCommand(tx, volumes[0]?.service.owner)}\`.`;
}

const STEPS: Readonly<Record<ExposedVolume["lacks"], (volumes: Some, tx: ReadTx) => string>> = {
  label(volumes, tx) {
    const step = `Give ${serviceNames(volumes)} the label skep.backup=@daily, or skep.backup=none if the data need no backup.`;
    const lacksPlace = ({ service }: ExposedVolume): boolean =>
      whyNoPlace(tx, secretsOfService(tx, service), service.owner) !== undefined;
    return volumes.some(lacksPlace) ? `${step} ${placeStep(volumes, tx)}` : step;
  },
  mount: (volumes) =>
    `This kind of bind mount gets no backup. Deploy ${serviceNames(volumes)} with \`skep up\`, where a mount with type: bind needs ` +
    "bind.create_host_path: true. Or add the mount again with " +
    "`skep service update --mount-add` and the option bind-create-src. If the data need no backup, set the label skep.backup=none.",
  home: (volumes) =>
    `Skep can't back up ${volumeNames(volumes)}: a backup needs a local volume with a home, such as a single replica's, or one with {{.Task.Slot}} in its name. ` +
    `If you back the data up yourself, or they need no backup, give ${serviceNames(volumes)} the label skep.backup=none.`,
  place: placeStep,
  run(volumes) {
    const commands = volumes.slice(0, 1).map(({ name }) => backupCommand(name));
    const others = volumes.length > 1 ? `, and the same for each of ${volumeNames(volumes)}` : "";
    return `To make the first backup now, run \`${commands.join()}\`${others}.`;
  },
  distance: (volumes) =>
    `The backups of ${volumeNames(volumes)} go to the machine that has the data, and would be lost with it. ` +
    "Send them to another server, or to a mounted share. A share that is mounted later must get the folder's files.",
};
