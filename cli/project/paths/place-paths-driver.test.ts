import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { ApiTask } from "../../../shared/domain/api/api-types.ts";
import { lookAtPath } from "../../../shared/node/look-at-path.ts";
import { listenOnSocket } from "../../../shared/node/unix-socket.ts";
import { ApiClient, targetFrom } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";
import { tasksFrom } from "./cluster-facts.ts";
import { placePaths } from "./place-paths-driver.ts";
import { bind, service } from "./testing.ts";

const { signal } = new AbortController();
const NODE = { ID: "m1", Spec: { Role: "manager" }, Status: {} };

/** @param seenBySkepd the folder that skepd's machine has at the project's path */
async function place(seenBySkepd: "app" | "copy") {
  const root = mkdtempSync(join(tmpdir(), "skep-paths-"));
  const folder = join(root, "app");
  for (const name of ["app", "copy"]) mkdirSync(join(root, name));
  writeFileSync(join(root, "elsewhere"), Uint8Array.of(0, 255));
  symlinkSync("../elsewhere", join(folder, "link"));
  writeFileSync(join(folder, "large"), new Uint8Array(1_024_000));
  const answers = {
    "/info": { Swarm: { NodeID: "m1" } },
    "/nodes": [NODE],
    "/skep/v1/volumes": [],
    "/skep/v1/path": await lookAtPath(join(root, seenBySkepd), signal),
  };
  const server = createServer(({ url = "" }, response) => {
    response.writeHead(200, { "Content-Type": "application/json", Connection: "close" });
    response.end(JSON.stringify(answers[url.split("?")[0]]));
  });
  await listenOnSocket(server, join(root, "skep.sock"));
  onTestFinished(() => {
    server.close();
    rmSync(root, { recursive: true });
  });
  const api = new ApiClient(targetFrom(`unix://${root}/skep.sock`));
  const mounts = ["link:/a:ro", "large:/b:ro", "data:/c"].map((one) => bind(`${folder}/${one}`));
  const spec = { Networks: [], Secrets: [], Configs: [], Services: [service(mounts)] };
  const project = { stack: "shop", folder, spec, running: [], dryRun: false };
  const placed = await placePaths({ api: () => api, signal } as CliContext, project);
  return { ...placed, names: readdirSync(folder).sort() };
}

test("sends the file behind a link, keeps a large one here, and makes nothing", async () => {
  const { spec, remarks, names } = await place("app");
  expect(spec.Configs).toMatchObject([{ Data: "AP8=" }]);
  const said = remarks.map(({ verdict, path }) => `${verdict} ${path.at(-1)}`);
  expect([said, names]).toEqual([
    ["notice 1", "notice 2"],
    ["large", "link"],
  ]);
});

test("does not take a unix socket for proof that skepd has the project", async () => {
  const { spec, remarks } = await place("copy");
  expect(spec.Configs).toHaveLength(1);
  expect(spec.Services[0].TaskTemplate.ContainerSpec.Mounts.at(-1).Type).toBe("volume");
  expect(remarks.map(({ verdict }) => verdict)).toEqual(["lost", "notice"]);
});

test("tells a slot's current task from its history, and a rejected one from one that ran", () => {
  const task = (day: number, Slot: number, State: string, DesiredState: string): ApiTask => ({
    ID: "",
    ServiceID: "s",
    Slot,
    CreatedAt: `2026-01-0${day}T00:00:00Z`,
    DesiredState,
    Status: { State, ...(State !== "rejected" && { ContainerStatus: { ContainerID: "c" } }) },
  });
  const tasks = [
    task(1, 1, "failed", "shutdown"),
    task(2, 1, "running", "running"),
    task(3, 2, "rejected", "shutdown"),
  ];
  expect(tasksFrom(tasks, []).map(({ outcome, isCurrent }) => [outcome, isCurrent])).toEqual([
    ["never", true],
    ["well", true],
    ["ran", false],
  ]);
});
