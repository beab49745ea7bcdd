/** A cluster in the middle of its upgrade. */
import { SKEPD } from "./cluster.ts";
import { type Hosts, type HostsOptions, startHosts } from "./hosts.ts";
import { LAST_RELEASE, releaseProgram } from "./release.ts";
import { eventually } from "./wait.ts";

/**
 * The second host runs the last release, and the others today's build. That release forms the
 * cluster, because a new cluster refuses its nodes.
 */
export async function startWithOldWorker(options: HostsOptions): Promise<Hosts> {
  const hosts = await startHosts({ ...options, program: await releaseProgram(LAST_RELEASE) });
  try {
    await hosts.init();
    for (const host of hosts.nodes.toSpliced(1, 1)) {
      await host.stop();
      host.program = SKEPD;
      await host.start();
    }
    await eventually("all nodes are ready", 60_000, async () => {
      const states = await hosts.first.dockerOk("node", "ls", "--format", "{{.Status}}");
      return states.split("\n").every((state) => state === "Ready");
    });
    return hosts;
  } catch (error) {
    hosts.stop();
    throw error;
  }
}
