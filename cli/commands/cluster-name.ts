/** `skep cluster-name` shows or sets the name that the page and notifications show. */
import type { Command } from "commander";
import {
  clusterNameOf,
  isClusterName,
  NAME_LABEL,
  NAME_RULE,
} from "../../shared/domain/cluster-name.ts";
import { CLUSTER_NAME } from "../../shared/domain/swarm-spec.ts";
import { readSwarm, setClusterLabel } from "../api/cluster-label.ts";
import { usageError } from "../base/units.ts";
import type { CliContext } from "../context/context.ts";

export function registerClusterName(program: Command, context: CliContext): void {
  program
    .command("cluster-name")
    .description("Show or set the name that the page, skep status and notifications show")
    .argument("[name]", "The new name; default removes it")
    .action(async (name: string | undefined) => {
      if (name !== undefined && !isClusterName(name)) throw usageError("name", name, NAME_RULE);
      const value = name === CLUSTER_NAME ? undefined : name;
      if (name !== undefined) await setClusterLabel(context, NAME_LABEL, value);
      context.write(`${name ?? clusterNameOf((await readSwarm(context)).Spec)}\n`);
    });
}
