/** The rules about a service's data. One check of mounts (check.ts) has the facts for all of them. */

import type { ChangeRule, Fact } from "../../judge/change.ts";
import type { MountRule, MountVerdict } from "./scene.ts";

export const MOUNT_VERDICTS: Fact<readonly MountVerdict[]> = { name: "verdicts on mounts" };

function row(rule: Omit<ChangeRule, "check"> & { readonly id: MountRule }): ChangeRule {
  return {
    ...rule,
    check: ({ facts }) =>
      facts(MOUNT_VERDICTS)
        .flat()
        .flatMap(({ service: name, remark }) =>
          remark?.rule === rule.id ? { ...remark, name } : [],
        ),
  };
}

export const MOUNT_RULES: readonly ChangeRule[] = [
  row({
    id: "renamed-writer",
    verdict: "refuses",
    protects: "data with one writer",
    finds: "start a renamed service beside the old one, on the same data",
    instead: "`--prune`, or the label `skep.volume=shared`",
  }),
  row({
    id: "second-writer",
    verdict: "asks",
    protects: "data with one writer",
    finds:
      "add a second writer that runs the same well-known database, differs only by its name, or may be the first one's successor",
    instead: "`--prune`, remove the first one, or add the label `skep.volume=shared`",
  }),
  row({
    id: "replica-writers",
    verdict: "refuses",
    protects: "data with one writer",
    finds: "let several replicas write those data",
    instead: "the label `skep.volume=shared`",
  }),
  row({
    id: "left-data",
    verdict: "asks",
    protects: "a service's data",
    finds: "start the service without the data that it has written, as after renaming a volume",
    instead: "mount them again, or first run `skep volume leave NAME`",
  }),
  row({
    id: "split-data",
    verdict: "asks",
    protects: "a service's data",
    finds: "let some of the service's tasks run without its data",
    instead: "one replica, a constraint, or the label `skep.volume=anywhere`",
  }),
  row({
    id: "replicas-apart",
    verdict: "refuses",
    protects: "a service's data",
    finds: "put tasks on several nodes although they all need one node's volume",
    instead: "change the placement or the port, as the refusal says",
  }),
];
