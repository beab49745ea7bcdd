/** `skep autoscale` shows and overrides the count of services with the label `skep.scale`. */

import type { Command } from "commander";
import type { ScaleReport } from "../../../shared/features/autoscale/scale-report.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { withAccept } from "../../api/guard-driver.ts";
import { type OutputOptions, type OutputRow, renderRows } from "../../base/output.ts";
import { parseCount } from "../../base/units.ts";
import { type CliContext, withOutput } from "../../context/context.ts";
import { fullServiceName } from "../../project/names/named-services.ts";
import { act, type WaitOptions, withWait } from "../../waiting/service-action.ts";

const COLUMNS = {
  Name: "NAME",
  Replicas: "REPLICAS",
  Range: "RANGE",
  State: "STATE",
  Load: "LOAD",
};

export function registerAutoscale(program: Command, context: CliContext): void {
  const group = program.command("autoscale").description("Manage services that follow their load");
  withOutput(group.command("ls").alias("list").description("List them, with their load")).action(
    async (options: OutputOptions) => {
      const reports = await context.api().call("/skep/v1/scale");
      const sorted = reports.toSorted((a, b) => compareNames(a.Name, b.Name));
      context.write(renderRows(sorted.map(scaleRow), COLUMNS, sorted, options));
    },
  );
  withAccept(withWait(group.command("pin")))
    .description("Set the count, whatever the load, until `unpin`")
    .argument("<service>")
    .argument("[replicas]", "The default is the present count")
    .action(async (name: string, replicas: string | undefined, options: WaitOptions) => {
      const body = replicas === undefined ? {} : { Replicas: parseCount(replicas, "replicas") };
      await act(context, await fullServiceName(context, name), "pin", options, body);
    });
  withAccept(withWait(group.command("unpin")))
    .description("Let the count follow the load again")
    .argument("<service...>")
    .action(async (names: string[], options: WaitOptions) => {
      for (const name of names)
        await act(context, await fullServiceName(context, name), "unpin", options);
    });
}

function scaleRow({
  ID,
  Name,
  Running,
  Replicas,
  Min,
  Max,
  State,
  Signals,
}: ScaleReport): OutputRow {
  const Load = Signals.map((signal) => `${signal.Name}: ${signal.Text}`).join("; ");
  return { ID, Name, Replicas: `${Running}/${Replicas}`, Range: `${Min}..${Max}`, State, Load };
}
