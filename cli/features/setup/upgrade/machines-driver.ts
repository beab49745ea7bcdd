/** Finds the cluster, logs in to its nodes, and proves that each machine is the node that it should be. */

import type { ApiNode, SwarmInfo } from "../../../../shared/domain/api/api-types.ts";
import { rebootOf } from "../../../../shared/domain/nodes/node-reboot.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { asCliError, CliError, EXIT } from "../../../base/exit.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import { readKnownClusters } from "../../../connection/known-clusters.ts";
import type { CliContext } from "../../../context/context.ts";
import { type MachineAddress, parseMachineAddress } from "../machines/address.ts";
import { type LoginOptions, orMachineError, withMachines } from "../machines/login-driver.ts";
import { type Machine, MachineError, outputOf } from "../machines/machine.ts";
import { nameOf } from "../nodes.ts";
import { guessAddress } from "./addresses.ts";
import { get, readInfo, whenAvailable } from "./cluster-driver.ts";
import { FOLLOW } from "./scripts.ts";

/** Longer than the job's own waits for apt. */
export const JOB_TIMEOUT_MS = 3_600_000;

interface Reached {
  readonly machine: Machine;
  readonly info: Partial<SwarmInfo>;
}

/** The manager that the command asks first. */
export interface Entry {
  readonly api: ApiClient;
  readonly selfId: string | undefined;
  readonly nodes: readonly ApiNode[];
  /** The machines on the command line. */
  readonly given: readonly Reached[];
}

/** Logs in to the machines on the command line, and finds their cluster. */
export function withCluster(
  context: CliContext,
  addresses: readonly MachineAddress[],
  options: LoginOptions,
  refuse: (obstacles: readonly string[]) => void,
  use: (entry: Entry) => Promise<void>,
): Promise<void> {
  return withReached(context, addresses, options, async (reached) => {
    refuse(reached.flatMap((one) => (one instanceof MachineError ? one.message : [])));
    const given = reached.filter((one): one is Reached => !(one instanceof MachineError));
    const entry = await findCluster(context, given);
    checkGiven(entry);
    await use(entry);
  });
}

function withReached<Result>(
  context: CliContext,
  addresses: readonly MachineAddress[],
  options: LoginOptions,
  use: (reached: readonly (Reached | MachineError)[]) => Promise<Result>,
): Promise<Result> {
  return withMachines(context, addresses, options, async (machines) => {
    const identified = machines.map((machine) =>
      machine instanceof MachineError ? machine : orMachineError(identify(context, machine)),
    );
    return use(await Promise.all(identified));
  });
}

async function identify(context: CliContext, machine: Machine): Promise<Reached> {
  const { address } = machine;
  let isNoted = false;
  const onLine = (): void => {
    if (!isNoted) context.note(`${address.text}: waiting for the upgrade that runs there\n`);
    isNoted = true;
  };
  await outputOf(machine, "cannot ask systemd", FOLLOW, { onLine, timeoutMs: JOB_TIMEOUT_MS });
  try {
    return { machine, info: await readInfo(machine.api, context.signal) };
  } catch (error) {
    const known = asCliError(error);
    if (known === undefined || context.signal.aborted) throw error;
    throw new MachineError(address, `its skepd does not answer: ${known.message}`);
  }
}

/** Takes the CLI's cluster. Where the CLI has none, a manager on the command line names it. */
async function findCluster(context: CliContext, given: readonly Reached[]): Promise<Entry> {
  const { signal } = context;
  const enter = async (api: ApiClient): Promise<Entry> => {
    const nodes = await get(api, "/nodes", signal);
    if (!given.some(({ machine }) => machine.api === api)) context.nameCluster?.();
    return { api, nodes, given, selfId: (await readInfo(api, signal)).NodeID };
  };
  const manager = given.find(({ info }) => info.ControlAvailable);
  try {
    return await enter(context.api());
  } catch (error) {
    const known = asCliError(error);
    if (known === undefined || signal.aborted) throw error;
    if (manager !== undefined) {
      context.adviseFor?.({ host: `ssh://${manager.machine.address.text}` });
      return whenAvailable(context, () => enter(manager.machine.api));
    }
    if (known.exitCode !== EXIT.unavailable || context.api().target.address.kind === "unix") {
      throw error;
    }
    // An earlier run may have left that manager in the middle of its restart.
    context.note(`waiting for ${context.api().target.name}\n`);
    return whenAvailable(context, () => enter(context.api()));
  }
}

