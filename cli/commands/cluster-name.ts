/** `skep cluster-name` shows or sets the name that the page and notifications show. */
import type { Command } from "commander";
import {
  clusterNameOf,
  isClusterName,
  NAME_LABEL,
  NAME_RULE,
} from "../../shared/domain/cluster-name.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { CLUSTER_NAME } from "../../shared/domain/swarm-spec.ts";
import type { CliContext } from "../context.ts";
import { usageError } from "../units.ts";

interface Swarm {
  readonly Version: { readonly Index: number };
  readonly Spec: SwarmSpec;
}

export function registerClusterName(program: Command, context: CliContext): void {
  program
    .command("cluster-name")
    .description("Show or set the name that the page, skep status and notifications show")
    .argument("[name]", "The new name; default removes it")
    .action(async (name: string | undefined) => {
      if (name !== undefined && !isClusterName(name)) throw usageError("name", name, NAME_RULE);
      const { Version, Spec } = await context.api().call<Swarm>("/swarm");
      if (name !== undefined) {
        const { [NAME_LABEL]: _old, ...others } = Spec.Labels ?? {};
        const Labels = name === CLUSTER_NAME ? others : { ...others, [NAME_LABEL]: name };
        const query = { version: Version.Index };
        await context
          .api()
          .call("/swarm/update", { method: "POST", query, body: { ...Spec, Labels } });
      }
      context.write(`${name ?? clusterNameOf(Spec)}\n`);
    });
}
