/** Measures an attack's effects on the rest of the cluster. */
import type { TestCluster, TestNode } from "../lib/cluster.ts";

const PAUSE_MS = 50;

export interface Steadiness {
  /** Milliseconds, sorted. */
  readonly writesMs: readonly number[];
  readonly failures: readonly string[];
  readonly elections: number;
  /** Agents that had to reconnect. */
  readonly lostSessions: number;
  readonly notReady: readonly string[];
}

interface RaftStatus {
  readonly Elections: number;
}
interface Node {
  readonly Description: { readonly Hostname: string };
  readonly Status: { readonly State: string };
}

/**
 * @param attack calls `write` while it goes on, since the other writes may all wait for its end
 * @param attacker a node whose own failures do not count
 */
export async function whileAttacked(
  cluster: TestCluster,
  attack: (write: () => Promise<number>) => Promise<void>,
  attacker?: TestNode,
): Promise<Steadiness> {
  const leader = await cluster.leader();
  const others = cluster.nodes.filter((node) => node !== attacker);
  const before = { elections: await elections(cluster), sessions: sessions(others) };
  const [writesMs, failures, notReady] = [[] as number[], [] as string[], new Set<string>()];
  let over = false;
  const watching = (async () => {
    for (let i = 0; !over; i++) {
      try {
        writesMs.push(await timeWrite(leader, `attacked-${before.sessions}-${i}`));
        for (const { Description, Status } of await leader.api<readonly Node[]>("/nodes")) {
          const { Hostname } = Description;
          if (Status.State !== "ready" && Hostname !== attacker?.name) notReady.add(Hostname);
        }
      } catch (error) {
        failures.push(String(error));
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  })();
  await attack(() => timeWrite(leader, `amid-${before.sessions}`));
  over = true;
  await watching;
  return {
    writesMs: writesMs.sort((a, b) => a - b),
    failures,
    elections: (await elections(cluster)) - before.elections,
    lostSessions: sessions(others) - before.sessions,
    notReady: [...notReady],
  };
}

async function timeWrite(leader: TestNode, Name: string): Promise<number> {
  const since = performance.now();
  const body = { Name, Data: "eA==", Labels: {} };
  const { ID } = await leader.api<{ ID: string }>("/configs/create", { method: "POST", body });
  const elapsedMs = performance.now() - since;
  await leader.api(`/configs/${ID}`, { method: "DELETE" });
  return elapsedMs;
}

async function elections(cluster: TestCluster): Promise<number> {
  const managers = cluster.nodes.filter(({ plan }) => plan.role === "manager");
  const all = await Promise.all(
    managers.map((node) => node.api<RaftStatus>("/skep/v1/raft/status")),
  );
  return all.reduce((sum, { Elections }) => sum + Elections, 0);
}

function sessions(nodes: readonly TestNode[]): number {
  const established = /session established/g;
  return nodes.reduce((sum, node) => sum + (node.log().match(established)?.length ?? 0), 0);
}