/** Throws unless each machine on the command line is a node of the cluster. */
function checkGiven({ api, nodes, given }: Entry): void {
  for (const { machine, info } of given) {
    if (nodes.some(({ ID }) => ID === info.NodeID)) continue;
    const cluster = `the cluster at ${api.target.name}`;
    const reason = `${strangerText(info)}, and not a node of ${cluster}. Nothing was changed`;
    throw new MachineError(machine.address, reason);
  }
}

function strangerText({ NodeID, LocalNodeState }: Partial<SwarmInfo>): string {
  if (LocalNodeState === "locked") return "it is a locked manager, which needs `skep unlock` there";
  return NodeID ? `it is the node ${escapedLine(String(NodeID))}` : "it is in no cluster";
}

/** What a command asks of a machine. */
export interface Purpose {
  /** How the operator names a machine's address. */
  readonly naming: string;
  /** A script, and the obstacle that its output tells of. */
  readonly probe: string;
  readonly obstacleIn: (output: string) => string | undefined;
}

/** By node id: the machine, or a sentence on why the command can't take the node. */
export type NodeMachines = ReadonlyMap<string, Machine | string>;

/** Logs in to those of the nodes that the command line does not name. */
export function withNodeMachines<Result>(
  context: CliContext,
  request: Purpose & {
    readonly nodes: readonly ApiNode[];
    readonly entry: Entry;
    readonly options: LoginOptions;
  },
  use: (machines: NodeMachines) => Promise<Result>,
): Promise<Result> {
  const { nodes, entry, options } = request;
  const { given } = entry;
  const hints = {
    remembered: readKnownClusters(process.env).machines,
    endpoint: entry.api.target.name,
    selfId: entry.selfId,
    given: given.map(({ machine }) => machine.address.text),
  };
  const guesses = nodes
    .filter(({ ID }) => !given.some(({ info }) => info.NodeID === ID))
    .flatMap((node) => {
      const text = guessAddress(node, hints);
      return text === undefined ? [] : { id: node.ID, address: parseMachineAddress(text) };
    });
  const addresses = guesses.map(({ address }) => address);
  return withReached(context, addresses, options, async (guessed) => {
    const checked = nodes.map(async (node): Promise<[string, Machine | string]> => {
      const reached =
        given.find(({ info }) => info.NodeID === node.ID) ??
        guessed[guesses.findIndex(({ id }) => id === node.ID)];
      return [node.ID, await check(node, reached, request)];
    });
    return use(new Map(await Promise.all(checked)));
  });
}

async function check(
  node: ApiNode,
  reached: Reached | MachineError | undefined,
  { naming, probe, obstacleIn }: Purpose,
): Promise<Machine | string> {
  const hint = `To name its address: \`${naming}\``;
  if (reached === undefined) return `its address is unknown. ${hint}`;
  if (reached instanceof MachineError) return `${reached.message}. ${hint}`;
  const { machine, info } = reached;
  // A locked manager tells no id. The run that has rebooted it has proved its address.
  const isAwaited = info.LocalNodeState === "locked" && rebootOf(node.Spec) !== undefined;
  if (info.NodeID !== node.ID && !isAwaited) {
    return `${machine.address.text} is not ${escapedLine(nameOf(node))}: ${strangerText(info)}. ${hint}`;
  }
  const probed = await orMachineError(outputOf(machine, "cannot examine the machine", probe));
  if (probed instanceof CliError) return probed.message;
  return obstacleIn(probed) ?? machine;
}
