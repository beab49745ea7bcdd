/** Wraps the node's network, so that the capabilities hear of each step before or after it. */
import type { NodeNetwork } from "../network/network.ts";
import type { CapabilityRunner } from "./runner.ts";

export function withCapabilities(inner: NodeNetwork, capabilities: CapabilityRunner): NodeNetwork {
  const { containers } = capabilities;
  return {
    async apply(change) {
      capabilities.beforeApply(change);
      await inner.apply(change);
      await capabilities.apply(change);
    },
    async attach(task, signal) {
      const networking = await inner.attach(task, signal);
      containers.attached(task, networking);
      return networking;
    },
    repair: async (signal) => await inner.repair?.(signal),
    beside: containers.beside,
    dial: inner.dial,
    async started(taskId, pid, signal) {
      await inner.started(taskId, pid, signal);
      containers.started(taskId);
    },
    async release(taskId) {
      containers.released(taskId);
      await inner.release(taskId);
    },
    describe: () => inner.describe(),
    readdress: () => inner.readdress?.(),
    diagnose: () => inner.diagnose?.() ?? {},
    withdraw: (taskId, signal, isSite) => inner.withdraw(taskId, signal, isSite),
    removeAll: (signal) => inner.removeAll(signal),
    close: () => inner.close(),
  };
}
