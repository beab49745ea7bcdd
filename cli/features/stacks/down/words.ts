/** What `skep down` asks, and what it says of the volumes that stay. */
import type { StackVolume } from "../../../../shared/domain/api/stack-volumes.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";

export function volumeText({ Name, Node }: StackVolume): string {
  return escapedLine(Node === "" ? Name : `${Name} on ${Node}`);
}

/** @param services undefined if only volumes are left of the stack */
export function questionText(
  stack: string,
  services: readonly string[] | undefined,
  doomed: readonly StackVolume[],
  losesAnonymous: boolean,
): string {
  const members = [...(services ?? [])].sort().join(", ") || "no services";
  const lines = [
    services &&
      `This removes the stack ${stack} (${members}), with its networks, secrets, configs and history.`,
    doomed.length > 0 ? "It deletes these volumes and their data:" : "It deletes no named volume.",
    ...doomed.map((volume) => `  ${volumeText(volume)}`),
    losesAnonymous && "The data in anonymous volumes are deleted with their containers.",
  ];
  return `${lines.filter(Boolean).join("\n")}\n`;
}

/** @param hasDeleted the command has had `--volumes` */
export function keptText(kept: readonly StackVolume[], hasDeleted: boolean): string {
  const lines = kept.map((volume) => {
    const why = volume.Kept === undefined ? "" : `: ${escapedLine(volume.Kept)}`;
    return `Kept volume ${volumeText(volume)}${why}\n`;
  });
  const mayDelete = !hasDeleted && kept.some(({ Kept }) => Kept === undefined);
  const hint =
    "With the project's file, `skep down --volumes` deletes those that the stack created.\n";
  return [...lines, mayDelete ? hint : ""].join("");
}
