import { expect, test } from "vitest";
import { CliError, EXIT } from "../../../base/exit.ts";
import { newTiesText } from "./new-ties.ts";
import { findNewTies } from "./new-ties-driver.ts";
import { service, task, worker } from "./testing.ts";

const bind = (Source, more = {}) => ({ Type: "bind", Source, Target: "/d", ...more });
const mounting = (Mounts, spec = {}) => ({
  Mode: { Replicated: { Replicas: 1 } },
  TaskTemplate: { ContainerSpec: { Image: "app", Mounts } },
  ...spec,
});
const BOUND = {
  Type: "volume",
  Source: "pg",
  VolumeOptions: { DriverConfig: { Options: { type: "none", o: "bind", device: "/srv/pg" } } },
};
const BY_HAND = { Type: "volume", Source: "by-hand" };
const FOUND = { Labels: { "skep.paths": '{"/srv/pg":{"Node":"w1","Found":true}}' } };
const PATHS = { "/mnt/nfs": { IsShared: true }, "/srv/app.sock": { Kind: "other" } };
const ANONYMOUS = [{ Type: "volume", Name: "a".repeat(64), Destination: "/var/lib/db" }];

function tiesOf(spec, { Policy = "home", Mounts = [], version = "0.6.0", isDown = false } = {}) {
  const api = {
    async call(path, { query }) {
      if (path === "/skep/v1/volumes/policy") return { Policy };
      if (path === "/skep/v1/volumes") return [{ Name: "by-hand", State: "not local" }];
      if (path === "/volumes/by-hand") return BOUND.VolumeOptions.DriverConfig;
      if (path === "/images/app/json") return { Config: { Volumes: { "/of-image": {} } } };
      if (isDown) throw new CliError(EXIT.unavailable, "the node is down");
      return path === "/skep/v1/path" ? { Kind: "folder", ...PATHS[query.path] } : { Mounts };
    },
  };
  const Status = { State: "running", ContainerStatus: { ContainerID: "c1" } };
  return findNewTies(
    { manager: api, apiOf: () => api, signal: new AbortController().signal },
    {
      nodes: [worker("w1", { SkepVersion: version })],
      services: [service("db", spec)],
      tasks: [{ ...task("db", "w1"), Status }],
    },
  );
}

test.for([
  ["a bind mount", mounting([bind("/srv/pg")]), {}, ["/srv/pg"], []],
  ["a volume that binds a folder", mounting([BOUND]), {}, ["/srv/pg"], []],
  ["a folder that skep up found", mounting([bind("/srv/pg")], FOUND), {}, ["/srv/pg"], []],
  ["such a volume that was made by hand", mounting([BY_HAND]), {}, ["/srv/pg"], []],
  ["an anonymous volume", mounting([]), { Mounts: ANONYMOUS }, [], ["/var/lib/db"]],
  ["a silent node", mounting([bind("/mnt/nfs")]), { isDown: true }, ["/mnt/nfs"], ["/of-image"]],
])("lists a single replica with %s", async ([, spec, given, folders, volumes]) => {
  expect(await tiesOf(spec, given)).toEqual([{ service: "db", hostname: "w1", folders, volumes }]);
});

test.for([
  ["a share or a socket", mounting([bind("/mnt/nfs"), bind("/srv/app.sock")]), {}],
  ["logs and system paths", mounting([bind("/var/log/app"), bind("/etc/localtime")]), {}],
  ["a reader", mounting([bind("/srv/pg", { ReadOnly: true })]), {}],
  ["replicas", mounting([BOUND], { Mode: { Replicated: { Replicas: 2 } } }), { Mounts: ANONYMOUS }],
  ["the label anywhere", mounting([BOUND], { Labels: { "skep.volume": "anywhere" } }), {}],
  ["the policy anywhere", mounting([BOUND]), { Policy: "anywhere", Mounts: ANONYMOUS }],
  ["a service that waits already", mounting([BOUND, { Type: "volume", Source: "data" }]), {}],
  ["a cluster that has the rule", mounting([BOUND]), { version: "0.7.0" }],
  [
    "discarded image volumes",
    mounting([], { Labels: { "skep.image-volumes": "discard" } }),
    { Mounts: ANONYMOUS },
  ],
])("lists nothing for %s", async ([, spec, given]) => {
  expect(await tiesOf(spec, given)).toEqual([]);
});

test("names the data, the node and the label that undoes the wait", () => {
  const tie = { service: "db", hostname: "w1", folders: ["/srv/pg"], volumes: ["/cache"] };
  const text = newTiesText([tie]);
  expect(text).toMatch(/^db +w1 +folder \/srv\/pg, VOLUME \/cache$/m);
  expect(text).toContain("`skep service update --label-add skep.volume=anywhere SERVICE`");
  expect(newTiesText([])).toBe("");
});
