import { describe, expect, test } from "vitest";
import type { PlannedService, PlanReport } from "../../../shared/domain/api/plan-report.ts";
import { environmentFor, refuseOwnServer } from "./client-command.ts";
import { destinationOf } from "./destination.ts";
import { planOfCommand } from "./plan-driver.ts";
import { planText } from "./words.ts";

test.each([
  ["docker", "-H", "tcp://x:1", "ps"],
  ["docker", "--host=tcp://x:1", "ps"],
  ["/usr/bin/docker", "--config", "x", "-c", "prod", "ps"],
  ["docker", "-D", "--context", "prod", "ps"],
  ["skep", "-H", "unix:///x", "service", "ls"],
])("refuses a client that chooses its server: %s %s %s", (...command) => {
  expect(() => refuseOwnServer(command)).toThrow("must not choose its server");
});

test.each([
  ["docker", "stack", "deploy", "-c", "shop.yml", "shop"],
  ["docker", "--log-level", "-H", "service", "ls"],
  ["sh", "-c", "docker service ls"],
])("takes other options: %s %s %s", (...command) => {
  expect(() => refuseOwnServer(command)).not.toThrow();
});

test("passes on the commands that the client's messages advise", async () => {
  const notes = [];
  const api = () => ({ call: async () => ({ ID: "p" }) });
  const context = { api, note: (text) => notes.push(text), signal: new AbortController().signal };
  await planOfCommand(context, [process.execPath, "-e", "console.error('see `skep volume ls`')"]);
  expect(notes.join("")).toContain("see `skep volume ls`");
});

test("the client's environment names no other server", () => {
  const env = { PATH: "/bin", DOCKER_CONTEXT: "prod", DOCKER_TLS_VERIFY: "1", DOCKER_HOST: "x" };
  expect(environmentFor(env, "/s")).toEqual({
    ...{ PATH: "/bin", DOCKER_HOST: "unix:///s", SKEP_HOST: "unix:///s", SKEP_PLAN: "1" },
  });
});

test.each([
  ["GET", "/services", "plan"],
  ["GET", "/networks/shop", "plan"],
  ["GET", "/skep/v1/rebalance", "plan"],
  ["GET", "/skep/v1/schedules/backup", "plan"],
  ["GET", "/info", "cluster"],
  ["HEAD", "/_ping", "cluster"],
  ["GET", "/images/nginx/json", "cluster"],
  ["GET", "/distribution/nginx/json", "cluster"],
  ["POST", "/services/create", "plan"],
  ["POST", "/skep/v1/services/web/restart", "plan"],
  ["DELETE", "/nodes/a", "plan"],
  ["POST", "/networks/create", "new-network"],
  ["POST", "/networks/prune", "refused"],
  ["POST", "/swarm/leave", "refused"],
  ["POST", "/build", "refused"],
  ["POST", "/containers/create", "refused"],
  ["DELETE", "/volumes/data", "refused"],
  ["POST", "/skep/v1/plans", "refused"],
  ["HEAD", "/services/web", "plan"],
  ["GET", "/services/", "plan"],
  ["GET", "/skep/v1/raft/status", "cluster"],
  ["POST", "/skep/v1/secrets/key/update", "plan"],
  ["DELETE", "/networks/create", "plan"],
  ["DELETE", "/tasks/web.1", "refused"],
  ["POST", "/services/create/", "refused"],
  // A manager of another version may have routes that the table lacks.
  ["GET", "/skep/v1/services/web/unknown", "plan"],
  ["GET", "/skep/v1/unknown", "cluster"],
  ["POST", "/skep/v1/secrets/key/unknown", "refused"],
])("%s %s: %s", (method, path, expected) => {
  expect(destinationOf(method, path)).toBe(expected);
});

describe("a plan for people", () => {
  const web: PlannedService = {
    ...{ Kind: "service", ID: "w", Name: "web", Action: "update" },
    Changes: [
      { Field: "Labels.com.docker.stack.image", From: "a:1", To: "a:2" },
      { Field: "Mode.Replicated.Replicas", From: 2, To: 3 },
      { Field: "TaskTemplate.ContainerSpec.Image", From: "a:1", To: "a:2" },
      { Field: "TaskTemplate.RestartPolicy.Delay", From: 5e9, To: 90e9 },
      { Field: "TaskTemplate.Resources.Limits.MemoryBytes", To: 2 ** 30 },
    ],
    ...{ Started: 0, Replaced: 1, Stopped: 0, Left: 1 },
    Tasks: [{ Name: "web.1", Action: "replace", From: "n1", To: "n2" }],
    Waiting: [
      {
        ...{ Tasks: ["web.3"], Count: 1, Reason: "no suitable node" },
        Nodes: [{ ID: "n", Node: "n1", Refusal: "it is down", ServiceTasks: 0, Tasks: 0 }],
      },
    ],
    UpdateRules: {
      ...{ Parallelism: 1, DelayMs: 10_000, Order: "stop-first", FailureAction: "pause" },
    },
  };

  test("names fields, rules, places and reasons", () => {
    const report: PlanReport = { Objects: [web], Finished: true };
    expect(planText(report)).toBe(`~ service web
    Replicas                      2 → 3
    Image                         a:1 → a:2
    RestartPolicy.Delay           5s → 1m30s
    Resources.Limits.MemoryBytes  (none) → 1.00 GiB
    1 task is replaced, 1 at a time, 10s apart, stop-first; on failure: pause
      n2  web.1 (from n1)
  ! web.3 would not run: no suitable node
      n1  it is down
    The update stops there: 1 task keeps the old spec

Plan: 1 to change; tasks: 1 to replace, 1 that would not run. Nothing was changed.
`);
  });

  test("leads the commands of its warnings to the cluster, and leaves the user's values alone", () => {
    const Changes = [{ Field: "TaskTemplate.ContainerSpec.Dir", To: "skep volume ls" }];
    const Objects = [{ ...web, Changes, Warnings: ["see skep volume ls"] }];
    const advise = (text) => text.replace("skep ", "skep -c b ");
    const text = planText({ Objects, Finished: true }, { advise });
    expect(text).toContain("(none) → skep volume ls\n");
    expect(text).toContain("! see skep -c b volume ls\n");
  });

  test("says when nothing would change", () => {
    expect(planText({ Objects: [], Finished: true })).toBe("Nothing would change.\n");
  });
});

test("a plan lists what Skep alters, and leaves the other findings to the command", () => {
  const finding = (Verdict: string, Name: string) => ({
    Verdict,
    Kind: "network",
    Name,
    Harm: Verdict,
  });
  const Objects = [{ Kind: "network", ID: "n", Name: "new", Action: "create", Changes: [] }];
  const Findings = [finding("alters", "new"), finding("asks", "new"), finding("alters", "old")];
  expect(planText({ Objects, Findings, Finished: true })).toMatch(
    /^\+ network new\n {2}\* alters\n {2}network old\n {2}\* alters\n\nPlan: 1 to create/,
  );
});
