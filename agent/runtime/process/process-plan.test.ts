import { describe, expect, test } from "vitest";
import type { Task } from "../../../shared/domain/objects.ts";
import type { ContainerSpec } from "../../../shared/domain/spec.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { TaskRejected } from "../runtime.ts";
import type { Launch } from "./launch.ts";
import { launchCommand } from "./launch-command.ts";
import { decodeRecord, encodeRecord, LineCutter, MAX_LINE_BYTES } from "./log-record.ts";
import { ownedFiles, type ProcessContext, portEnv, processPlan } from "./process-plan.ts";
import { fstabRow, quote } from "./shell-words.ts";

const task: Task = {
  id: "t1" as TaskId,
  meta: { versionIndex: 1, createdMs: 0, updatedMs: 0 },
  serviceId: "s1" as ServiceId,
  serviceName: "web",
  slot: 1,
  nodeId: "n1" as NodeId,
  specVersion: 1,
  desiredState: "running",
  status: { state: "assigned", timestampMs: 0, message: "" },
  networks: [],
  endpointPorts: [],
  assignedGeneric: [],
};
const root: ProcessContext = {
  isRoot: true,
  cgroups: true,
  files: [],
  volumeFolder: "/data/volumes",
  accounts: {
    passwd: "root:x:0:0::/root:/bin/sh\nweb:x:33:34::/srv:/bin/sh\n",
    group: "web:x:34:\nextra:x:50:\nlogs:x:51:other,web\n",
  },
  uidMap: "         0          0 4294967295\n",
  volumeOwner: null,
  hostFiles: { folders: ["/usr"], links: ["/bin"], files: [], hidden: [] },
};
const user: ProcessContext = { ...root, isRoot: false, cgroups: false };

const planOf = (spec: ContainerSpec, context: ProcessContext = root, id = "t1"): Launch => {
  const container = { Image: "host", Command: ["run"], ...spec };
  const service = { TaskTemplate: { ContainerSpec: container } };
  const named = { ...task, id: id as TaskId };
  return processPlan({ task: named, spec: service, secrets: [], configs: [] }, context);
};

describe("processPlan", () => {
  test.each([
    ["web", { uid: 33, gid: 34, groups: [51] }],
    ["33", { uid: 33, gid: 34, groups: [51] }],
    ["web:extra", { uid: 33, gid: 50, groups: [] }],
    ["7:8", { uid: 7, gid: 8, groups: [] }],
    // Root's group could read the host's files.
    ["7", { uid: 7, gid: 7, groups: [] }],
    ["root", { uid: 0, gid: 0, groups: [] }],
    ["0:50", { uid: 0, gid: 50, groups: [] }],
  ])("--user %s", (User, expected) => expect(planOf({ User }).user).toEqual(expected));

  test("gives each task its own user and a restricted file system", () => {
    const plan = planOf({});
    const { uid = 0, gid } = plan.user ?? {};
    expect(uid).toBeGreaterThan(1_879_048_191);
    expect(gid).toBe(uid);
    expect(plan).toMatchObject({
      root: { folders: ["/usr"], readOnly: false },
      noNewPrivileges: true,
      ulimits: ["core=0:0"],
    });
    expect(planOf({}).user).toEqual(plan.user);
    expect(planOf({}, root, "t2").user).not.toEqual(plan.user);
  });

  test("chooses the task's user id within the mapped range", () => {
    const few = { ...root, uidMap: "         0     100000      65536\n" };
    expect(planOf({}, few).user?.uid).toBeGreaterThanOrEqual(40_000);
    expect(planOf({}, few).user?.uid).toBeLessThan(60_000);
  });

  test("without root, a task has skepd's user and file system", () => {
    const plan = planOf({}, user);
    expect(plan).toMatchObject({
      user: null,
      root: null,
      namespaces: false,
      noNewPrivileges: true,
    });
  });

  test("--user root runs as the host's root, with its files", () => {
    const plan = planOf({ User: "root" });
    expect(plan).toMatchObject({ root: null, noNewPrivileges: false, ulimits: [] });
  });

  test("a task runs as its volumes' owner, who also owns its secrets", () => {
    const owned = { ...root, volumeOwner: 1_900_000_000 };
    const { user } = planOf({}, owned);
    expect(user?.uid).toBe(1_900_000_000);
    const file = { id: "s", target: "t", uid: 0, gid: 5, mode: 0o400, data: new Uint8Array() };
    expect(ownedFiles([file], {}, user)).toMatchObject([{ uid: 1_900_000_000, gid: 5 }]);
    expect(ownedFiles([file], { User: "web" }, user)).toEqual([file]);
  });

  test("named volumes belong to the node, anonymous volumes to the task", () => {
    const Mounts = [
      { Type: "volume", Source: "db", Target: "/db" },
      { Type: "volume", Target: "/tmp/x" },
    ] as const;
    const { mounts, anonymousVolumes } = planOf({ Mounts });
    expect(mounts.map(({ source }) => source)).toEqual(["/data/volumes/db", "/data/volumes/t1-1"]);
    expect(anonymousVolumes).toEqual(["/data/volumes/t1-1"]);
  });

  test("a task inherits no environment variables from skepd", () => {
    const { env } = planOf({ User: "web", Env: ["A=b=c", "PATH=/x"] });
    expect(env).toEqual({ PATH: "/x", HOME: "/srv", A: "b=c" });
  });

  test("passes ports as environment variables, the first one as PORT", () => {
    const ports = [
      { protocol: "tcp", targetPort: 80, publishedPort: 80, listenPort: 31_080 },
      { protocol: "tcp", targetPort: 443, publishedPort: 8443, listenPort: 8443 },
    ] as const;
    expect(portEnv(ports)).toEqual({ PORT: "31080", SKEP_PORT_80: "31080", SKEP_PORT_443: "8443" });
  });

  const refusals: readonly [string, ContainerSpec, ProcessContext, RegExp][] = [
    [
      "another image",
      { Image: "nginx:1" },
      root,
      /Image: "nginx:1" needs a container engine.*"host"/,
    ],
    ["no command", { Command: [] }, root, /Command/],
    ["an unknown user", { User: "who" }, root, /User: "who"/],
    ["an unknown limit", { Ulimits: [{ Name: "fun" }] }, root, /Ulimits: "fun"/],
    [
      "a volume driver",
      {
        Mounts: [
          {
            Type: "volume",
            Source: "v",
            Target: "/v",
            VolumeOptions: { DriverConfig: { Name: "nfs" } },
          },
        ],
      },
      root,
      /"nfs" is refused; expected local/,
    ],
    [
      "a volume name that leaves its folder",
      { Mounts: [{ Type: "volume", Source: "../x", Target: "/v" }] },
      root,
      /Mounts\[0\].Source: "..\/x"/,
    ],
    ["a relative target", { Mounts: [{ Type: "tmpfs", Target: "v" }] }, root, /Target: "v"/],
  ];
  test.each(refusals)("refuses %s and names the field", (_name, spec, context, words) => {
    expect(() => planOf(spec, context)).toThrow(TaskRejected);
    expect(() => planOf(spec, context)).toThrow(words);
  });
});

