/** `skep setup` makes a cluster of machines that ssh reaches, and `skep node add` extends it. */
import { type Command, Option } from "commander";
import { sh } from "../../../shared/util/command-line.ts";
import { type IpNetwork, parseCidr } from "../../../shared/util/ip.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { usageError } from "../../base/units.ts";
import { readKnownClusters } from "../../connection/known-clusters.ts";
import { type CliContext, parsed, warn } from "../../context/context.ts";
import { localContextOf } from "./context-driver.ts";
import { type MachineAddress, parseMachineAddress } from "./machines/address.ts";
import { type LoginOptions, withLoginOptions, withMachines } from "./machines/login-driver.ts";
import { MachineError } from "./machines/machine.ts";
import { packageOption } from "./packages/server-packages-driver.ts";
import { isContextName } from "./plan/context-name.ts";
import { type SetupOptions, setUp } from "./setup-driver.ts";
import { readCluster } from "./survey/facts-driver.ts";
import type { ClusterFacts } from "./survey/survey.ts";
import { type Survey, surveyMachines } from "./survey/survey-driver.ts";

export interface Options extends SetupOptions, LoginOptions {
  readonly name?: string;
}

export function registerSetup(program: Command, context: CliContext): void {
  const setup = program
    .command("setup")
    .description("Install Skep on machines over ssh, and make them a cluster");
  const command = withClusterOptions(setup)
    .option("--encrypt", "Encrypt all networks, also on a private network")
    .option("--no-encrypt", "Don't encrypt all networks, even on public addresses");
  withMachineOptions(command).action((names: readonly string[], options: Options) => {
    const addresses = parseAddresses(names, options);
    return withMachines(context, addresses, options, async (machines) => {
      const sinceMs = context.now();
      const survey = await surveyMachines(context, machines);
      refuseOtherEncryption(survey.cluster?.facts, options.encrypt);
      await setUp(context, {
        survey,
        options,
        sinceMs,
        localContextOf: (plan) => localContextOf(context, plan, options.name),
      });
    });
  });
}

export function registerNodeAdd(node: Command, context: CliContext): void {
  const command = node
    .command("add")
    .description("Install Skep on machines over ssh, and join them to the cluster")
    .addOption(
      new Option("--role <role>", "Their role").choices(["worker", "manager"]).default("worker"),
    );
  withMachineOptions(command).action(async (names: readonly string[], options: Options) => {
    const addresses = parseAddresses(names, options);
    const facts = await readCluster(context.api(), context.signal);
    context.nameCluster?.();
    await withNewcomers(context, { addresses, facts, options }, (survey, sinceMs) =>
      setUp(context, { survey, options, sinceMs }),
    );
  });
}

interface Newcomers {
  readonly addresses: readonly MachineAddress[];
  readonly facts: ClusterFacts;
  readonly options: LoginOptions;
}

/** Logs in to machines that are to join the cluster, examines them, and calls `use`. */
export function withNewcomers<Result>(
  context: CliContext,
  { addresses, facts, options }: Newcomers,
  use: (survey: Survey, sinceMs: number) => Promise<Result>,
): Promise<Result> {
  const member = memberAddress(facts, addresses);
  return withMachines(context, [...addresses, ...member], options, async (machines) => {
    const sinceMs = context.now();
    const found = machines[addresses.length];
    const witness = found instanceof MachineError ? undefined : found;
    if (witness === undefined) {
      const cause = found instanceof MachineError ? found.message : "no node's login is known";
      warn(context, `UDP ports are tested only after the join: ${cause}`);
    }
    const named = machines.slice(0, addresses.length);
    const existing = { api: context.api(), facts, witness };
    return use(await surveyMachines(context, named, existing), sinceMs);
  });
}

export function withClusterOptions(command: Command): Command {
  return command
    .addOption(parsed("--name <context>", "Docker context to write (default: skep)", parseName))
    .addOption(
      parsed("--managers <n>", "An odd number (default: 3, or 1 of fewer machines)", parseManagers),
    );
}

export function withMachineFlags(command: Command): Command {
  return withLoginOptions(command)
    .addOption(
      parsed("--network <cidr>", "Network on which the machines reach each other", parseNetwork),
    )
    .addOption(packageOption());
}

function withMachineOptions(command: Command): Command {
  return withMachineFlags(command)
    .argument("<machine...>", "[USER@]HOST[:PORT]; the user is root, or may use sudo")
    .option("--dry-run", "Check the machines and print the plan; change nothing")
    .option("-y, --yes", "Don't ask; fail if a machine can't be used");
}

export function parseAddresses(
  names: readonly string[],
  options: Options,
): readonly MachineAddress[] {
  if (options.sudoPasswordFile === "-" && options.yes !== true && options.dryRun !== true) {
    throw new CliError(EXIT.usage, "--sudo-password-file - uses up standard input. Add --yes");
  }
  const addresses = names.map(parseMachineAddress);
  if ((options.managers ?? 0) > addresses.length) {
    throw usageError(
      "--managers",
      `${options.managers}`,
      `at most ${addresses.length}, the number of machines`,
    );
  }
  const twice = addresses.find(
    ({ text }, at) => addresses.findIndex((one) => one.text === text) < at,
  );
  if (twice === undefined) return addresses;
  throw new CliError(EXIT.usage, `${twice.text} is named twice. Name each machine once`);
}

function parseName(text: string, flag: string): string {
  if (isContextName(text)) return text;
  throw usageError(flag, text, 'two or more letters, digits or any of _.+-, and not "default"');
}

function parseManagers(text: string, flag: string): number {
  if (/^\d*[13579]$/.test(text)) return Number(text);
  throw usageError(flag, text, "an odd number, like 1, 3 or 5");
}

function parseNetwork(text: string, flag: string): IpNetwork {
  const network = parseCidr(text);
  if (network !== undefined) return network;
  throw usageError(flag, text, "a network like 10.0.0.0/24");
}

function refuseOtherEncryption(cluster: ClusterFacts | undefined, wanted?: boolean): void {
  if (cluster === undefined || wanted === undefined || wanted === cluster.encryptsByDefault) return;
  const [flag, state] = wanted ? ["--encrypt", "on"] : ["--no-encrypt", "off"];
  const set = sh`skep settings set network-encryption ${state}`;
  throw new CliError(
    EXIT.failed,
    `${flag} is for a new cluster, and this one exists. Run \`${set}\``,
  );
}

/** A ready node that can test the new machines' ports. root comes first: it needs no password. */
function memberAddress(
  { nodes }: ClusterFacts,
  named: readonly MachineAddress[],
): readonly MachineAddress[] {
  const { machines } = readKnownClusters(process.env);
  const rank = (login: string): number => Number(!login.startsWith("root@"));
  return nodes
    .toSorted((a, b) => Number(b.isManager) - Number(a.isManager))
    .flatMap(({ id, isReady }) => (isReady ? (machines[id] ?? []) : []))
    .filter((login) => !named.some(({ text }) => text === login))
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, 1)
    .map(parseMachineAddress);
}
