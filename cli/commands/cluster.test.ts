import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { Command } from "commander";
import { expect, onTestFinished, test } from "vitest";
import { checkBesideSwarm } from "../../shared/domain/network/beside-swarm.ts";
import { ApiClient, targetFrom } from "../connection/api-client.ts";
import { registerCluster } from "./cluster.ts";

const swarm = {
  controlPorts: [2377],
  dataPathPort: 4789,
  subnets: [],
  hostPorts: [],
  hostSubnets: [],
};

/** Returns the address with which a node beside a Swarm has joined. */
async function join(raftPort: number, ...flags: string[]): Promise<string> {
  let joined = "";
  const server = createServer(async (request, response) => {
    response.setHeader("Content-Type", "application/json");
    if (request.method === "GET") return void response.end('{"Swarm":{}}');
    const { ListenAddr } = await json(request);
    const [listenHost, port] = ListenAddr.split(":");
    const node = { swarm, listenHost, listenPort: Number(port), raftPort, wireguardPort: 7950 };
    try {
      checkBesideSwarm("join", node, { port: 4790, pools: [], ingress: [] });
      joined = ListenAddr;
      response.end();
    } catch ({ message, reason }) {
      response.writeHead(400).end(JSON.stringify({ message, reason }));
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const api = new ApiClient(targetFrom(`tcp://127.0.0.1:${server.address().port}`));
  const program = new Command();
  registerCluster(program, { api: () => api, write: () => {}, note: () => {} });
  await program.parseAsync(["join", "--token", "t", ...flags, "192.0.2.1:2387"], { from: "user" });
  return joined;
}

test("join takes a free port beside a Swarm, unless the user has chosen one", async () => {
  expect(await join(7950)).toBe("0.0.0.0:2387");
  await expect(join(7950, "--listen-addr", "0.0.0.0:2377")).rejects.toThrow("in a Docker Swarm");
});

test("join lists each step on a line of its own if skepd must change too", async () => {
  await expect(join(7946)).rejects.toThrow(/apart:\n- restart skepd with: .*\n- repeat/);
});
