/** The kernel kills a task's child processes at its memory limit, and the task lives on. */
import { expect, onTestFinished, test } from "vitest";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, startHosts } from "../lib/hosts.ts";
import { longIf } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

const WAIT = { timeout: 90_000, interval: 1_000 };
const SCRIPT =
  "for i in 1 2 3; do dd if=/dev/zero of=/dev/null bs=200M count=1; sleep 1; done; exec sleep 1000";
const NOTICE = "the kernel has killed 3 processes in web.1 on host-1";

for (const engine of ["docker-28", "podman", "none"] as const) {
  test.skipIf(unavailable(...HOSTS_NEED))(
    `killed children show in the status, ps, why and the metrics, with the engine ${engine}`,
    longIf(engine !== "docker-28"),
    async () => {
      const hosts = await startHosts({ count: 1, engine });
      onTestFinished(() => hosts.stop());
      const host = hosts.first;
      if (engine !== "none") hosts.image();
      await hosts.init();
      const image = engine === "none" ? "host" : BUSYBOX_IMAGE;
      const flags = [
        "--detach",
        "--no-resolve-image",
        "--stop-signal=SIGKILL",
        "--limit-memory=32m",
      ];
      await host.dockerOk("service", "create", "--name=web", ...flags, image, "sh", "-c", SCRIPT);

      await expect.poll(() => host.skepOk("why", "web"), WAIT).toContain(NOTICE);
      expect(await host.skep("ps")).toMatchObject({
        code: 0,
        stderr: expect.stringContaining(NOTICE),
      });
      expect(await host.skep("ps", "--quiet")).toMatchObject({ code: 0, stderr: "" });
      const url = `http://${host.plan.metricsAddr}/metrics`;
      const metrics = await hosts.client.runOk("curl", "-sf", "--noproxy", "*", url);
      expect(metrics).toMatch(/^container_oom_events_total\{.*task="web.1".*\} 3$/m);
      expect(await host.skepOk("status")).toContain(NOTICE);

      await host.dockerOk("service", "scale", "--detach", "web=0");
      await expect.poll(() => host.skepOk("status"), WAIT).not.toContain("has killed");
    },
  );
}
