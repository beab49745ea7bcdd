/**
 * A node without networks. Rejects tasks that need a cluster network, except with the fake runtime.
 */
import { type ContainerNetworking, type RunnableTask, TaskRejected } from "../runtime/runtime.ts";
import type { NetworkDescription, NetworkDiagnosis, NodeNetwork } from "./network.ts";

const NOTHING: ContainerNetworking = { networks: [], nameServers: [], env: [], hostPorts: [] };

export class NoNetwork implements NodeNetwork {
  readonly #why: string | undefined;

  /** @param why undefined: tasks may believe that there are networks */
  constructor(why: string | undefined) {
    this.#why = why;
  }

  describe(): NetworkDescription {
    return {};
  }

  async apply(): Promise<void> {}

  async attach({ task }: Pick<RunnableTask, "task">): Promise<ContainerNetworking> {
    const { networks } = task;
    if (this.#why !== undefined && networks.some(({ addresses }) => addresses.length > 0)) {
      const ids = networks.map(({ networkId }) => networkId).join(", ");
      throw new TaskRejected(`networks of the cluster (${ids}) on this node: ${this.#why}`);
    }
    return NOTHING;
  }

  async started(): Promise<void> {}

  async withdraw(): Promise<void> {}

  async release(): Promise<void> {}

  async removeAll(): Promise<void> {}

  diagnose(): NetworkDiagnosis {
    return { lacking: this.#why ?? "its runtime is simulated" };
  }

  async close(): Promise<void> {}
}
