/** Start-first updates of tasks with a host-mode port. In Swarm they wait for ever. */
import { afterAll, expect, test } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "../site.ts";

const FLAGS = [
  ...["--publish", "published=8500,target=8080,mode=host", "--update-order", "start-first"],
  ...["--update-parallelism", "0", "--update-monitor", "1ms", "--rollback-monitor", "1ms"],
];

export function updates(site: Site): void {
  afterAll(() => site.removeServices());

  const update = (service: string, ...flags: readonly string[]) =>
    site.manager.docker("service", "update", "--detach", "--no-resolve-image", ...flags, service);
  const reaches = (service: string, state: string): Promise<boolean> =>
    eventually(`the update of ${service} is ${state}`, WAIT_MS, async () => {
      const format = ["--format", "{{.UpdateStatus.State}}"];
      return (await site.manager.dockerOk("service", "inspect", ...format, service)) === state;
    });

  test.skipIf(ON_SWARM)("stops the old task first, but not for a missing image", async () => {
    const { worker, hosts } = site;
    await site.create("edge", ...on(worker), ...FLAGS, WEB_IMAGE);
    await site.running("edge", 1);
    const first = await site.container(worker, "edge");
    const { stderr } = await update("edge", "--env-add", "NEW=1");
    expect(stderr).toContain("start-first runs as stop-first where no other node is free");
    await reaches("edge", "completed");
    const second = await site.container(worker, "edge");
    expect(second).not.toBe(first);
    await update("edge", "--image", "127.0.0.1:1/absent", "--update-failure-action", "rollback");
    await reaches("edge", "rollback_completed");
    expect(await site.container(worker, "edge")).toBe(second);
    expect(await hosts.client.curl(`http://${worker.address}:8500/`)).toBe("skep");
  });
}
