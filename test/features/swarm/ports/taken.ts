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
  const port = Number(process.argv[1]);
  require("dgram").createSocket("udp6").bind(port, () => {
    require("net").createServer((socket) => socket.on("error", () => {}).end("holder"))
      .listen(port, () => console.log("bound"));
  });
  process.stdin.on("end", () => process.exit()).resume();
`;

/** Returns the function that gives the port up. */
async function hold({ station }: Host, port: number): Promise<() => void> {
  const [nsenter = "", ...words] = [...station.enter, process.execPath, "-e", HOLDER, `${port}`];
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
