/** Looks for what breaks the tasks' traffic on this host, even if the paths to other nodes work. */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import { hostNameServers } from "../../../../shared/node/host-networks.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { KernelAccess } from "../../../network/choose-network-driver.ts";
import { askTable } from "../../../network/kernel/container/probe-driver.ts";
import type { NodeNetwork } from "../../../network/network.ts";
import { Connections } from "./connections-loop.ts";
import { type Fault, forwardingDevices, mtuFaults, resultsOf, setupFaults } from "./faults.ts";
import { type LocalTask, localTasks } from "./local-tasks.ts";
import { overlapFaults } from "./overlaps.ts";
import {
  isForwardingOff,
  resolvedAddresses,
  retransmittedSegments,
  socketTables,
} from "./proc-driver.ts";
import { askInside, type QuestionOptions } from "./question-driver.ts";
import { Questions } from "./questions-loop.ts";
import { TaskLinks } from "./task-links-loop.ts";

export interface HostProbeOptions extends QuestionOptions {
  readonly clock: Clock;
  readonly kernel: KernelAccess;
  readonly network: Pick<NodeNetwork, "diagnose">;
}

export const OUTSIDE = "skepd runs outside the engine's network namespace";

export class HostProbe {
  readonly #options: HostProbeOptions;
  readonly #links: TaskLinks;
  readonly #questions: Questions;
  readonly #connections: Connections;
  #roundsWithoutForwarding = 0;

  constructor(options: HostProbeOptions) {
    this.#options = options;
    const { hints } = options.kernel;
    this.#connections = new Connections({ ...options, retransmittedSegments, socketTables });
    this.#links = new TaskLinks({ hints, askTable, resolvedAddresses });
    this.#questions = new Questions(hints, (task, all, round) =>
      askInside(options, task, all, round),
    );
  }

  get isUndecided(): boolean {
    return this.#links.isUndecided || this.#questions.isUndecided;
  }

  async round(): Promise<ReadonlyMap<string, ProbeResult>> {
    const { kernel, network, model } = this.#options;
    const { inForce, facts } = kernel.lastPass;
    const diagnosis = network.diagnose?.() ?? {};
    const tasks = localTasks(model, inForce, diagnosis.containers ?? []);
    const misfits = mtuFaults(inForce.overlays, tasks, facts?.underlay);
    // At rest, a pass may take 30 s to notice that the host's device has its MTU back.
    if (misfits.length > 0 && kernel.hints.has("devices")) kernel.recheck();
    const overlaps = overlapFaults(inForce.overlays, facts?.routes ?? [], hostNameServers());
    const known = [...setupFaults(diagnosis), ...misfits, ...overlaps];
    if (inForce.overlays.length === 0) return resultsOf(known, "the node is on no network");
    if (kernel.namespace.pid === undefined) {
      const unanswered = await this.#connections.round(tasks);
      return new Map([...resultsOf([...known, ...(await this.#observe(tasks))]), ...unanswered]);
    }
    kernel.hints.clear();
    return resultsOf(known, OUTSIDE);
  }

  async #observe(tasks: readonly LocalTask[]): Promise<readonly Fault[]> {
    const rounds = [this.#links.round(tasks), this.#questions.round(tasks)];
    return [...(await Promise.all(rounds)).flat(), ...this.#forwardingFaults()];
  }

  /** A pass switches `net.ipv4.ip_forward` on again, so it gets one round's time first. */
  #forwardingFaults(): readonly Fault[] {
    const { kernel } = this.#options;
    const { inForce, facts } = kernel.lastPass;
    const devices = forwardingDevices(inForce.overlays, facts?.routes ?? []);
    const off = [...devices].filter(([device]) => isForwardingOff(device));
    this.#roundsWithoutForwarding = off.length === 0 ? 0 : this.#roundsWithoutForwarding + 1;
    if (this.#roundsWithoutForwarding === 1) {
      kernel.recheck();
      return [];
    }
    return off.map(([device, about]) => ({
      cause: "forwarding",
      detail: `net.ipv4.conf.${device}.forwarding is 0`,
      about,
    }));
  }
}
