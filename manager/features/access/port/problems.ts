/** Finds the managers that can't open the port for logins. */

import { sh } from "../../../../shared/util/command-line.ts";
import { ACCESS_PORTS } from "../../../api/access-ports.ts";
import { type Finding, newFinding, nodeSubject, type Scene } from "../../../checks/finding.ts";
import { sentence } from "../../../checks/wording.ts";

export function accessPortFindings(scene: Scene): readonly Finding[] {
  const reportOf = scene.views.read(ACCESS_PORTS);
  return scene.tx.by("node", "role", "manager").flatMap((node): readonly Finding[] => {
    const [key, error] = [`access-port ${node.id}`, reportOf?.(node.id)?.error];
    if (error === undefined) return [];
    const subject = nodeSubject(node);
    const finding = newFinding({
      key,
      kind: "access-port",
      severity: "warning",
      title: `The port for logins is closed on ${subject.name}`,
      cause: sentence(error),
      startedMs: scene.now,
      consequences: [{ text: "Logins and CI jobs can't use this manager" }],
      next: {
        text: `Free the port on ${subject.name}, or choose another one with --port.`,
        command: sh`skep access listen`,
      },
      nodes: [subject],
    });
    return [finding];
  });
}
