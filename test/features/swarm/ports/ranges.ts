/** Ranges of thousands of ports, as telephony has them. */
import { afterEach, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { LONG } from "../../../lib/later.ts";
import { ON_SWARM, on, type Site } from "../site.ts";
import { allAnswer, type Cell, server, wrongOf } from "./programs.ts";

const RANGE = "16384-32768";
const SAMPLES = [16_384, 25_000, 32_768];

export function ranges(site: Site): void {
  afterEach(() => site.removeServices());

  const cellsOf = (protocol: Cell["protocol"], name: string, shift = 0): readonly Cell[] =>
    [site.worker.address, site.guarded.address, site.manager.address6].flatMap((address) =>
      SAMPLES.map((port) => ({
        protocol,
        address,
        port: port + shift,
        expected: `${name}:${port}`,
      })),
    );
  const inspect = (format: string, service: string): Promise<string> =>
    site.manager.dockerOk("service", "inspect", "--format", format, service);

  test.skipIf(ON_SWARM)("of 16,385 UDP ports answers on every node", LONG, async () => {
    const { manager, worker, hosts } = site;
    const flags = [...on(worker), "--publish", `${RANGE}:${RANGE}/udp`];
    await site.create("rtp", ...flags, ...server("rtp", 16_383, ...SAMPLES));
    await allAnswer(hosts.client, cellsOf("udp", "rtp"));
    const before = { protocol: "udp", address: worker.address, port: 16_383 } as const;
    expect(await wrongOf(hosts.client, [{ ...before, expected: "ECONNREFUSED" }])).toEqual([]);
    const counts = "{{len .Endpoint.Ports}} {{len .Endpoint.Spec.Ports}}";
    expect(await inspect(counts, "rtp")).toBe("16385 16385");
    expect(await manager.dockerOk("service", "ls")).toContain(`*:${RANGE}->${RANGE}/udp`);
  });

  test.skipIf(ON_SWARM)("by TCP and UDP is deployed, updated and rolled back", LONG, async () => {
    const { manager, hosts } = site;
    const deploy = (name: string): Promise<string> => {
      const command = server(name, ...SAMPLES).slice(3);
      const rtp = {
        ...{ image: BUSYBOX_IMAGE, command, volumes: ["/:/host:ro"], stop_signal: "SIGKILL" },
        ports: [`${RANGE}:${RANGE}/udp`, `36384-52768:${RANGE}`, "5060:25000/udp"],
        deploy: { replicas: 2, update_config: { monitor: "1s", parallelism: 2 } },
      };
      return site.deploy("phone", JSON.stringify({ services: { rtp } }));
    };
    const answer = (name: string): Promise<void> =>
      allAnswer(hosts.client, [
        ...cellsOf("udp", name),
        ...cellsOf("tcp", name, 20_000),
        { protocol: "udp", address: manager.address, port: 5060, expected: `${name}:25000` },
      ]);
    for (const name of ["one", "two"]) {
      await deploy(name);
      await answer(name);
    }
    await manager.dockerOk("service", "rollback", "--detach", "phone_rtp");
    await answer("one");
    await manager.dockerOk("service", "scale", "--detach", "phone_rtp=3");
    await site.running("phone_rtp", 3);
    expect(await manager.skepOk("service", "ls")).toContain(`*:36384-52768->${RANGE}/tcp`);
    await expect(site.create("other", "-p", "20000:53/udp", BUSYBOX_IMAGE)).rejects.toThrow(
      "port '20000' is already in use by service 'phone_rtp'",
    );
  });
}
