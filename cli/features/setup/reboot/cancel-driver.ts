/** `skep node reboot --cancel` gives up an unfinished run. It needs no ssh to the machines. */
import { queuedRebootOf, withoutReboot } from "../../../../shared/domain/nodes/node-reboot.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { getNode, updateNode } from "../../../api/node-calls.ts";
import type { CliContext } from "../../../context/context.ts";
import { nameOf } from "../nodes.ts";

/** @param names empty for all nodes */
export async function cancelReboot(context: CliContext, names: readonly string[]): Promise<void> {
  const nodes =
    names.length === 0
      ? await context.api().call("/nodes")
      : await Promise.all(names.map((name) => getNode(context, name)));
  const taken = nodes.filter(({ Spec }) => queuedRebootOf(Spec) !== undefined);
  if (taken.length === 0) context.write("Nothing to change. No reboot is unfinished.\n");
  for (const node of taken) {
    await updateNode(context, node.ID, withoutReboot);
    const { Availability = "active" } = withoutReboot(node.Spec);
    const name = escapedLine(nameOf(node));
    context.write(`The reboot of ${name} is cancelled. Its availability is ${Availability}.\n`);
  }
}
