import { expect, test } from "vitest";
import { compareSettings } from "../../../shared/domain/api/compare-settings.ts";
import { settingsOf } from "./settings.ts";

const names = { network: (id) => `net-${id}`, dataVersion: (_kind, id) => Number(id) };
const container = (ContainerSpec, task = {}) => ({ TaskTemplate: { ContainerSpec, ...task } });
const changes = (before, after) =>
  compareSettings(settingsOf(before, names), settingsOf(after, names));

test.each([
  [container({ Args: ["-c", "echo 'hi'", "$A"] }), `Container, Command: -c "echo 'hi'" '$A'`],
  [container({ Env: ["A=1", "A=x=y"] }), "Environment, A: x=y"],
  [container({ Env: ["EMPTY="] }), "Environment, EMPTY: "],
  [container({ Init: false }), "Container, Init process: No"],
  [container({ StopGracePeriod: 90e9 }), "Container, Time to stop: 90 s"],
  [container({ OomScoreAdj: -5 }), "Container, Other options: OomScoreAdj=-5"],
  [
    container({ Mounts: [{ Type: "volume", Source: "db", Target: "/d", ReadOnly: true }] }),
    "Mounts, /d: volume db, read-only",
  ],
  [container({ Mounts: [{ Source: "/srv", Target: "/d" }] }), "Mounts, /d: host path /srv"],
  [
    container({
      Secrets: [{ SecretName: "key", SecretID: "2", File: { Name: "k", Mode: 0o400 } }],
    }),
    "Secrets, key: /run/secrets/k, mode 0400, version 2",
  ],
  [
    container({ Healthcheck: { Test: ["CMD-SHELL", "curl -f localhost"] } }),
    "Health check, Command: curl -f localhost",
  ],
  [container({ Healthcheck: { Test: ["NONE"] } }), "Health check, Command: Turned off"],
  [
    container({}, { Networks: [{ Target: "7", Aliases: ["web"] }] }),
    "Networks, Attached to: net-7 as web",
  ],
  [
    container({}, { Placement: { Constraints: ["b==1", "a==2"] } }),
    "Placement, Constraints: a==2\nb==1",
  ],
  [
    container({}, { Resources: { Limits: { MemoryBytes: 1.5 * 2 ** 30 } } }),
    "Resources, Memory limit: 1.5 GiB",
  ],
  [
    container({}, { Resources: { Reservations: { NanoCPUs: 25e7 } } }),
    "Resources, CPU reserved: 0.25 cores",
  ],
  [
    container({}, { RestartPolicy: { MaxAttempts: 3, Window: 120e9 } }),
    "Restarts, Attempts: 3 within 2 min",
  ],
  [
    { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } },
    "Networks, Published ports: 8080 → 80/tcp",
  ],
  [{ Mode: { Replicated: { Replicas: 0 } } }, "Placement, Replicas: 0"],
  [{ UpdateConfig: { Parallelism: 0 } }, "Updates, Tasks at a time: All"],
  [{ Labels: { constructor: "" } }, "Labels, constructor: "],
])("words a field (row %#)", (spec, expected) => {
  expect(changes({}, spec).map(({ Group, Name, To }) => `${Group}, ${Name}: ${To}`)).toEqual([
    expected,
  ]);
});

test("finds no difference between two spellings of a spec", () => {
  const plain = container({ Image: "nginx", Env: ["A=1", "B=2"] });
  const filled = {
    ...container(
      {
        Image: "nginx:latest",
        Env: ["B=2", "A=1"],
        Isolation: "default",
        DNSConfig: {},
        Privileges: { NoNewPrivileges: false },
      },
      { ForceUpdate: 3, RestartPolicy: { Condition: "any", Delay: 5e9, MaxAttempts: 0 } },
    ),
    Mode: { Replicated: { Replicas: 1 } },
    UpdateConfig: { Parallelism: 1, Order: "stop-first" },
  };
  expect(changes(plain, filled)).toEqual([]);
});

test("marks every value that may have a password, also if only the earlier spec has it", () => {
  const mount = { Type: "volume", Source: "nas", Target: "/nas" };
  const withPassword = {
    Labels: { "skep.backup.command": "dump hunter2" },
    ...container(
      {
        Command: ["hunter2"],
        Args: ["hunter2"],
        Env: ["A=hunter2"],
        Healthcheck: { Test: ["CMD", "hunter2"] },
        Mounts: [{ ...mount, VolumeOptions: { DriverConfig: { Options: { o: "hunter2" } } } }],
        FromLabels: { EngineOptions: "hunter2", PreStop: [{ Env: ["A=hunter2"] }] },
      },
      { LogDriver: { Options: { token: "hunter2" } } },
    ),
  };
  const found = changes(withPassword, container({ Mounts: [mount] }));
  expect(found.map(({ From, IsPrivate }) => From.includes("hunter2") && IsPrivate)).toEqual(
    Array(9).fill(true),
  );
});
