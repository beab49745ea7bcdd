/** What Skep can do with a service beyond Docker's API. */
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type GatewayForTest, gatewayForTest } from "./testing/gateway.ts";
import { listen, type TestClient } from "./testing/http-client.ts";

let gateway: GatewayForTest;
let client: TestClient;

beforeEach(async () => {
  gateway = await gatewayForTest();
  client = await listen(gateway.listener);
});
afterEach(() => client.close());

const WEB = {
  Name: "web",
  Labels: { tier: "front" },
  TaskTemplate: { ContainerSpec: { Image: "nginx:1" } },
  Mode: { Replicated: { Replicas: 2 } },
};

async function create(spec: object = WEB): Promise<string> {
  const { status, json } = await client.ask("POST", "/v1.50/services/create", spec);
  expect(status).toBe(201);
  return json.ID;
}

async function inspect(id: string): Promise<{ Version: { Index: number }; Spec: object }> {
  return (await client.ask("GET", `/services/${id}`)).json;
}

describe("services", () => {
  it("restart with an unchanged spec; an unknown action is refused", async () => {
    const id = await create();
    const answer = await client.ask("POST", "/skep/v1/services/web/restart", {});
    expect(answer.status).toBe(204);
    const { Spec } = await inspect(id);
    expect(Spec).toMatchObject({ ...WEB, TaskTemplate: { ForceUpdate: 1 } });
    const unknown = await client.ask("POST", "/skep/v1/services/web/explode", {});
    expect([unknown.status, unknown.json.message]).toEqual([
      404,
      expect.stringMatching("^action: explode: expected one of .*restart"),
    ]);
  });

  it("need the images of all versions that they can go back to", async () => {
    const id = await create();
    for (const Image of ["nginx:2", "nginx:3"]) {
      const { Version } = await inspect(id);
      const spec = { ...WEB, TaskTemplate: { ContainerSpec: { Image } } };
      await client.ask("POST", `/services/web/update?version=${Version.Index}`, spec);
    }
    const { json } = await client.ask("GET", "/skep/v1/used-images");
    expect(json.sort()).toEqual(["nginx:1", "nginx:2", "nginx:3"]);
    const current = await client.ask("GET", "/skep/v1/used-images?current=true");
    expect(current.json.sort()).toEqual(["nginx:2", "nginx:3"]);
  });

  it("list their versions with what changed and who asked, newest first", async () => {
    const id = await create();
    const { Version } = await inspect(id);
    const template = { ContainerSpec: { Image: "nginx:2", Env: ["PASSWORD=secret"] } };
    const spec = { ...WEB, TaskTemplate: template };
    const path = `/services/web/update?version=${Version.Index}`;
    await client.ask("POST", path, spec, { "skep-client": "alice" });
    expect((await client.ask("GET", "/skep/v1/services/web/history")).json).toMatchObject([
      {
        ...{ Version: 2, Image: "nginx:2", Cause: "update", Client: "alice" },
        Changes: ["Image nginx:1 → nginx:2", "Env"],
      },
      { Version: 1, Image: "nginx:1", Cause: "created", Changes: [] },
    ]);
  });

  it("keep their versions' numbers through rollbacks and many scalings", async () => {
    const id = await create();
    const change = async (fields: object) => {
      const { Version, Spec } = await inspect(id);
      const path = `/services/web/update?version=${Version.Index}`;
      expect((await client.ask("POST", path, { ...Spec, ...fields })).status).toBe(200);
    };
    const versions = async () =>
      (await client.ask("GET", "/skep/v1/services/web/history")).json.map((one) => one.Version);
    const goBack = () => client.ask("POST", "/skep/v1/services/web/rollback", { To: 1 });
    await change({ Mode: { Replicated: { Replicas: 3 } } });
    await goBack();
    expect(await versions()).toEqual([3, 2, 1]);
    for (let Replicas = 4; Replicas <= 30; Replicas++) {
      await change({ Mode: { Replicated: { Replicas } } });
    }
    expect(await versions()).toEqual([30, 29, 28, 27, 26, 25, 24, 23, 1]);
    expect((await goBack()).status).toBe(204);
  });

  it("that are jobs go back without an update, which would never end", async () => {
    const job = { ...WEB, Mode: { ReplicatedJob: {} } };
    const id = await create(job);
    const { Version } = await inspect(id);
    const next = { ...job, TaskTemplate: { ContainerSpec: { Image: "nginx:2" } } };
    await client.ask("POST", `/services/web/update?version=${Version.Index}`, next);
    const answer = await client.ask("POST", "/skep/v1/services/web/rollback", { To: 1 });
    expect(answer.status).toBe(204);
    const back = await inspect(id);
    expect(back.Spec).toMatchObject({ TaskTemplate: { ContainerSpec: { Image: "nginx:1" } } });
    expect(back).not.toHaveProperty("UpdateStatus");
  });

  it("with a schedule are run, paused and resumed", async () => {
    const Labels = { "skep.cron": "0 0 1 1 *" };
    await create({ ...WEB, Name: "job", Labels, Mode: { ReplicatedJob: {} } });
    expect(await inspect("job")).toMatchObject({
      JobStatus: { JobIteration: { Index: 0 } },
      UpdateStatus: { State: "completed", Message: expect.stringMatching(/^next run at .+ UTC$/) },
    });
    const act = async (action: string, name = "job") => {
      const answer = await client.ask("POST", `/skep/v1/services/${name}/${action}`, {});
      return answer.status === 204 ? "done" : answer.json.message;
    };
    const schedule = async () => (await client.ask("GET", "/skep/v1/schedules/job")).json;
    expect(await act("run")).toBe("done");
    expect(await act("run")).toBe("job: the last run is still in progress");
    expect(await act("pause-schedule")).toBe("done");
    expect(await schedule()).toMatchObject({ Paused: true, Runs: [{ Result: "running" }] });
    expect(await schedule()).not.toHaveProperty("NextRun");
    expect(await act("resume-schedule")).toBe("done");
    expect(await schedule()).toMatchObject({ Cron: "0 0 1 1 *", NextRun: expect.any(String) });
    await create();
    expect(await act("run", "web")).toMatch(/^web has no schedule: expected a job with the label/);
    expect((await client.ask("GET", "/skep/v1/schedules")).json).toHaveLength(1);
  });

  it("are refused if their schedule has no run in the future", async () => {
    const spec = { ...WEB, Labels: { "skep.cron": "0 0 30 2 *" }, Mode: { ReplicatedJob: {} } };
    const refused = await client.ask("POST", "/services/create", spec);
    expect(refused.json.message).toContain('"0 0 30 2 *": expected a run in the future');
  });

  it("are rebalanced if they are replicated, and say why not", async () => {
    await create();
    await client.ask("POST", "/services/create", { ...WEB, Name: "agent", Mode: { Global: {} } });
    const reason = "only replicated services can be rebalanced";
    const refused = await client.ask("POST", "/skep/v1/services/agent/rebalance", {});
    expect([refused.status, refused.json.message]).toEqual([400, expect.stringContaining(reason)]);
    const twice = { Moves: ["a", "b"].map((ToID) => ({ TaskID: "t", ToID })) };
    const { json: said } = await client.ask("POST", "/skep/v1/services/web/rebalance", twice);
    expect(said.message).toContain('Moves[1].TaskID: "t": expected the id of a task of web');
    expect((await client.ask("POST", "/skep/v1/services/web/rebalance", {})).status).toBe(204);
    const { json } = await client.ask("GET", "/skep/v1/rebalance?service=web&service=agent");
    expect(json).toMatchObject({
      Moves: [],
      Services: [
        { Name: "web", Rebalance: { State: "moving", Moved: 0 } },
        { Name: "agent", StaysBecause: reason },
      ],
    });
  });
});
