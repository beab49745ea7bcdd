import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import type { EngineClient } from "../../engine/client-driver.ts";
import { type RunnableTask, TaskRejected } from "../runtime.ts";
import { ContainerFiles, requireBoundFiles } from "./container-files-driver.ts";

const { signal } = new AbortController();
const secret = { id: "s", target: "key", uid: 1000, gid: 2, mode: 0o400, data: new Uint8Array() };
const runnable = { spec: {}, secrets: [secret], configs: [] } as unknown as RunnableTask;

/** @param answers by path; with Podman's path, the engine is Podman */
function filesOn(answers: Record<string, object>): { files: ContainerFiles; owners: string[] } {
  const owners: string[] = [];
  const client = {
    call: async (_method: string, path: string) => answers[path],
    isPodman: async () => "/libpod/containers/c/json" in answers,
  };
  const place = async ({ secrets }: RunnableTask): Promise<[]> => {
    owners.push(...secrets.map(({ uid, gid }) => `${uid}:${gid}`));
    return [];
  };
  return { files: new ContainerFiles(client as unknown as EngineClient, { place }), owners };
}

test.each([
  [["name=seccomp,profile=builtin", "name=userns"], "201000:100002", false],
  [["name=selinux"], "1000:2", true],
  [null, "1000:2", false],
])("with the options %j a file belongs to %s", async (SecurityOptions, owner, labelsFiles) => {
  const DockerRootDir = "/var/lib/docker/200000.100000";
  const { files, owners } = filesOn({ "/info": { SecurityOptions, DockerRootDir } });
  expect(await files.place(runnable, signal)).toMatchObject({ labelsFiles });
  await files.handOver(runnable, "c", signal);
  expect(owners).toEqual([owner]);
});

test("a container with the host's users gets files with the ids that it asked for", async () => {
  const info = { SecurityOptions: ["name=userns"], DockerRootDir: "/var/lib/docker/200000.100000" };
  const { files, owners } = filesOn({ "/info": info });
  const ContainerSpec = { FromLabels: { EngineOptions: '{"UsernsMode":"host"}' } };
  await files.place({ ...runnable, spec: { TaskTemplate: { ContainerSpec } } }, signal);
  expect(owners).toEqual(["1000:2"]);
});

test("an engine that was away is asked again", async () => {
  const answers = { "/info": {} };
  const { files } = filesOn(answers);
  await files.place(runnable, signal);
  answers["/info"] = { SecurityOptions: ["name=selinux"] };
  files.forgetEngine();
  expect(await files.place(runnable, signal)).toMatchObject({ labelsFiles: true });
});

const podman = (UidMap: readonly string[]): ReturnType<typeof filesOn> =>
  filesOn({
    "/libpod/containers/c/json": { HostConfig: { IDMappings: { UidMap, GidMap: ["0:700:10"] } } },
  });

test("Podman's ids of the container decide the owner", async () => {
  const { files, owners } = podman(["0:5000:1000", "1000:9000:24"]);
  await files.handOver(runnable, "c", signal);
  expect(owners).toEqual(["9000:702"]);
});

test("an owner that the container lacks rejects the task", async () => {
  await expect(podman(["0:5000:1000"]).files.handOver(runnable, "c", signal)).rejects.toThrow(
    "key: UID 1000 is not in the container's user namespace; expected 0 to 999",
  );
});

test("a container whose labelled file is gone does not start", () => {
  const check = (source: string) => (): void =>
    requireBoundFiles({ Id: "c", State: {}, HostConfig: { Binds: [`${source}:/key:ro,Z`] } });
  expect(check(fileURLToPath(import.meta.url))).not.toThrow();
  expect(check("/no/such/file")).toThrow(TaskRejected);
});
