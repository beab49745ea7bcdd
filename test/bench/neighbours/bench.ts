/** Measures what the change of one published service costs a host, by the number of its other containers. */
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { processesOf } from "../../lib/hosts/processes.ts";
import { type Host, startHosts } from "../../lib/hosts.ts";
import { flag, whole, wholes } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";

const METHOD = `
One host runs more and more containers with published ports. At each number, one more published
service, on an overlay of its own, is created, updated and removed. The benchmark counts the runs
of nft in containers, which should not depend on the other containers. The CPU time is that of
skepd and the programs that it starts, with all that they do for the other containers meanwhile.
`;

/** The ingress network has 254 addresses, and each service takes one too. */
const REPLICAS = 10;
const PORT = 8000;
const BOUND_MS = 600_000;
/** The old container goes after the new one answers. */
const SETTLE_MS = 1_000;
const RUNS = "/run/nft-runs";

interface Cost {
  readonly nftRuns: number;
  /** With the programs that skepd has started. */
  readonly cpuMs: number;
}

/** skepd has found `nft` for the host's own tables already. It looks in the PATH for a container's. */
function countRuns(host: Host): void {
  writeFileSync(host.file(RUNS), "");
  const script = `#!/bin/sh\necho >> ${RUNS}\nexec /usr/sbin/nft "$@"\n`;
  writeFileSync(host.file("/usr/local/sbin/nft"), script, { mode: 0o755 });
}

async function costOf(host: Host, work: () => Promise<unknown>): Promise<Cost> {
  const read = (): Cost => {
    const { cpuMs, exitedCpuMs } = processesOf(host).find(({ name }) => name === "skepd");
    return { nftRuns: readFileSync(host.file(RUNS)).length, cpuMs: cpuMs + exitedCpuMs };
  };
  const before = read();
  await work();
  const after = read();
  return { nftRuns: after.nftRuns - before.nftRuns, cpuMs: after.cpuMs - before.cpuMs };
}

function specOf(Name: string, network: string, port: number, Replicas: number, Hostname?: string) {
  return {
    Name,
    TaskTemplate: {
      ContainerSpec: { Image: WEB_IMAGE, Hostname },
      Networks: [{ Target: network }],
    },
    Mode: { Replicated: { Replicas } },
    EndpointSpec: { Ports: [{ TargetPort: 8080, PublishedPort: port }] },
  };
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: {
    containers: wholes("the numbers of other containers, rising, up to 220", [20, 200]),
    rounds: whole("how often the service changes", 5),
    checks: flag("also measures the periodic check that follows; a second for each container"),
  },
  async run({ containers, rounds, checks }, run) {
    const hosts = run.keep(await startHosts({ count: 1 }));
    const host = hosts.first;
    hosts.image();
    await hosts.init();
    const api = new ApiClient(targetFrom(host.host));
    const post = (path: string, body: object, query = {}): Promise<unknown> =>
      api.call(path, { method: "POST", body, query: { ...query, resolveImage: "never" } });
    for (const Name of ["others", "own"])
      await post("/networks/create", { Name, Driver: "overlay" });
    const running = (count: number): Promise<unknown> =>
      eventually(`${count} tasks run`, BOUND_MS, async () => {
        await pause(SETTLE_MS);
        const services = await api.call("/services?status=true");
        return services.reduce((sum, one) => sum + one.ServiceStatus.RunningTasks, 0) === count;
      });
    const serve = async (
      write: (spec: object) => Promise<unknown>,
      name: string,
    ): Promise<void> => {
      await write(specOf("changed", "own", PORT, 1, name));
      await eventually(`${name} answers`, BOUND_MS, async () => {
        return (await hosts.client.curl(`http://${host.address}:${PORT}/cgi-bin/whoami`)).includes(
          name,
        );
      });
      await pause(SETTLE_MS);
    };
    const create = (spec: object): Promise<unknown> => post("/services/create", spec);
    const update = async (spec: object): Promise<unknown> => {
      const { Version } = await api.call("/services/changed");
      return post("/services/changed/update", spec, { version: Version.Index });
    };
    const remove = async (others: number): Promise<void> => {
      await api.call("/services/changed", { method: "DELETE" });
      await running(others);
    };

    console.log(
      `\nMeans of ${rounds} rounds: runs of nft in containers, and skepd's CPU with its children.\n`,
    );
    console.log("| other containers | create | update | remove | the next check |");
    console.log("| --- | --- | --- | --- | --- |");
    let others = 0;
    for (const wanted of containers) {
      for (; others < wanted; others += REPLICAS) {
        await create(specOf(`other-${others}`, "others", PORT + 1 + others, REPLICAS));
        await running(others + REPLICAS);
      }
      run.note(`${others} other containers run`);
      countRuns(host);
      // See container-checks-loop.ts.
      const awaitCheck = (): Promise<void> => pause((others + 6) * 1_000);
      // The first check reads every new container.
      await awaitCheck();
      const costs: Cost[][] = [[], [], []];
      for (let round = 0; round < rounds; round++) {
        costs[0].push(await costOf(host, () => serve(create, `created-${round}`)));
        costs[1].push(await costOf(host, () => serve(update, `updated-${round}`)));
        costs[2].push(await costOf(host, () => remove(others)));
      }
      if (checks) costs.push([await costOf(host, awaitCheck)]);
      const cells = costs.map((some) => {
        const mean = (what: keyof Cost): number =>
          some.reduce((sum, one) => sum + one[what], 0) / some.length;
        return `${mean("nftRuns").toFixed(1)} runs, ${mean("cpuMs").toFixed(0)} ms`;
      });
      console.log(`| ${[others, ...cells].join(" | ")} |`);
    }
  },
});
