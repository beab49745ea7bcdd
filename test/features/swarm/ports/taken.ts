/** A port that another program has opens once that program gives it up. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, expect, onTestFinished, test } from "vitest";
import type { Host } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "../site.ts";
import { allAnswer, PROTOCOLS, publish, server } from "./programs.ts";

const HOLDER = `
  const [port, address] = [Number(process.argv[1]), process.argv[2]];
  require("dgram").createSocket(address === "::" ? "udp6" : "udp4").bind(port, address, () => {
    require("net").createServer((socket) => socket.on("error", () => {}).end("holder"))
      .listen(port, address, () => console.log("bound"));
  });
  process.stdin.on("end", () => process.exit()).resume();
`;

/** Returns the function that gives the port up. */
async function hold({ station }: Host, port: number, address = "::"): Promise<() => void> {
  const [nsenter = "", ...words] = [
    ...station.enter,
    process.execPath,
    "-e",
    HOLDER,
    `${port}`,
    address,
  ];
  const child = spawn(nsenter, words, { stdio: ["pipe", "pipe", "inherit"] });
  const giveUp = (): void => void child.stdin.end();
  onTestFinished(giveUp);
  await once(child.stdout, "data");
  return giveUp;
}

export function takenPorts(site: Site): void {
  afterAll(() => site.removeServices());

  const answers = ({ address }: Host, port: number, expected: string): Promise<void> =>
    allAnswer(
      site.hosts.client,
      PROTOCOLS.map((protocol) => ({ protocol, address, port, expected })),
    );

  test.skipIf(ON_SWARM)("opens in ingress mode", async ({ annotate }) => {
    const { manager, worker } = site;
    const giveUp = await hold(worker, 8400);
    await site.create("late", ...on(manager), ...publish(8400, 80), ...server("late", 80));
    await answers(manager, 8400, "late:80");
    const theirs = { protocol: "tcp", address: worker.address, port: 8400 } as const;
    await allAnswer(site.hosts.client, [{ ...theirs, expected: "holder" }]);
    const from = performance.now();
    giveUp();
    await answers(worker, 8400, "late:80");
    await annotate(`open after ${Math.round(performance.now() - from)} ms`);
  });

  test.skipIf(ON_SWARM)(
    "is open beside a listener on loopback, which keeps its address",
    async () => {
      const { manager, worker } = site;
      await hold(worker, 8402, "127.0.0.1");
      await site.create("beside", ...on(manager), ...publish(8402, 80), ...server("beside", 80));
      await answers(worker, 8402, "beside:80");
      await allAnswer(worker.station, [
        { protocol: "tcp", address: "127.0.0.1", port: 8402, expected: "holder" },
        { protocol: "tcp", address: worker.address, port: 8402, expected: "beside:80" },
      ]);
    },
  );

  test("opens in host mode, where tasks fail meanwhile", LONG, async ({ annotate }) => {
    const { manager, worker } = site;
    const giveUp = await hold(worker, 8401);
    await site.create("own", ...on(worker), ...publish(8401, 80, "host"), ...server("own", 80));
    const errors = await eventually("a task has failed", WAIT_MS, async () => {
      const text = await manager.dockerOk(
        "service",
        "ps",
        "--no-trunc",
        "--format",
        "{{.Error}}",
        "own",
      );
      return text === "" ? undefined : text;
    });
    expect(errors).toContain("address already in use");
    const from = performance.now();
    giveUp();
    await answers(worker, 8401, "own:80");
    await annotate(`open after ${Math.round(performance.now() - from)} ms`);
  });
}
