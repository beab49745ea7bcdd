import { expect, test } from "vitest";
import { engine } from "../../engine/testing.ts";
import { TASK_LABEL } from "./container-plan.ts";
import { EngineVolumes } from "./volumes-driver.ts";

const { signal } = new AbortController();
const TASK = { [TASK_LABEL]: "t1" };
const container = (State: string, Labels: object): object => ({
  Id: "c1",
  State,
  Labels,
  Mounts: [{ Name: "data", RW: true }],
});

/** The engine refuses to remove the volume once for each list, and then shows that list. */
async function volumesOf(lists: (readonly object[])[]): Promise<EngineVolumes> {
  const client = await engine(({ method, url = "" }, response) => {
    const answer = (status: number, body: unknown): void =>
      void response.writeHead(status).end(JSON.stringify(body));
    if (url.includes("/containers/json")) answer(200, lists.shift());
    else if (method !== "DELETE") answer(200, { Driver: "local", Mountpoint: "/data" });
    else if (lists.length === 0 && url.includes("/volumes/")) answer(200, {});
    else answer(409, { message: "it is in use, or its removal is in progress" });
  });
  return new EngineVolumes(client, { rootOnHost: async () => undefined });
}

test("removes a volume whose last container somebody else is removing", async () => {
  const lists = [[container("exited", TASK)], [container("removing", TASK)], []];
  expect(await (await volumesOf(lists)).remove("data", signal)).toBe(true);
});

test("removes a volume that only an ended task of a Docker Swarm mounts", async () => {
  const lists = [[container("exited", { "com.docker.swarm.task.id": "t1" })]];
  expect(await (await volumesOf(lists)).remove("data", signal)).toBe(true);
});

test.each([
  ["a running task", container("running", TASK)],
  ["a stopped container of `docker run`", container("exited", {})],
])("leaves a volume that %s mounts", async (_name, user) => {
  expect(await (await volumesOf([[user]])).remove("data", signal)).toBe(false);
});

test.each([
  ["paused", 1],
  ["exited", 0],
  ["removing", 0],
])("a container that is %s makes %d users", async (state, count) => {
  const volumes = await volumesOf([[container(state, TASK)]]);
  expect(await volumes.users("data", signal)).toHaveLength(count);
});

test.each([
  ["Podman", true, ["new"]],
  ["Docker", false, []],
])(
  "only Podman gets a team's new volume ahead of its container: %s",
  async (_, isPodman, names) => {
    const made = [];
    const call = async (method, path, { body }) => {
      if (method === "POST") made.push([body.Name, body.Labels]);
      return path === "/volumes/there" ? { Labels } : undefined;
    };
    const Labels = { "skep.created-for": "t.own" };
    const Mounts = ["new", "there", "nobodys"].map((Source) => ({
      Type: "volume",
      Source,
      VolumeOptions: { Labels },
    }));
    const spec = { TaskTemplate: { ContainerSpec: { Mounts } } };
    const volumes = new EngineVolumes({ call, isPodman: async () => isPodman }, {});
    await volumes.markOwned({ spec, volumeOwners: { 0: {}, 1: {} } }, signal);
    expect(made).toEqual(names.map((name) => [name, Labels]));
  },
);
