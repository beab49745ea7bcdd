import { expect, test } from "vitest";
import { levelOfVersion } from "../../../shared/domain/feature-level.ts";
import { mergeSwarmSpec, parseSwarmSpec } from "../../../shared/domain/swarm-spec.ts";
import { programFor } from "../../program/program.ts";
import { SETTINGS } from "./settings.ts";

/** A manager's routes for settings, and a `skep` that talks to them. */
function openCluster({ SkepVersion = "0.7.0", networks = [] } = {}) {
  const state = {
    spec: {
      Labels: { own: "label" },
      Orchestration: { TaskHistoryRetentionLimit: 5 },
      Raft: { SnapshotInterval: 10_000, KeepOldSnapshots: 0 },
      Dispatcher: { HeartbeatPeriod: 5e9 },
      CAConfig: { NodeCertExpiry: 7_776e12 },
    },
    MaxTasks: 0,
    Policy: "home",
    Enabled: false,
    targets: [{ targets: ["192.0.2.1:9323"], labels: { __meta_skep_node_id: "n1" } }],
  };
  const answers = {
    "/swarm": () => ({ Version: { Index: 1 }, Spec: state.spec }),
    "/swarm/unlockkey": () => ({ UnlockKey: "SWMKEY-1-key" }),
    "/networks": () => networks,
    "/skep/v1/network/encrypt": () => ({ Networks: networks.map(({ Name }) => Name) }),
    "/nodes": () => [
      {
        ID: "n1",
        Description: { Hostname: "m1" },
        ManagerStatus: {},
        Status: { Addr: "192.0.2.1" },
        SkepVersion,
        FeatureLevel: levelOfVersion(SkepVersion),
      },
    ],
    "/skep/v1/prometheus/targets": () => state.targets,
    "/skep/v1/http": () => ({ AccessLog: state.Enabled }),
    "/skep/v1/volumes/policy": () => ({ Policy: state.Policy, Warnings: [] }),
    "/skep/v1/task-limit": () => ({
      MaxTasks: state.MaxTasks || 9_000,
      Source: state.MaxTasks ? "set" : "memory",
      Tasks: 2,
      Warnings: [],
    }),
  };
  const requests: string[] = [];
  const call = async (path, { body } = {}) => {
    requests.push(path);
    if (path !== "/swarm/update") Object.assign(state, body);
    else state.spec = mergeSwarmSpec(state.spec, parseSwarmSpec(body));
    return answers[path]?.();
  };
  const skep = async (line: string) => {
    const [out, err] = [[], []];
    const [write, note] = [out, err].map((texts) => (text) => texts.push(text));
    const program = programFor({ api: () => ({ call }), write, note });
    await program.parseAsync(line.split(" "), { from: "user" });
    return { stdout: out.join(""), stderr: err.join("") };
  };
  const values = async () =>
    Object.fromEntries(
      JSON.parse((await skep("settings ls --json")).stdout).map(({ Name, Value }) => [Name, Value]),
    );
  return { skep, values, requests, state };
}

/** A good value that is not the default, and bad ones. */
const EXAMPLES = {
  "cluster-name": ["production", "a/b"],
  "task-limit": ["500", "0", "many"],
  "task-history-limit": ["-1", "all"],
  "log-limit": ["3x100m", "0x1m", "3x100", "100m"],
  "volume-policy": ["anywhere", "away"],
  careful: ["on", "yes"],
  "image-copies": ["off", "2"],
  "metrics-port": ["on", "9323"],
  "network-encryption": ["on", "yes"],
  "trusted-links": ["203.0.113.0/24,2001:db8::1", "on", "203.0.113.0/33", "all,203.0.113.1"],
  "network-ingress": ["open", "on"],
  "http-access-log": ["on", "ON"],
  "feature-level": ["hold", "7"],
  autolock: ["on", "true"],
  "cert-expiry": ["48h", "59m", "90"],
  "dispatcher-heartbeat": ["10s", "0s", "soon"],
  "snapshot-interval": ["500", "0"],
  "max-snapshots": ["2", "-1"],
};

test.for(Object.keys(SETTINGS))(
  "%s changes alone, and takes its earlier value back",
  async (name) => {
    const { skep, values, state } = openCluster();
    const [before, [value]] = [await values(), EXAMPLES[name]];
    expect((await skep(`settings set ${name} ${value}`)).stdout).toContain(`${value}\n`);
    expect(await values()).toEqual({ ...before, [name]: value });
    expect((await skep(`settings get ${name}`)).stdout).toBe(`${value}\n`);
    await skep(`settings set ${name} ${before[name]}`);
    expect([await values(), state.spec.Labels]).toEqual([before, { own: "label" }]);
  },
);

test.for(Object.keys(SETTINGS))("a bad value of %s is refused before any request", async (name) => {
  const { skep, requests } = openCluster();
  for (const value of EXAMPLES[name].slice(1)) {
    await expect(skep(`settings set ${name} ${value}`)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringContaining(`${name}: invalid value "${value}": expected `),
    });
  }
  expect(requests).toEqual([]);
});

test("an unknown setting is refused with the nearest one", async () => {
  await expect(openCluster().skep("settings get log-limt")).rejects.toThrow(
    "there is no setting log-limt. Did you mean log-limit?",
  );
});

test("the list asks each route once, and has its remarks below the table", async () => {
  const { skep, requests } = openCluster();
  const { stdout, stderr } = await skep("settings ls");
  expect(stdout).toMatch(/^NAME +VALUE +ABOUT\ncluster-name +default +The name/);
  expect(stderr).toBe("\ntask-limit:\n  Limit: 9000 tasks (auto)\n  Services ask for: 2 tasks\n");
  expect(requests).toEqual([...new Set(requests)]);
});

test("autolock prints the key", async () => {
  expect((await openCluster().skep("settings set autolock on")).stdout).toContain("SWMKEY-1-key");
});

test("network-encryption is refused while a manager would ignore it", async () => {
  const { skep } = openCluster({ SkepVersion: "0.3.0" });
  await expect(skep("settings set network-encryption on")).rejects.toThrow(/m1 .*0\.3\.0/);
});

test("network-encryption encrypts the plain networks, also if it is on already", async () => {
  const networks = [{ Name: "ingress", Driver: "overlay" }];
  const line = "settings set network-encryption on";
  const { skep, state } = openCluster({ networks });
  state.spec.NetworkDefaults = { Encrypted: true };
  expect((await skep(line)).stderr).toContain("Encrypted ingress");
});

test("metrics-port names a node that the other nodes can't scrape", async () => {
  const { skep, state } = openCluster();
  expect((await skep("settings set metrics-port on")).stderr).not.toContain("not scraped");
  state.targets[0].targets = ["127.0.0.1:9444"];
  expect((await skep("settings get metrics-port")).stderr).toContain("m1 is not scraped");
});
