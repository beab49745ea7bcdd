/** A task on each host that asks for names on an attachable network. */
import { expect } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { type Site, WAIT_MS } from "../site.ts";

export const NETWORK = "named";
const DIG = "dig +time=2 +tries=1 +noall +comments +answer @127.0.0.11";

/** The sorted data of the records. Without records: the status, such as NOERROR. */
type Answers = Readonly<Record<string, string>>;

export class Askers {
  readonly #site: Site;
  readonly #pids = new Map<Host, string>();

  constructor(site: Site) {
    this.#site = site;
  }

  async start(): Promise<void> {
    const site = this.#site;
    await site.manager.dockerOk("network", "create", "-d", "overlay", "--attachable", NETWORK);
    await site.create("asker", "--mode", "global", "--network", NETWORK, WEB_IMAGE);
    await site.running("asker", site.hosts.nodes.length);
    for (const host of site.hosts.nodes) {
      this.#pids.set(host, await pidOf(host, await site.container(host, "asker")));
    }
  }

  /** @param questions arguments of dig, such as `web AAAA` or `-x 10.0.1.3` */
  ask(host: Host, questions: readonly string[]): Promise<Answers> {
    return askFrom(host, this.#pids.get(host) ?? "", questions);
  }

  /** Waits until the host's asker gets these answers. */
  async get(host: Host, expected: Answers): Promise<void> {
    await eventually(`${host.name} has the answers`, WAIT_MS, async () => {
      expect(await this.ask(host, Object.keys(expected))).toEqual(expected);
      return true;
    });
  }

  /** What an asker hears over UDP and TCP when names work. */
  async working(): Promise<Answers> {
    const address = await virtualAddress(this.#site, "asker");
    return { asker: address, "+tcp asker": address };
  }
}

export function pidOf(host: Host, container: string): Promise<string> {
  return host.engine("inspect", "--format", "{{.State.Pid}}", container);
}

export async function virtualAddress({ manager }: Site, service: string): Promise<string> {
  const format = "{{range .Endpoint.VirtualIPs}}{{.Addr}}{{end}}";
  const address = await manager.dockerOk("service", "inspect", "--format", format, service);
  return address.split("/")[0] ?? "";
}

/** Asks from the network namespace of a container's process. */
export async function askFrom(
  host: Host,
  pid: string,
  questions: readonly string[],
): Promise<Answers> {
  const script = questions.map((question) => `${DIG} ${question}; echo =====`).join("\n");
  const printed = await host.runOk("nsenter", "--target", pid, "--net", "sh", "-c", script);
  const parts = printed.split("=====");
  return Object.fromEntries(questions.map((question, at) => [question, answerIn(parts[at] ?? "")]));
}

function answerIn(printed: string): string {
  const records = [...printed.matchAll(/^[^;\s]\S*\s+\d+\s+IN\s+\S+\s+(\S+)$/gm)];
  const data = records.map(([, one]) => one).sort();
  return data.join(" ") || (/status: (\w+)/.exec(printed)?.[1] ?? "no answer");
}
