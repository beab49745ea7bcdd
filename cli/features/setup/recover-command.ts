/** `skep recover` with machines: the course of `skep setup`, with a recovery in place of a new cluster. */
import type { Command } from "commander";
import { exposedAmong } from "../../../shared/domain/network/public-links.ts";
import { CliError, EXIT, UnreachableError } from "../../base/exit.ts";
import { whyAbsent } from "../../base/system-errors.ts";
import type { ApiClient } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";
import {
  declareRecover,
  type RecoverOptions,
  readRequest,
  recover,
} from "../cluster-backups/recover/command.ts";
import { callRecovery } from "../cluster-backups/recover/volumes-driver.ts";
import { type Options, parseAddresses, withClusterOptions, withMachineFlags } from "./command.ts";
import { localContextOf } from "./context-driver.ts";
import { addressesOf } from "./join-driver.ts";
import { withMachines } from "./machines/login-driver.ts";
import { setUp } from "./setup-driver.ts";
import { readCluster } from "./survey/facts-driver.ts";
import { surveyMachines } from "./survey/survey-driver.ts";

const FOR_MACHINES = ["name", "managers", "network", "package", "sudoPasswordFile"];
const FOR_ONE_SKEPD = ["advertiseAddr", "listenAddr"];

export function registerRecover(program: Command, context: CliContext): void {
  const command = withMachineFlags(withClusterOptions(declareRecover(program)))
    .argument("[machine...]", "[USER@]HOST[:PORT] of new machines; the first gets the data")
    .action((names: readonly string[], options: Options & RecoverOptions) => {
      const unfit = names.length === 0 ? FOR_MACHINES : FOR_ONE_SKEPD;
      const given = command.options.find((one) => {
        const name = one.attributeName();
        return unfit.includes(name) && command.getOptionValueSource(name) === "cli";
      });
      if (given === undefined) {
        return names.length === 0
          ? recoverHere(context, options)
          : recoverOnto(context, names, options);
      }
      const why =
        names.length === 0
          ? "needs machines, like `skep recover root@203.0.113.1`"
          : "is not for machines that you name. Choose their addresses with --network";
      throw new CliError(EXIT.usage, `${given.long} ${why}`);
    });
}

async function recoverHere(context: CliContext, options: RecoverOptions): Promise<void> {
  const request = await readRequest(options);
  const conclude = await recover(context, request, options).catch((error: unknown) => {
    const why = error instanceof UnreachableError && request.Sheet && whyAbsent(error.cause);
    if (!why) throw error;
    const next = "To recover onto new machines, add their logins, like root@203.0.113.1";
    const problem = `cannot reach skepd at ${context.api().target.name}: ${why}`;
    throw new CliError(EXIT.unavailable, `${problem}. ${next}`);
  });
  conclude?.();
}

async function recoverOnto(
  context: CliContext,
  names: readonly string[],
  options: Options & RecoverOptions,
): Promise<void> {
  const addresses = parseAddresses(names, options);
  if (Object.values(options).includes("-") && !options.yes && !options.dryRun) {
    throw new CliError(EXIT.usage, "a file named - uses up standard input. Add --yes");
  }
  const request = await readRequest(options);
  // Only the backups tell whether the machines' cluster is the recovered one.
  if (request.Sheet?.password === undefined) {
    throw new CliError(EXIT.usage, "name the backups with --repository and --password-file");
  }
  const at = (api: ApiClient): CliContext => ({ ...context, api: () => api });
  await withMachines(context, addresses, options, async (machines) => {
    const sinceMs = context.now();
    const survey = await surveyMachines(context, machines, undefined, () => true);
    // Only an earlier run may have made the machines' cluster. skepd refuses any other.
    if (survey.cluster !== undefined) await callRecovery(at(survey.cluster.api), "survey", request);
    let conclude: (() => void) | undefined;
    await setUp(context, {
      survey,
      options,
      sinceMs,
      // A later `skep recover` must reach the machine that has the data.
      localContextOf: (plan) => {
        const first = plan.machines.filter(({ entry }) => entry !== "join");
        return localContextOf(context, { ...plan, machines: first }, options.name);
      },
      recover: async ({ own, machine }, { machines: planned }) => {
        context.write(`\nThe recovery runs on ${own.login}, which it calls "this machine".\n`);
        context.adviseFor?.({ host: `ssh://${own.login}` });
        const { AdvertiseAddr: advertiseAddr, ListenAddr: listenAddr } = addressesOf(own);
        const placed = { ...options, advertiseAddr, listenAddr };
        conclude = await recover(at(machine.api), request, placed);
        await encryptIfPublic(
          at(machine.api),
          planned.map(({ ip }) => ip),
        );
      },
    });
    conclude?.();
  });
}

/** The backup may be of a plain cluster, which would refuse the other machines. */
async function encryptIfPublic(context: CliContext, addresses: readonly string[]): Promise<void> {
  const { encryptsByDefault, links } = await readCluster(context.api(), context.signal);
  const isEncrypted = encryptsByDefault && links.plainNetworks.length === 0;
  if (isEncrypted || exposedAmong(addresses, links.spec).length === 0) return;
  context.write("The machines use public addresses, so the networks are encrypted now.\n");
  await context.api().call("/skep/v1/network/encrypt", { method: "POST", signal: context.signal });
}
