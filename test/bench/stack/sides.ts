/** How each side deploys and removes a stack. */
import { mkdirSync, writeFileSync } from "node:fs";
import type { ApiClient } from "../../../cli/connection/api-client.ts";
import { SKEP } from "../../lib/cluster.ts";
import { WEB_IMAGE } from "../../lib/engine.ts";
import type { Host } from "../../lib/hosts.ts";
import { type Container, type Containers, engineOf, SERVICE_LABEL } from "./containers.ts";
import { type Service, type Stack, stackFile, WITH_DATA } from "./draw.ts";

export interface Deployer {
  deploy(version: number): Promise<unknown>;
  /** Only the engine alone needs to be told. */
  replace?(killed: Container): Promise<unknown>;
  remove(): Promise<unknown>;
}

const COMMAND_MS = 900_000;
const method = "POST";

export function commandLine(cli: "docker" | "skep", host: Host, stack: Stack): Deployer {
  const folder = `/srv/${stack.name}`;
  const file = `${folder}/stack.yaml`;
  mkdirSync(host.file(folder), { recursive: true });
  writeFileSync(host.file(`${folder}/text`), "some text\n");
  const [program, up, down] =
    cli === "docker"
      ? [["docker"], ["stack", "deploy"], ["stack", "rm"]]
      : [[process.execPath, SKEP], ["up"], ["down", "--yes"]];
  const run = (...words: readonly string[]): Promise<string> =>
    host.runLong(COMMAND_MS, ...program, "-H", host.host, ...words, stack.name);
  return {
    deploy(version) {
      writeFileSync(host.file(file), stackFile(stack, version));
      return run(...up, "--detach", "-c", file);
    },
    remove: () => run(...down),
  };
}

/** The least that the engines must do: a bridge for each network, and the containers on them. */
export function enginesAlone(hosts: readonly Host[], stack: Stack, seen: Containers): Deployer {
  const engines = hosts.map((host) => ({ engine: engineOf(host), made: new Map() }));
  let turn = 0;
  const slots = stack.services.map((service) =>
    Array.from({ length: service.replicas }, () => {
      return { service, id: "", ...engines[turn++ % engines.length] };
    }),
  );
  type Slot = (typeof slots)[number][number];

  const ensureNetwork = ({ engine, made }: Slot, name: string): Promise<unknown> =>
    made.getOrInsertComputed(name, () => {
      const IPAM = { Config: [{ Subnet: `10.200.${made.size}.0/24` }] };
      return engine.call("/networks/create", { method, body: { Name: name, IPAM } });
    });
  const replace = async (slot: Slot): Promise<void> => {
    const { engine, service, id: old } = slot;
    await Promise.all(service.networks.map((name) => ensureNetwork(slot, name)));
    slot.id = await create(engine, stack, service);
    if (seen.running.some(({ id }) => id === old))
      await engine.call(`/containers/${old}/stop`, { method });
    await engine.call(`/containers/${slot.id}/start`, { method });
  };
  return {
    deploy(version) {
      if (version === 1) return Promise.all(slots.flat().map(replace));
      const inTurns = async (replicas: readonly Slot[]): Promise<void> => {
        for (const slot of replicas) await replace(slot);
      };
      return Promise.all(slots.map(inTurns));
    },
    replace: ({ id }) => replace(slots.flat().find((one) => one.id === id)),
    async remove() {
      const query = { force: true };
      const drop = ({ engine, id }: Container) =>
        engine.call(`/containers/${id}`, { method: "DELETE", query });
      await Promise.all(seen.all.map(drop));
      const networks = engines.flatMap(({ engine, made }) =>
        [...made.keys()].map((name) => engine.call(`/networks/${name}`, { method: "DELETE" })),
      );
      await Promise.all(networks);
    },
  };
}

async function create(engine: ApiClient, stack: Stack, service: Service): Promise<string> {
  const { name, networks, volume } = service;
  const body = {
    Image: WEB_IMAGE,
    Cmd: volume && WITH_DATA,
    Labels: { [SERVICE_LABEL]: `${stack.name}_${name}` },
    HostConfig: { NetworkMode: networks[0], Binds: volume && [`${stack.name}_${volume}:/data`] },
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(networks.map((one) => [one, {}])) },
  };
  return (await engine.call<{ Id: string }>("/containers/create", { method, body })).Id;
}
