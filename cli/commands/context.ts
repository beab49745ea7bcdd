/** `skep context` shows and chooses the cluster that commands go to. */
import type { Command } from "commander";
import { factLines } from "../base/output.ts";
import { targetFrom } from "../connection/api-client.ts";
import { readContext } from "../connection/docker-context.ts";
import {
  atSkepd,
  choiceText,
  chooseEndpoint,
  type GlobalOptions,
  tlsFrom,
} from "../connection/endpoint.ts";
import { checkManager } from "../connection/failover-driver.ts";
import { readKnownClusters, updateKnownClusters } from "../connection/known-clusters.ts";
import { repoint } from "../connection/known-managers.ts";
import type { CliContext } from "../context/context.ts";
import { warnIfOverridden } from "../context/default-context.ts";

export function registerContext(program: Command, context: CliContext): void {
  const { env } = process;
  const show = (): void => {
    const choice = chooseEndpoint(program.opts<GlobalOptions>(), env);
    context.write(
      factLines(11, [
        ["Cluster", choiceText(choice)],
        ["Chosen by", choice.source],
        ["Default", readKnownClusters(env).default ?? "none"],
      ]),
    );
  };
  const command = program
    .command("context")
    .description("Show or choose the cluster that skep talks to; docker's own choice stays");
  command
    .command("show", { isDefault: true })
    .description("Show the cluster that skep talks to, and why")
    .action(show);
  command
    .command("use")
    .description("Make one of docker's contexts the default of skep")
    .argument("<name>")
    .action(async (name: string) => {
      readContext(name, env);
      await updateKnownClusters(env, (known) => ({ ...known, default: name }));
      context.write(`${name}\n`);
      warnIfOverridden(context, name);
    });
  command
    .command("update")
    .description("Point one of docker's contexts at another manager of its cluster")
    .argument("<name>")
    .argument("<address>", "ssh://[USER@]HOST, or tcp://HOST:PORT for a login")
    .action(async (name: string, address: string) => {
      const endpoint = atSkepd(readContext(name, env));
      const [before, { host }] = [{ name, host: endpoint.host }, atSkepd({ host: address })];
      await checkManager(targetFrom(host, tlsFrom(endpoint), "unattended"), before, context.signal);
      await repoint(before, host);
      context.write(`${name}\n`);
    });
  command
    .command("clear")
    .description("Forget skep's default, so that docker's current context applies again")
    .action(async () => {
      await updateKnownClusters(env, (known) => ({ ...known, default: undefined }));
      show();
    });
}
