/** Examines the machines and their cluster, and changes nothing. */

import { CliError, EXIT } from "../../../base/exit.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import { readKnownClusters } from "../../../connection/known-clusters.ts";
import type { CliContext } from "../../../context/context.ts";
import { orMachineError } from "../machines/login-driver.ts";
import { type Machine, MachineError } from "../machines/machine.ts";
import { MachineProgress } from "../machines/progress.ts";
import { checkMachines } from "../plan/checks.ts";
import { isMeant, type KnownLogins } from "../plan/membership.ts";
import { readCluster, readFacts } from "./facts-driver.ts";
import { type Prober, probePorts } from "./probe-driver.ts";
import { type ClusterFacts, nodeOf, type Probe } from "./survey.ts";

export interface Cluster {
  /** A manager's. */
  readonly api: ApiClient;
  readonly facts: ClusterFacts;
}

export interface Survey {
  /** Those that have passed the checks. */
  readonly machines: readonly Prober[];
  readonly cluster: Cluster | undefined;
  readonly probes: readonly Probe[];
  /** The others, by login. */
  readonly refusals: ReadonlyMap<string, string>;
  /** The logins of those that are in another cluster, or in a Swarm. */
  readonly foreign: readonly string[];
  readonly warnings: readonly string[];
}

export interface Existing extends Cluster {
  /** A member that tests the new machines' ports. */
  readonly witness: Machine | undefined;
}

/**
 * @param existing without it, the cluster is one that the machines are in, if any
 * @param accepts says whether the other machines are to join that one
 */
export async function surveyMachines(
  context: CliContext,
  logins: readonly (Machine | MachineError)[],
  existing?: Existing,
  accepts: typeof isMeant = isMeant,
): Promise<Survey> {
  const known = readKnownClusters(process.env).machines;
  const refusals = new Map<string, string>();
  const names = logins.map(({ address }) => address.text);
  const progress = new MachineProgress(context, names, "checking");
  const refuse = (login: string, reason: string): void => {
    if (!names.includes(login)) return;
    refusals.set(login, reason);
    progress.set(login, "cannot be used", "failed");
  };
  const examine = async (machine: Machine | MachineError): Promise<readonly Prober[]> => {
    const { text: login } = machine.address;
    if (machine instanceof MachineError) refuse(login, machine.why);
    else {
      const facts = await orMachineError(readFacts(context, machine));
      const { isQuiet } = machine;
      if (!(facts instanceof MachineError)) return [{ login, machine, facts, isQuiet }];
      refuse(login, facts.why);
    }
    return [];
  };
  try {
    const all = [...logins, ...(existing?.witness ? [existing.witness] : [])];
    const examined = (await Promise.all(all.map(examine))).flat();
    const named = examined.filter(({ login }) => names.includes(login));
    const cluster = existing ?? (await findCluster(context, named, known, accepts));
    const members = examined.filter((one) => nodeOf(one, cluster?.facts) !== undefined);
    const witnesses = members.filter((one) => !named.includes(one));
    const checked = checkMachines(named, cluster?.facts, known, witnesses);
    for (const [login, reason] of checked.refusals) refuse(login, reason);
    const usable = (): readonly Prober[] => named.filter(({ login }) => !refusals.has(login));
    const newcomers = usable().filter((one) => !members.includes(one));
    const senders = members.filter(({ login }) => !refusals.has(login));
    const { probes, failures } = await probePorts(newcomers, senders, cluster?.facts);
    for (const { address, why } of failures) refuse(address.text, why);
    for (const { login } of usable()) progress.set(login, "examined", "done");
    const foreign = named
      .filter((one) => !members.includes(one))
      .filter(
        ({ facts }) => facts.isInSwarm || (facts.membership?.state ?? "inactive") !== "inactive",
      )
      .map(({ login }) => login);
    return { machines: usable(), cluster, probes, refusals, foreign, warnings: checked.warnings };
  } finally {
    progress.finish();
  }
}

/** Asks only managers that may be meant: another cluster need not even have a quorum. */
async function findCluster(
  { signal, adviseFor }: CliContext,
  machines: readonly Prober[],
  known: KnownLogins,
  accepts: typeof isMeant,
): Promise<Cluster | undefined> {
  const isFirstMember = machines[0]?.facts.membership?.state === "active";
  for (const { login, machine, facts } of machines) {
    const { isManager = false, nodeId = "" } = facts.membership ?? {};
    if (!isManager || !(isFirstMember || Object.hasOwn(known, nodeId))) continue;
    const found = await readCluster(machine.api, signal).catch((error: unknown) => {
      if (!(error instanceof CliError) || error.exitCode === EXIT.interrupted) throw error;
      throw new CliError(error.exitCode, `${login}: cannot read its cluster: ${error.message}`);
    });
    if (!accepts(found, machines, known)) continue;
    adviseFor?.({ host: `ssh://${login}` });
    return { api: machine.api, facts: found };
  }
  return undefined;
}
