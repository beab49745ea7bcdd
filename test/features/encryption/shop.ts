/** A plain cluster of the previous release, with a site, a published port and an attached container. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isEncrypted } from "../../../shared/domain/network/encrypted.ts";
import { namespaceOf } from "../../lib/datagrams.ts";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../../lib/engine.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import type { Client } from "./load.ts";

export const READY_MS = 120_000;
const SITE = "shop.test";
/** The datagram that fills a packet of a plain network. */
const FULL_BYTES = 1422;

/** @param back the settings of the network `back`, as YAML */
const stackFile = (back: string): string => `
services:
  web:
    image: ${WEB_IMAGE}
    networks: [default, back]
    deploy: {mode: global}
  site:
    image: ${WEB_IMAGE}
    ports: ["8000:8080"]
    networks: [fast]
    deploy:
      labels: {skep.http: "${SITE}:8080"}
      placement: {constraints: [node.hostname == host-2]}
networks:
  default: {attachable: true}
  back: ${back}
  fast: {driver_opts: {encrypted: "false"}}
`;

export class Shop {
  readonly #hosts: Hosts;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  /** Returns the arguments of `skep` or `docker`. */
  deploying(back = "{}"): readonly string[] {
    const file = join(this.#hosts.folder, "shop.yaml");
    writeFileSync(file, stackFile(back));
    return ["stack", "deploy", "--resolve-image", "never", "-c", file, "shop"];
  }

  async open(): Promise<void> {
    const { first, nodes } = this.#hosts;
    await first.dockerOk(...this.deploying());
    for (const host of nodes) await this.webOn(host);
    const guest = ["--name", "guest", "--network", "shop_default", BUSYBOX_IMAGE, "sleep", "9999"];
    await first.dockerOk("run", "--detach", ...guest);
  }

  webOn(host: Host): Promise<string> {
    const filter = "label=com.docker.swarm.service.name=shop_web";
    return eventually(`${host.name} runs shop_web`, READY_MS, async () => {
      return (await host.engine("ps", "-q", "--filter", filter)).split("\n")[0] || undefined;
    });
  }

  async enter(host: Host, container: string): Promise<readonly string[]> {
    const pid = await host.engine("inspect", "-f", "{{.State.Pid}}", container);
    return ["nsenter", `--net=${namespaceOf(host, pid)}`];
  }

  async #addressOf(host: Host, network: string): Promise<string> {
    const id = await this.#hosts.first.dockerOk("network", "inspect", "-f", "{{.Id}}", network);
    const format = "{{json .NetworkSettings.Networks}}";
    const all = JSON.parse(await host.engine("inspect", "-f", format, await this.webOn(host)));
    return all[Object.keys(all).find((name) => name.includes(id.slice(0, 12))) ?? ""].IPAddress;
  }

  /** Flows from a container of the first host to the echoes in the task of `to`. */
  async between(container: string, to: Host, network: string, name: string): Promise<Client> {
    const address = await this.#addressOf(to, network);
    return {
      enter: await this.enter(this.#hosts.first, container),
      flows: {
        [`${name}, one TCP connection`]: `tcp://${address}`,
        [`${name}, full datagrams`]: `udp://${address}/${FULL_BYTES}`,
        [`${name}, datagrams of 8 KB`]: `udp://${address}/8000`,
      },
    };
  }

  /** Visitors come to the first host, and the site's task is on the second. */
  visitors(): Client {
    const { client, first } = this.#hosts;
    const flows = {
      "the site": `https://${first.address}/#${SITE}`,
      "the published port": `http://${first.address}:8000/`,
    };
    return { enter: client.enter, flows };
  }

  /** Lists the containers of the hosts, each with the time of its start. */
  async containers(hosts: readonly Host[]): Promise<readonly string[]> {
    const lists = hosts.map(async (host) => {
      const ids = (await host.engine("ps", "-q")).split("\n");
      return host.engine("inspect", "-f", "{{.Name}} {{.State.StartedAt}}", ...ids);
    });
    return (await Promise.all(lists)).flatMap((text) => text.split("\n")).sort();
  }

  async encryptedNetworks(): Promise<readonly string[]> {
    const all = await this.#hosts.first.api<{ Name: string; Options?: object }[]>("/networks");
    return all.flatMap(({ Name, Options }) => (isEncrypted({ Options }) ? Name : [])).sort();
  }
}
