import { expect, test } from "vitest";
import { parseSitesOrder } from "./orders.ts";
import { wantedServers } from "./plan-servers.ts";

test("during a change of port, each task gets requests where its own spec says", () => {
  const target = { port: 81, protocol: "h2c" };
  const { detours } = parseSitesOrder(
    {
      kind: "site",
      id: "web",
      name: "web",
      detours: [
        { tasks: ["old"], ...target, instead: { port: 80, protocol: "http" } },
        { tasks: ["older"], ...target },
        { tasks: ["new"], port: 82, protocol: "h2c" },
      ],
    },
    "web",
  );
  const members = ["older", "old", "new"].map((taskId, at) => ({
    taskId,
    ready: true,
    hostAddr: "",
    addresses: [`10.0.0.${at + 1}`],
  }));
  const servers = wantedServers({ pool: target, isOrdered: true, members, detours }, []);
  expect(servers.map(({ address, options }) => [address, options.includes("h2")])).toEqual([
    ["10.0.0.2:80", false],
    ["10.0.0.3:81", true],
  ]);
});
