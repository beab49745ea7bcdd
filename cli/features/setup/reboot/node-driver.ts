/** Takes one node through the steps of its reboot, from the one that its label names. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import {
  queuedRebootOf,
  type Reboot,
  rebootOf,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { asCliError, CliError, EXIT } from "../../../base/exit.ts";
import { poll } from "../../../base/poll.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import type { CliContext } from "../../../context/context.ts";
import { upgradeSystem } from "../machines/install-driver.ts";
import { connect, orMachineError } from "../machines/login-driver.ts";
import { lastLines, type Machine, MachineError, outputOf } from "../machines/machine.ts";
import { nameOf } from "../nodes.ts";
import { awaitSteady } from "../steady-driver.ts";
import { readInfo } from "../upgrade/cluster-driver.ts";
import type { Show, Taken, Turn } from "../upgrade/turns-driver.ts";
import * as awaited from "./awaited.ts";
import { RebootManagers } from "./cluster-driver.ts";
import { type Facts, hasFewManagers, obstacleTo } from "./plan.ts";
import { APT_RUNS, HAS_REBOOTED, MARK_BOOT, NEEDS_REBOOT, REBOOT } from "./scripts.ts";

interface Run {
  /** Of managers. */
  readonly apis: readonly ApiClient[];
  /** The cluster for which the plan was shown. */
  readonly agreed: Facts;
  /** The ids of the services that end or leave their data, according to that plan. */
  readonly losses: readonly string[];
  readonly queued: Reboot;
  readonly key: string;
  readonly timeoutMs: number;
  /** How far the managers' clock is ahead of this computer's. */
  readonly aheadMs: number;
  /** The ids of the nodes that are not done. */
  readonly pending: Set<string>;
}

type Awaited = (facts: Facts, node: ApiNode) => string | undefined | Promise<string | undefined>;

/** `ufw limit ssh` refuses the sixth connection in 30 s. */
export const LOGIN_PAUSE_MS = 6_500;
/** A task without a health check may crash just after its start. */
const STEADY_MS = 5_000;
const CLEAN_UP_MS = 30_000;
const IGNORES_CTRL_C = new AbortController().signal;

export async function says(machine: Machine, script: string): Promise<boolean> {
  return (await outputOf(machine, "cannot examine the machine", script)) !== "";
}

export class NodeReboot implements Turn<Facts> {
  readonly node: ApiNode;
  readonly #context: CliContext;
  readonly #run: Run;
  readonly #machine: Machine;
  #managers: RebootManagers;
  #reboot: Reboot;
  #show: Show = () => {};
  /** True once this run or an earlier one may have started apt. */
  #hasBegunApt: boolean;

  constructor(context: CliContext, run: Run, node: ApiNode, machine: Machine) {
    this.#context = context;
    this.#run = run;
    this.node = node;
    this.#machine = machine;
    this.#managers = this.#managersFor(context);
    this.#reboot = { ...(rebootOf(node.Spec) ?? run.queued), runMs: run.queued.runMs };
    this.#hasBegunApt = this.#reboot.upgrade && this.#reboot.step === "stopping";
  }

