/** Plans the local cluster and the example service. */
import { join } from "node:path";
import { CONTROL_PORT, METRICS_PORT, RAFT_PORT } from "../../shared/domain/nodes/default-ports.ts";
import type { Mount, ServiceSpec } from "../../shared/domain/spec.ts";

export interface LocalNode {
  readonly name: string;
  readonly role: "manager" | "worker";
  readonly address: string;
  readonly socket: string;
  readonly dataRoot: string;
  readonly execRoot: string;
  readonly logFile: string;
  readonly metricsAddr: string;
  readonly flags: readonly string[];
}

export interface LocalPlan {
  readonly folder: string;
  readonly nodes: readonly LocalNode[];
  /** Must be free before the start. */
  readonly ports: readonly NeededPort[];
}

export interface NeededPort {
  readonly host: string;
  readonly port: number;
  readonly why: string;
  /** The option that chooses another. */
  readonly option: string;
}

export interface LocalOptions {
  readonly folder: string;
  readonly managers: number;
  readonly workers: number;
  /** The nodes' addresses without the last byte, like 127.0.1. */
  readonly prefix: string;
  /** undefined: the process runtime. */
  readonly engine: string | undefined;
  readonly redis: string | undefined;
  /** undefined: no example service. */
  readonly servicePort: number | undefined;
}

export function planLocal(options: LocalOptions): LocalPlan {
  const nodes: LocalNode[] = [];
  const total = options.managers + options.workers;
  for (let n = 1; n <= total; n++) nodes.push(planNode(n, options));
  return { folder: options.folder, nodes, ports: nodes.flatMap((node) => portsOf(node, options)) };
}

function portsOf(node: LocalNode, { engine, servicePort }: LocalOptions): readonly NeededPort[] {
  const { address: host, name } = node;
  const subnet = "--subnet N, and a --folder of its own";
  const ports = [{ host, port: METRICS_PORT, why: `${name}'s metrics`, option: subnet }];
  if (node.role === "manager") {
    ports.unshift(
      { host, port: CONTROL_PORT, why: `${name}'s control port`, option: subnet },
      { host, port: RAFT_PORT, why: `${name}'s Raft port`, option: subnet },
    );
  }
  // An engine chooses its containers' ports.
  if (engine === undefined && servicePort !== undefined) {
    ports.push({ host, port: servicePort, why: "the example service", option: "--port N" });
  }
  return ports;
}

function planNode(n: number, options: LocalOptions): LocalNode {
  const role = n <= options.managers ? "manager" : "worker";
  const name = role === "manager" ? `manager-${n}` : `worker-${n - options.managers}`;
  const home = join(options.folder, name);
  const address = `${options.prefix}.${n}`;
  const socket = join(home, "skep.sock");
  const dataRoot = join(home, "data");
  const execRoot = join(home, "run");
  const metricsAddr = `${address}:${METRICS_PORT}`;
  const flags = [
    ["--host", `unix://${socket}`],
    ["--data-root", dataRoot],
    ["--exec-root", execRoot],
    ["--hostname", name],
    ["--metrics-addr", metricsAddr],
    ["--engine", options.engine ?? "none"],
    ["--runtime", options.engine === undefined ? "process" : "docker"],
    ["--swarm-default-advertise-addr", address],
    ["--label", `local.node=${name}`],
    ["--usage-interval", "2s"],
    ["--raft-port", String(RAFT_PORT)],
    ["--log-format", "text"],
    // Ignore the machine's own skepd.
    ["--config-file", join(home, "skepd.json")],
    ...(options.redis === undefined ? [] : [["--redis", options.redis]]),
  ].flat();
  const logFile = join(home, "skepd.log");
  return { name, role, address, socket, dataRoot, execRoot, logFile, metricsAddr, flags };
}

const SERVER_PORT = 8080;

export interface ExampleInput {
  readonly image: string;
  /** undefined: the image's own. */
  readonly command: readonly string[] | undefined;
  readonly mounts: readonly Mount[];
  readonly replicas: number;
  readonly port: number;
  /** Containers of one engine share a network, so each gets a host port instead of the mesh's. */
  readonly mesh: boolean;
}

export function exampleService(input: ExampleInput): ServiceSpec {
  return {
    Name: "web",
    Labels: { "prometheus.scrape": "false" },
    TaskTemplate: {
      ContainerSpec: {
        Image: input.image,
        ...(input.command === undefined ? {} : { Command: input.command }),
        Mounts: input.mounts,
        Env: ["TASK_NAME={{.Task.Name}}", "NODE_NAME={{.Node.Hostname}}"],
        StopGracePeriod: 5_000_000_000,
      },
      RestartPolicy: { Condition: "any", Delay: 1_000_000_000 },
    },
    Mode: { Replicated: { Replicas: input.replicas } },
    EndpointSpec: {
      Ports: [
        input.mesh
          ? {
              Protocol: "tcp",
              TargetPort: SERVER_PORT,
              PublishedPort: input.port,
              PublishMode: "ingress",
            }
          : { Protocol: "tcp", TargetPort: SERVER_PORT, PublishMode: "host" },
      ],
    },
  };
}
