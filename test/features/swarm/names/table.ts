/** Every name that Docker's resolver answers, forward and reverse, from each host. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { ON_SWARM, on, type Site } from "../site.ts";
import { type Askers, NETWORK, virtualAddress } from "./askers.ts";

/** The hosts' own resolver refuses every query. */
const OUTSIDE = "SERVFAIL";
const NO_DATA = "NOERROR";

interface Container {
  readonly name: string;
  readonly id: string;
  readonly address: string;
}

async function inspect(host: Host, container: string): Promise<Container> {
  const format = "{{.Name}} {{.Id}} {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
  const printed = await host.engine("inspect", "--format", format, container);
  const [name = "", id = "", address = ""] = printed.slice(1).split(" ");
  return { name, id: id.slice(0, 12), address };
}

const ownNames = ({ name, id, address }: Container): Record<string, string> => ({
  [name]: address,
  [id]: address,
  [`${id}.${NETWORK}`]: address,
  [`-x ${address}`]: `${name}.${NETWORK}.`,
});

const all = (names: string, answer: string): Record<string, string> =>
  Object.fromEntries(names.split(", ").map((name) => [name, answer]));

export function tableOfNames(site: Site, askers: Askers): void {
  const everywhere = async (expected: Record<string, string>): Promise<void> => {
    for (const host of site.hosts.nodes) await askers.get(host, expected);
  };
  const task = async (host: Host, service: string): Promise<Container> => {
    await site.running(service, 1);
    return inspect(host, await site.container(host, service));
  };

  describe("the resolver answers", () => {
    const boxes: string[] = [];
    const run = async (...flags: readonly string[]): Promise<Container> => {
      const { worker } = site;
      const id = await worker.dockerOk("run", "-d", "--network", NETWORK, ...flags, WEB_IMAGE);
      boxes.push(id);
      return inspect(worker, id);
    };

    beforeAll(async () => {
      const shop = ["--network", `name=${NETWORK},alias=www`, "--hostname", "Till{{.Task.Slot}}"];
      await site.create("shop", ...on(site.guarded), ...shop, WEB_IMAGE);
      const mail = ["--network", `name=${NETWORK},alias=post`, "--hostname", "mx.example.org"];
      await site.create("mail", ...on(site.worker), "--endpoint-mode=dnsrr", ...mail, WEB_IMAGE);
    });
    afterAll(async () => {
      if (boxes.length > 0) await site.worker.dockerOk("rm", "--force", ...boxes);
      await site.manager.dockerOk("service", "rm", "shop", "mail");
    });

    test("the names of services and tasks", async () => {
      const shop = await task(site.guarded, "shop");
      const mail = await task(site.worker, "mail");
      await everywhere({
        ...ownNames(shop),
        ...ownNames(mail),
        ...all(`shop, SHOP, shop., www, www.${NETWORK}`, await virtualAddress(site, "shop")),
        ...all(`tasks.shop, tasks.www, tasks.shop.${NETWORK}`, shop.address),
        ...all(`till1, TILL1, till1.${NETWORK}`, shop.address),
        ...all(`mail, post, tasks.post, mx.example.org, mx.example.org.${NETWORK}`, mail.address),
        ...all("shop AAAA, till1 AAAA, shop MX, mx.example.org MX", NO_DATA),
        ...all("mx, shop.1, tasks.till1, _http._tcp.shop SRV", OUTSIDE),
      });
    });

    test("the names of attached containers", async () => {
      const names = ["--hostname=inner", "--domainname=corp.test", "--network-alias=crate"];
      const box = await run("--name=box", ...names);
      await everywhere({
        ...ownNames(box),
        ...ownNames(await run()),
        ...all(`inner, crate, crate.${NETWORK}`, box.address),
        ...all("inner.corp.test, tasks.box", OUTSIDE),
      });
    });

    test("an attached container's names only while it runs", LONG, async () => {
      const { manager, worker } = site;
      await run("--name=brief");
      await worker.dockerOk("kill", "brief");
      await askers.get(manager, { brief: OUTSIDE });
      await worker.dockerOk("start", "brief");
      const { address } = await inspect(worker, "brief");
      await askers.get(manager, { brief: address });
      if (ON_SWARM) return; // Docker 28 fails to rename a container on an overlay.
      await worker.dockerOk("rename", "brief", "renamed");
      await askers.get(manager, { brief: OUTSIDE, renamed: address });
    });

    test("one host name of several tasks, and host names of nodes", LONG, async () => {
      const { nodes } = site.hosts;
      for (const [name, hostname] of Object.entries({ twins: "twin", own: "{{.Node.Hostname}}" })) {
        const flags = ["--mode=global", "--network", NETWORK, "--hostname", hostname];
        await site.create(name, ...flags, "--endpoint-mode=dnsrr", WEB_IMAGE);
        await site.running(name, nodes.length);
      }
      const addresses = (service: string): Promise<string[]> =>
        Promise.all(
          nodes.map(
            async (one) => (await inspect(one, await site.container(one, service))).address,
          ),
        );
      const own = await addresses("own");
      await everywhere({
        twin: (await addresses("twins")).sort().join(" "),
        ...Object.fromEntries(nodes.map(({ name }, at) => [name, own[at] ?? ""])),
      });
      await site.manager.dockerOk("service", "rm", "twins", "own");
    });

    test.skipIf(ON_SWARM)("no host name in place of a stronger name", LONG, async () => {
      const shop = await task(site.guarded, "shop");
      const names = ["shop", "tasks.shop", shop.name, shop.id, "till1"];
      const expected = await askers.ask(site.manager, names);
      const box = await run("--hostname=till1", ...names.map((name) => `--network-alias=${name}`));
      await site.create(
        "posing",
        ...on(site.worker),
        "--network",
        NETWORK,
        "--hostname=shop",
        WEB_IMAGE,
      );
      const posing = await task(site.worker, "posing");
      await everywhere({ [box.id]: box.address, [posing.id]: posing.address });
      expect(await askers.ask(site.manager, names)).toEqual(expected);
      await site.manager.dockerOk("service", "rm", "posing");
    });
  });
}
