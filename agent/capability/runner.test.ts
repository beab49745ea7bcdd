import { expect, test } from "vitest";
import type { TaskId } from "../../shared/util/ids.ts";
import { type Logger, silentLogger } from "../../shared/util/logger.ts";
import { gauge } from "../../shared/util/metrics.ts";
import { settle } from "../../test/lib/hand-clock.ts";
import { networkUpdate } from "../../test/lib/network-values.ts";
import { task } from "../../test/lib/objects.ts";
import { ok, problem } from "../network/doctor/finding.ts";
import type { DoctorFacts } from "../network/doctor/findings.ts";
import { NetworkModel } from "../network/model.ts";
import { NoNetwork } from "../network/no-network.ts";
import type { Observed, RunnableTask } from "../runtime/runtime.ts";
import type { Capability, CapabilityNode, RunningCapability } from "./capability.ts";
import { CapabilityRunner } from "./runner.ts";
import { withCapabilities } from "./with-capabilities.ts";

const CHANGE = new NetworkModel().apply(networkUpdate({}));
const ID = "t1" as TaskId;
const NEVER = new AbortController().signal;

const capability = (name: string, running: RunningCapability | undefined): Capability => ({
  name,
  start: () => running,
});

function fail(): never {
  throw new Error("broken");
}

/** Returns a node that has only a logger, which notes each error as "PART: MESSAGE". */
function nodeLoggingTo(errors: string[]): CapabilityNode {
  const loggerOf = (part: string): Logger => ({
    ...silentLogger,
    error: (_fields, message) => errors.push(`${part}: ${message}`),
    child: (fields) => loggerOf((fields as { part: string }).part),
  });
  return { logger: loggerOf("") } as CapabilityNode;
}

async function started(...capabilities: readonly Capability[]) {
  const errors: string[] = [];
  const runner = new CapabilityRunner();
  await runner.start(capabilities, nodeLoggingTo(errors));
  return { runner, errors };
}

/** Returns a capability that takes a while to start and to stop, and notes both. */
function slow(name: string, calls: string[]): Capability {
  const note = async (what: string): Promise<void> => {
    calls.push(`${name} ${what}`);
    await settle();
    calls.push(`${name} done`);
  };
  return { name, start: () => note("starts").then(() => ({ stop: note })) };
}

test("starts one capability after the other, and stops them in reverse", async () => {
  const calls: string[] = [];
  const { runner } = await started(slow("a", calls), slow("b", calls));
  expect(calls.splice(0)).toEqual(["a starts", "a done", "b starts", "b done"]);
  await runner.stop("leave");
  expect(calls).toEqual(["b leave", "b done", "a leave", "a done"]);
});

test("stops the others when one fails to stop", async () => {
  const calls: string[] = [];
  const { runner, errors } = await started(slow("a", calls), capability("b", { stop: fail }));
  await runner.stop("restart");
  expect(calls).toContain("a restart");
  expect(errors).toEqual(["b: a capability did not stop cleanly"]);
});

test("stops the earlier ones, and starts no later one, when one fails to start", async () => {
  const calls: string[] = [];
  const starting = started(slow("a", calls), { name: "b", start: fail }, slow("c", calls));
  await expect(starting).rejects.toThrow("broken");
  expect(calls).toEqual(["a starts", "a done", "a fallen-out", "a done"]);
});

test("finds a capability only if it applies to the node, and only until the stop", async () => {
  const running = {};
  const [present, absent] = [capability("a", running), capability("b", undefined)];
  const { runner } = await started(present, absent);
  expect(runner.find(present)).toBe(running);
  expect(runner.find(absent)).toBeUndefined();
  await runner.stop("restart");
  expect(runner.find(present)).toBeUndefined();
});

test("hands a change to all, although one fails, and waits for the slowest", async () => {
  const applied: unknown[] = [];
  const apply = (change: unknown): Promise<void> => settle().then(() => void applied.push(change));
  const { runner, errors } = await started(
    capability("a", { apply: fail }),
    capability("b", { apply }),
  );
  await runner.apply(CHANGE);
  expect(applied).toEqual([CHANGE]);
  expect(errors).toEqual(["a: a capability could not apply the managers' network state"]);
});

test("logs the failure of a capability's lasting work", async () => {
  const { runner, errors } = await started(capability("a", { run: async () => fail() }));
  runner.run();
  await settle();
  expect(errors).toEqual(["a: a capability's work has failed"]);
});

test("gathers findings in the list's order, and reports a check that fails", async () => {
  const { runner } = await started(
    capability("a", { diagnose: () => settle().then(() => [ok("a", "works")]) }),
    capability("b", { diagnose: fail }),
    capability("c", {}),
  );
  expect(await runner.diagnose({} as DoctorFacts)).toEqual([
    ok("a", "works"),
    problem("b", "cannot be checked: broken"),
  ]);
});

test("gathers the metrics of all", async () => {
  const [a, b] = [gauge("a", "", 1), gauge("b", "", 2)];
  const { runner } = await started(
    capability("a", { metrics: () => [a] }),
    capability("b", { metrics: () => [b] }),
  );
  expect(runner.families()).toEqual([a, b]);
});

test("passes a task through the hooks of all, the first one outermost", async () => {
  const calls: string[] = [];
  const hooked = (name: string): Capability =>
    capability(name, {
      tasks: {
        prepare: async (given) => ({ ...given, spec: { Name: `${given.spec.Name}-${name}` } }),
        start: (_id, start) => {
          calls.push(`${name} before`);
          return start().finally(() => calls.push(`${name} after`));
        },
        remove: (id) => calls.push(`${name} removes ${id}`),
        keepOnly: (isKnown) => calls.push(`${name} keeps: ${isKnown(ID)}`),
      },
    });
  const { tasks } = (await started(hooked("a"), capability("b", { tasks: {} }), hooked("c")))
    .runner;
  const prepared = await tasks.prepare({ spec: { Name: "web" } } as RunnableTask, NEVER);
  expect(prepared.spec.Name).toBe("web-a-c");
  const observed = { taskId: ID } as Observed;
  expect(await tasks.start(ID, async () => observed)).toBe(observed);
  expect(calls.splice(0)).toEqual(["a before", "c before", "c after", "a after"]);
  tasks.remove(ID);
  tasks.keepOnly(() => true);
  expect(calls).toEqual(["a removes t1", "c removes t1", "a keeps: true", "c keeps: true"]);
});

test("capabilities hear of what is added after the network, and of what goes before it", async () => {
  const calls: string[] = [];
  const note = (what: string) => (): void => void calls.push(what);
  const inKernel = (): Promise<void> => settle().then(note("kernel"));
  const { runner } = await started(
    capability("a", {
      beforeApply: note("beforeApply"),
      apply: note("apply"),
      containers: {
        attached: note("attached"),
        started: note("started"),
        released: note("released"),
      },
    }),
  );
  const inner = Object.assign(new NoNetwork(undefined), {
    apply: inKernel,
    attach: () =>
      inKernel().then(() => ({ networks: [], nameServers: [], env: [], hostPorts: [] })),
    started: inKernel,
    release: inKernel,
  });
  const network = withCapabilities(inner, runner);
  await network.apply(CHANGE);
  expect(calls.splice(0)).toEqual(["beforeApply", "kernel", "apply"]);
  await network.attach({ task: task(ID, "web"), spec: {} }, NEVER);
  expect(calls.splice(0)).toEqual(["kernel", "attached"]);
  await network.started(ID, 1, NEVER);
  expect(calls.splice(0)).toEqual(["kernel", "started"]);
  await network.release(ID);
  expect(calls).toEqual(["released", "kernel"]);
});
