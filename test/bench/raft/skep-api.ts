/** Real managers, written to as every client does: over HTTP, at the socket of the leader's skepd. */
import { Agent, request } from "node:http";
import { TestCluster } from "../../lib/cluster.ts";

export interface SkepApi {
  /** Creates a config with a new name, as `docker config create` does. */
  put(bytes: number): Promise<void>;
  /** Counts the configs that the cluster has. */
  stored(): Promise<number>;
  stop(): Promise<void>;
}

export async function startSkepApi(managers: number): Promise<SkepApi> {
  const cluster = await TestCluster.start({ managers, workers: 0 });
  const leader = await cluster.leader();
  const agent = new Agent({ keepAlive: true, maxFreeSockets: Number.POSITIVE_INFINITY });
  const options = {
    agent,
    socketPath: leader.plan.socket,
    method: "POST",
    path: "/configs/create",
    headers: { "Content-Type": "application/json" },
  };
  let names = 0;
  const put = (bytes: number): Promise<void> =>
    new Promise((resolve, reject) => {
      const config = { Name: `k${names++}`, Data: Buffer.alloc(bytes).toString("base64") };
      const outgoing = request(options, (answer) => {
        let text = "";
        answer.on("data", (chunk) => {
          text += chunk;
        });
        answer.on("error", reject).on("end", () => {
          if (answer.statusCode === 201) resolve();
          else reject(new Error(`Skep answered a write with ${answer.statusCode}: ${text}`));
        });
      });
      outgoing.on("error", reject).end(JSON.stringify(config));
    });
  return {
    put,
    stored: async () => (await leader.api<unknown[]>("/configs")).length,
    stop: () => {
      agent.destroy();
      return cluster.stop();
    },
  };
}
