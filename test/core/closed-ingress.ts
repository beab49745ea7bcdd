/** Two services that publish ports and share no network. It runs in test/e2e/networks.test.ts. */
import { expect, onTestFinished } from "vitest";
import { WEB_IMAGE } from "../lib/engine.ts";
import type { Host, Hosts } from "../lib/hosts.ts";
import { eventually } from "../lib/wait.ts";

const BOUND_MS = 90_000;

/** The service web publishes a port, and has a task on each host. */
interface World {
  readonly hosts: Hosts;
  readonly swarm: (...args: string[]) => Promise<string>;
  readonly running: (service: string, count: number) => Promise<boolean>;
  readonly inTask: (host: Host, service: string, command: string) => Promise<string>;
}

export async function unrelatedServices({ hosts, swarm, running, inTask }: World): Promise<void> {
  const store = [
    "--name",
    "store",
    "-p",
    "8102:8080",
    "-p",
    "mode=host,published=8103,target=9000",
  ];
  store.push("--constraint", `node.hostname==${hosts.first.name}`, "--stop-signal", "SIGKILL");
  const serve = "httpd -p 9000 -h /www && exec httpd -f -p 8080 -h /www";
  const create = ["service", "create", "--detach", "--no-resolve-image", "--quiet"];
  await swarm(...create, ...store, WEB_IMAGE, "sh", "-c", serve);
  onTestFinished(async () => void (await swarm("service", "rm", "store")));
  await running("store", 1);
  const ofTask = ["inspect", "--format", "{{index (index .NetworksAttachments 0).Addresses 0}}"];
  const [address] = (await swarm(...ofTask, await swarm("service", "ps", "-q", "store"))).split(
    "/",
  );
  /** Asks from a task on the store's host, and from one on another host. */
  const reaches = async (port: number): Promise<string> => {
    const connect = `nc -w 2 ${address} ${port} -e true && echo yes || echo no`;
    const askers = [hosts.first, hosts.node(1)];
    return (await Promise.all(askers.map((host) => inTask(host, "web", connect)))).join();
  };
  const comesTo = (port: number, answers: string): Promise<boolean> =>
    eventually(`port ${port}: ${answers}`, BOUND_MS, async () => (await reaches(port)) === answers);
  await comesTo(8080, "yes,yes");
  expect(await reaches(9000)).toBe("no,no");
  const hostPort = `http://${hosts.first.address}:8103/`;
  expect(await hosts.client.run("curl", "-s", "--max-time", "30", hostPort)).toMatchObject({
    code: 0,
  });
  await hosts.first.skepOk("settings", "set", "network-ingress", "open");
  await comesTo(9000, "yes,yes");
  await hosts.first.skepOk("settings", "set", "network-ingress", "closed");
  await comesTo(9000, "no,no");
}
