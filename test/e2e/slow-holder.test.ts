/** An image that only a slow manager has. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { BUSYBOX_IMAGE, buildTestImages } from "../lib/engine.ts";
import { HOSTS_NEED, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

test.skipIf(unavailable(...HOSTS_NEED))(
  "a task waits for a slow holder of its image",
  LONG,
  async () => {
    const hosts = await startHosts({ count: 2 });
    onTestFinished(() => hosts.stop());
    const [manager, worker] = hosts.nodes;
    buildTestImages(manager.engineAddress);
    await hosts.init();
    // No task waits for a manager that is down, which by default is after three seconds.
    await manager.dockerOk("swarm", "update", "--dispatcher-heartbeat", "60s");
    const flags = [
      "--detach",
      "--name",
      "app",
      "--replicas",
      "0",
      "--constraint",
      "node.role==worker",
    ];
    await manager.dockerOk("service", "create", ...flags, BUSYBOX_IMAGE, "sleep", "1000");

    // skep-manager goes on assigning tasks while the skepd that serves the images stands still.
    worker.kill("SIGSTOP");
    await manager.dockerOk("service", "scale", "--detach", "app=1");
    manager.kill("SIGSTOP");
    worker.kill("SIGCONT");
    await pause(12_000);
    manager.kill("SIGCONT");

    const outcomes = await eventually("a task runs", 20_000, async () => {
      const all = (await manager.api("/tasks")).map(({ Status }) => Status.Err ?? Status.State);
      return all.includes("running") && all;
    });
    expect(outcomes).toEqual(["running"]);
  },
);
