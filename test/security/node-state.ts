/** Checks that managers still record a node's state. */
import type { TestNode } from "../lib/cluster.ts";
import { eventually } from "../lib/wait.ts";

const SOON_MS = 10_000;

/** Pauses the agent until the node is down, then waits until it is ready. */
export async function stateIsFollowed(manager: TestNode, node: TestNode): Promise<void> {
  const shows = (state: string): Promise<unknown> =>
    eventually(`${node.name} is ${state}`, SOON_MS, async () => {
      const format = ["--format", "{{.Status.State}}"];
      return (await manager.dockerOk("node", "inspect", ...format, node.name)) === state;
    });
  node.kill("SIGSTOP");
  try {
    await shows("down");
  } finally {
    node.kill("SIGCONT");
  }
  await shows("ready");
}