  async take(show: Show): Promise<Taken<Facts>> {
    const { upgrade, ifNeeded } = this.#reboot;
    const isAt = (step: Reboot["step"]): boolean => this.#reboot.step === step;
    const needsReboot = async (): Promise<boolean> =>
      !ifNeeded || says(this.#machine, NEEDS_REBOOT);
    this.#show = (text) => show(text && escapedLine(text));
    if (!isAt("queued")) await this.#unlock();
    // The leader writes `returning` at any new session, also after a short loss of the network.
    if (isAt("postponed") || (isAt("returning") && !(await says(this.#machine, HAS_REBOOTED)))) {
      await this.#wait(0, (facts, node) => awaited.toReturn(facts, node, this.#reboot));
      await this.#update(this.#run.queued);
      this.#reboot = this.#run.queued;
    }
    if (isAt("queued")) {
      const hasUpdates =
        upgrade && (await upgradeSystem(this.#machine, "download", { onLine: this.#show }));
      if (!hasUpdates && !(await needsReboot())) return this.#end("needs no reboot");
      const { Availability: availability = "active" } = (await this.#check()).Spec;
      await this.#write({ step: "finishing", availability });
    }
    if (isAt("rebooting") && !(await says(this.#machine, HAS_REBOOTED))) await this.#check();
    if (isAt("finishing")) await this.#drain();
    if (isAt("leaving")) {
      await this.#wait(STEADY_MS, (facts, node) => awaited.toLeave(facts, node, this.#reboot));
      await this.#check();
      await this.#write({ step: "stopping" });
    }
    if (isAt("stopping")) {
      await this.#wait(0, async (facts, node) => {
        const keeps = awaited.keptFor(facts, node, this.#reboot);
        if (keeps.length < this.#reboot.keeps.length) await this.#write({ keeps });
        return awaited.toStop(facts, node);
      });
      if (upgrade) await this.#install();
      if (!(await needsReboot())) return this.#return("is up to date, and needs no reboot");
      await this.#check();
      await outputOf(this.#machine, "cannot begin", MARK_BOOT);
      await this.#write({ step: "rebooting" });
      // A write does nothing once the node has its tasks back.
      await this.#look();
    }
    if (isAt("rebooting")) await this.#restart();
    return this.#return("is back");
  }

  async #drain(): Promise<void> {
    const facts = await this.#wait(0, awaited.toFinish);
    const { waits, ends, losses } = await this.#managers.forecast(facts, this.node, this.#reboot);
    const unplanned = facts.services.find(
      ({ ID }) => losses.includes(ID) && !this.#run.losses.includes(ID),
    );
    if (unplanned !== undefined) {
      const name = escapedLine(unplanned.Spec.Name ?? unplanned.ID);
      throw new CliError(EXIT.failed, `${name} would end or leave its data, unlike in the plan`);
    }
    const enough = { ...awaited.enoughIn(facts), ...Object.fromEntries(ends.map((id) => [id, 0])) };
    await this.#write({ step: "leaving", waits, keeps: waits, enough });
  }

  /** Ctrl-C waits for apt, because the tasks must not return while it may restart the engine. */
  async #install(): Promise<void> {
    const [{ signal }, onLine] = [this.#context, this.#show];
    const tell = (): void => onLine("apt finishes first. Another Ctrl-C leaves the node drained");
    await this.#write({});
    await this.#look();
    signal.throwIfAborted();
    signal.addEventListener("abort", tell);
    this.#hasBegunApt = true;
    await upgradeSystem(this.#machine, "install", { onLine, signal: IGNORES_CTRL_C });
    signal.removeEventListener("abort", tell);
    // apt may have used up the step's time, after which the leader would give the tasks back.
    if (!signal.aborted) await this.#write({});
    // A new Node.js or engine makes the node connect again, and a backup may have begun.
    await this.#unlock();
    await this.#wait(0, awaited.toStop);
  }

  async #restart(): Promise<void> {
    const machine = this.#machine;
    this.#show("rebooting");
    // The shutdown may end the connection before the command returns.
    const asked = await orMachineError(machine.run(REBOOT, { signal: IGNORES_CTRL_C }));
    if (!(asked instanceof MachineError) && asked.code !== 0) {
      await this.#write({ step: "stopping" });
      throw new MachineError(machine.address, `cannot reboot: ${lastLines(asked.stderr)}`);
    }
    await this.#onMachine(LOGIN_PAUSE_MS, async () => {
      await connect(this.#context, machine);
      if (await says(machine, HAS_REBOOTED)) return undefined;
      const [, node] = await this.#look();
      // After that step, the node has its tasks again.
      if (rebootOf(node.Spec)?.step === "rebooting") await machine.run(REBOOT);
      return "it has not shut down";
    });
    await this.#unlock();
  }

  /** Waits for the node's skepd, which may be locked. */
  #unlock(): Promise<void> {
    const [{ api }, { signal }] = [this.#machine, this.#context];
    return this.#onMachine(1_000, async () => {
      const { LocalNodeState: state } = await readInfo(api, signal);
      const body = { UnlockKey: this.#run.key };
      if (state === "locked") await api.call("/swarm/unlock", { method: "POST", body, signal });
      return state === "active" ? undefined : `its skepd is ${state}`;
    });
  }

  async #onMachine(everyMs: number, look: () => Promise<string | undefined>): Promise<void> {
    const text = await poll(this.#context, {
      everyMs,
      deadline: this.#context.now() + this.#run.timeoutMs,
      ask: () => look().catch((error) => asCliError(error)?.message ?? Promise.reject(error)),
      until: (text) => text === undefined,
    });
    if (text) throw new CliError(EXIT.notConverged, `it has not returned: ${escapedLine(text)}`);
  }

  async #return(result: string): Promise<Taken<Facts>> {
    await this.#write({ step: "returning", keeps: [] });
    await this.#wait(STEADY_MS, (facts, node) => awaited.toReturn(facts, node, this.#reboot));
    return this.#end(result);
  }

  async #end(result: string): Promise<Taken<Facts>> {
    await this.#update(undefined);
    this.#run.pending.delete(this.node.ID);
    return { cluster: await this.#managers.facts(), result };
  }

  /** Gives the node its tasks back unless it has begun to reboot, and says what does not run. */
  async stop(): Promise<readonly string[]> {
    const [name, { step, availability }] = [nameOf(this.node), this.#reboot];
    if (step === "queued") return [];
    const signal = AbortSignal.timeout(CLEAN_UP_MS);
    this.#context.finishFirst();
    this.#managers = this.#managersFor({ ...this.#context, signal });
    const unlocked = this.#run.key !== "" && this.node.ManagerStatus ? " and is unlocked" : "";
    const left =
      step === "rebooting"
        ? `${name} takes its tasks back when it has booted${unlocked}.`
        : `${name} stays at the step "${step}".`;
    try {
      if (step === "stopping" && !(await this.#mayInstall(signal))) {
        await this.#write({ step: "postponed", keeps: [] });
        return [`${name} was not rebooted, and takes its tasks back.`];
      }
      if (step === "finishing" || step === "leaving") {
        await this.#update(this.#run.queued);
        return [`${name} was not rebooted, and its availability is ${availability} again.`];
      }
      const unwell = awaited.unwellServices(await this.#managers.facts(), this.#reboot);
      const rest = `All ${unwell.length > 0 ? "other " : ""}services that were healthy run.`;
      return [left, ...unwell.map((text) => `${text}.`), rest];
    } catch (error) {
      if (asCliError(error) === undefined && !signal.aborted) throw error;
      return [left, "No manager says what runs."];
    }
  }

  /** apt outlasts a broken connection. */
  async #mayInstall(signal: AbortSignal): Promise<boolean> {
    const asked =
      this.#hasBegunApt && (await orMachineError(this.#machine.run(APT_RUNS, { signal })));
    return asked && (asked instanceof MachineError || asked.code === 0);
  }

  /** The node's own manager is asked last, because it goes away. */
  #managersFor(context: CliContext): RebootManagers {
    const { api } = this.#machine;
    const apis = this.#run.apis.toSorted((a, b) => Number(a === api) - Number(b === api));
    return new RebootManagers(context, apis);
  }

  async #look(): Promise<readonly [Facts, ApiNode]> {
    const facts = await this.#managers.facts();
    const node = facts.nodes.find(({ ID }) => ID === this.node.ID);
    if (node && queuedRebootOf(node.Spec)?.runMs === this.#reboot.runMs) return [facts, node];
    const isLate = queuedRebootOf(node?.Spec)?.runMs === this.#reboot.runMs + 1;
    this.#reboot = this.#run.queued;
    if (isLate) throw new CliError(EXIT.failed, "its step was overdue, so it took its tasks back");
    throw new CliError(EXIT.failed, "another command has taken, changed or removed it");
  }

  async #check(): Promise<ApiNode> {
    const [facts, node] = await this.#look();
    if (node.ManagerStatus && hasFewManagers(facts) && !hasFewManagers(this.#run.agreed))
      throw new CliError(EXIT.failed, "the cluster has fewer than three managers now");
    const obstacle = obstacleTo(facts, node, this.#reboot.step !== "queued");
    if (obstacle !== undefined) throw new CliError(EXIT.failed, escapedLine(obstacle));
    return node;
  }

  async #wait(steadyMs: number, awaits: Awaited): Promise<Facts> {
    const { facts, trouble } = await awaitSteady(this.#context, {
      steadyMs,
      timeoutMs: this.#run.timeoutMs,
      look: async () => {
        const [facts, node] = await this.#look();
        const text = await awaits(facts, node);
        return { facts, trouble: text === undefined ? undefined : { text } };
      },
      show: (text) => this.#show(`waiting: ${text}`),
    });
    if (trouble) throw new CliError(EXIT.notConverged, `timed out: ${escapedLine(trouble.text)}`);
    return facts;
  }

  /** Each write gives the step its whole time again. */
  async #write(change: Partial<Reboot>): Promise<void> {
    const untilMs = this.#context.now() + this.#run.aheadMs + this.#run.timeoutMs;
    const next = { ...this.#reboot, ...change, untilMs };
    await this.#update(next);
    this.#reboot = next;
  }

  #update(next: Reboot | undefined): Promise<void> {
    return this.#managers.update(this.node, (spec) => awaited.specAt(spec, this.#reboot, next));
  }
}
