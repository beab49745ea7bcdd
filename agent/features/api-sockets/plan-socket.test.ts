import { describe, expect, test } from "vitest";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  type FoundFile,
  type HostPaths,
  mountsWith,
  pathsToFind,
  planSocket,
} from "./plan-socket.ts";

const ENGINE = "/srv/engine/api.sock";
const OWN = "/run/skep/skep.sock";
const TASKS = "/run/skep/api/task.sock";
const DOCKER = "/var/run/docker.sock";
const HOST: HostPaths = { runtime: "local", engine: ENGINE, own: [OWN], execRoot: "/run/skep" };
const NO_ENGINE: HostPaths = { ...HOST, runtime: "process", engine: undefined };

const file = (realPath: string, identity = realPath): FoundFile => ({ realPath, identity });
const FOUND = new Map([
  ...[ENGINE, OWN, "/run/skep", "/data", "/run/user/1000/docker.sock"].map(
    (path) => [path, file(path)] as const,
  ),
  ["/home/link", file(ENGINE)],
  ["/home/hard-link", file("/home/hard-link", ENGINE)],
  ["/home/folder-link", file("/srv")],
]);

const bind = (Source: string, more: Mount = {}): Mount => ({ Source, Target: "/api", ...more });

function specOf(label: string, Mounts: readonly Mount[], User = ""): ServiceSpec {
  const Labels = label === "" ? {} : { "skep.api": label };
  return { Labels, TaskTemplate: { ContainerSpec: { Mounts, User } } };
}

function outcome(label: string, mounts: readonly Mount[], host = HOST): string {
  const plan = planSocket(specOf(label, mounts), host, FOUND);
  const made = mountsWith(plan, TASKS, true).map(
    ({ Source, Target }) => `${Source === TASKS ? plan.socket : Source} at ${Target}`,
  );
  return made.join(", ");
}

const TO_ENGINE = [
  ...[DOCKER, "/run/docker.sock", "//var/run//docker.sock/", "/run/./x/../docker.sock", ENGINE],
  ...["/home/link", "/home/hard-link", "/run/podman/podman.sock"],
];

describe("without a label", () => {
  test.each([...TO_ENGINE, OWN, "/var/run/skep/skep.sock"])("%s leads to skepd", (source) => {
    expect(outcome("", [bind(source)])).toBe("full at /api");
  });

  test.each(["/data", "/", "/var/run", "/run/user/1000/docker.sock", "/run/user/7/docker.sock"])(
    "%s stays as it is written",
    (source) => expect(outcome("", [bind(source)])).toBe(`${source} at /api`),
  );

  test("the mount stays read-only, and follows skepd's later mounts", () => {
    const plan = planSocket(specOf("", [bind(DOCKER, { ReadOnly: true })]), HOST, FOUND);
    expect(mountsWith(plan, TASKS, true)).toEqual([
      {
        Type: "bind",
        Source: TASKS,
        Target: "/api",
        ReadOnly: true,
        BindOptions: { Propagation: "rslave" },
      },
    ]);
  });

  test("the socket takes the owner of the one that it replaces", () => {
    const replaced = [DOCKER, OWN].map(
      (path) => planSocket(specOf("", [bind(path)]), HOST, FOUND).replaces,
    );
    expect(replaced).toEqual(["engine", "skepd"]);
  });

  test("an engine at a TCP address keeps its host's socket", () => {
    const remote = { ...HOST, runtime: "remote", engine: undefined } as const;
    expect(outcome("", [bind(DOCKER)], remote)).toBe(`${DOCKER} at /api`);
  });

  test("a process gets the socket too, but root does not leave a mount point on the host", () => {
    expect(outcome("", [bind(DOCKER)], NO_ENGINE)).toBe("full at /api");
    const root = specOf("", [bind(DOCKER, { Target: DOCKER })], "root");
    expect(() => planSocket(root, NO_ENGINE, FOUND)).toThrow("expected another user");
  });

  test("no file is looked at for a task without bind mounts", () => {
    expect(pathsToFind(specOf("", [{ Type: "volume", Source: "data" }]), HOST)).toEqual([]);
  });
});

test.each([
  [DOCKER, ENGINE],
  ["/home/link", "/home/link"],
  [OWN, "full"],
])("with skep.api=engine, %s is %s", (source, made) => {
  expect(outcome("engine", [bind(source)])).toBe(`${made} at /api`);
});

describe("with skep.api=read", () => {
  test.each([...TO_ENGINE, OWN, "/run/user/1000/docker.sock"])("%s only reads", (source) => {
    expect(outcome("read", [bind(source)])).toBe("read at /api");
  });

  test("a task without such a mount gets the socket at Docker's path", () => {
    expect(outcome("read", [bind("/data")])).toBe(`/data at /api, read at ${DOCKER}`);
  });

  test("the label counts also among the container's labels", () => {
    const ContainerSpec = { Labels: { "skep.api": "read" }, Mounts: [bind(DOCKER)] };
    expect(planSocket({ TaskTemplate: { ContainerSpec } }, HOST, FOUND).socket).toBe("read");
  });

  const volume = (device: string): Mount => ({
    Type: "volume",
    VolumeOptions: { DriverConfig: { Options: { o: "bind", device } } },
  });

  test.each([
    ...["/", "/run", "/var/run/", "/srv", "/home/folder-link"].map((path) => bind(path)),
    ...["/run/skep", "/run/skep/api", "/run/skep/manager.sock"].map((path) => bind(path)),
    ...["/var/run", DOCKER].map(volume),
  ])("%j is rejected", (mount) => {
    expect(() => outcome("read", [mount])).toThrow(/Mounts\[0\]: .* would show/);
  });

  test("another mount at Docker's path is rejected", () => {
    expect(() => outcome("read", [bind("/data", { Target: DOCKER })])).toThrow("another target");
  });

  test("a process that runs as root is rejected", () => {
    expect(() => planSocket(specOf("read", [], "0:0"), NO_ENGINE, FOUND)).toThrow("cannot protect");
  });
});