describe("launchCommand", () => {
  test("no shell ever parses the task's arguments", () => {
    const evil = "$(touch /tmp/evil); '";
    const place = { folder: "/data/process/t1", cgroups: [] };
    const command = launchCommand(planOf({ Command: [evil] }), place);
    expect(command.at(-1)).toBe(evil);
    expect(command.slice(0, -1).join(" ")).not.toContain("touch /tmp");
    expect(quote("it's")).toBe(`'it'\\''s'`);
  });
});

test("escapes special characters in fstab paths", () => {
  expect(fstabRow("/a b#\\", "/ü", "none", "bind")).toBe("/a\\040b\\043\\134 /ü none bind 0 0\n");
});

describe("log records", () => {
  test("decode to what was encoded", () => {
    for (const [stream, whole] of [
      ["stdout", true],
      ["stderr", true],
      ["stderr", false],
    ] as const) {
      const text = Buffer.from("a line\twith  everything");
      const bytes = encodeRecord(stream, { text, whole }, 1234, 42);
      const chunk = decodeRecord(bytes.subarray(0, -1));
      expect(chunk).toMatchObject({ stream, timestampMs: 1234, timestampNanos: 42 });
      expect(Buffer.from(chunk?.data ?? []).toString()).toBe(`${text}${whole ? "\n" : ""}`);
    }
  });

  test("are ignored when truncated", () => {
    expect(decodeRecord(Buffer.from("1234.0000"))).toBeNull();
    expect(decodeRecord(Buffer.from(""))).toBeNull();
  });

  test("split a stream at newlines and at the maximum line length", () => {
    const cutter = new LineCutter();
    expect(cutter.push(Buffer.from("a\nb"))).toEqual([{ text: Buffer.from("a"), whole: true }]);
    expect(cutter.push(Buffer.from("c\n"))).toEqual([{ text: Buffer.from("bc"), whole: true }]);
    const long = cutter.push(Buffer.alloc(MAX_LINE_BYTES + 1, "x"));
    expect(long.map(({ text, whole }) => [text.length, whole])).toEqual([[MAX_LINE_BYTES, false]]);
    expect(cutter.end()).toEqual([{ text: Buffer.from("x"), whole: false }]);
  });
});
