import { describe, expect, it } from "vitest";
import { isSwarmNetwork } from "../../shared/docker-api.ts";
import { destinationOf, takesJson } from "./destination.ts";

const ROWS: readonly (readonly [method: string, target: string, kind: string])[] = [
  ["GET", "/_ping", "node ping"],
  ["HEAD", "/_ping", "node ping"],
  ["GET", "/version", "node version"],
  ["GET", "/info", "node info"],
  ["GET", "/readyz", "node readyz"],
  ["GET", "/info/", "node info"],
  ["POST", "/swarm/init", "node init"],
  ["POST", "/swarm/join", "node join"],
  ["POST", "/swarm/leave", "node leave"],
  ["POST", "/swarm/unlock", "node unlock"],
  ["GET", "/swarm", "swarm"],
  ["POST", "/swarm/update", "swarm"],
  ["GET", "/swarm/unlockkey", "swarm"],
  ["GET", "/nodes", "swarm"],
  ["DELETE", "/services/web", "swarm"],
  ["POST", "/services/create", "service-write"],
  // The manager has this route for skepd alone.
  ["GET", "/agent/services/web/registry-auth", "engine"],
  ["POST", "/services/web/update?version=7", "service-write"],
  ["GET", "/tasks/t/logs", "swarm"],
  ["GET", "/secrets", "swarm"],
  ["POST", "/configs/create", "swarm"],
  ["GET", "/skep/v1/raft/status", "swarm"],
  ["GET", "/skep/v1/live", "live"],
  ["GET", "/skep/v1/live/at?time=1", "live"],
  ["GET", "/skep/v1/page/index.html", "live"],
  ["GET", "/skep/v1/lively", "swarm"],
  ["GET", "/events", "merged-events"],
  ["GET", "/networks", "merged-networks"],
  ["GET", "/networks/n", "engine-else-swarm"],
  ["GET", "/networks/n?scope=swarm", "swarm"],
  ["GET", "/networks/n?scope=local", "engine"],
  ["DELETE", "/networks/n", "engine-else-swarm"],
  ["POST", "/networks/create", "network-create"],
  ["POST", "/volumes/create", "volume-create"],
  ["POST", "/networks/prune", "merged-prune"],
  ["POST", "/networks/n/connect", "engine"],
  ["PUT", "/volumes/v", "swarm"],
  ["GET", "/volumes", "engine"],
  ["GET", "/containers/json", "engine"],
  ["POST", "/containers/swarm/attach", "engine"],
  ["GET", "/distribution/nginx/json", "images"],
  ["POST", "/build", "engine"],
  ["POST", "/session", "engine"],
  ["GET", "/nodesandmore", "engine"],
];

describe("request routing", () => {
  it.each(ROWS)("%s %s: %s", (method, target, expected) => {
    const [path = "", query] = target.split("?");
    const found = destinationOf(method, path, new URLSearchParams(query));
    expect(found.kind === "node" ? `node ${found.call}` : found.kind).toBe(expected);
  });

  it.each(["/%73warm/join", "//swarm/join", "/./swarm/join", "/../swarm/join", "/"])(
    "refuses %s, which an engine might read as /swarm/join",
    (path) => {
      expect(() => destinationOf("POST", path, new URLSearchParams())).toThrow("page not found");
    },
  );

  it.each([
    ["/swarm/join", true],
    ["/services/create/", true],
    ["/skep/v1/services/x/restart", true],
    ["/skep/v1/restore", false],
    ["/containers/create", true],
    ["/exec/x/start", true],
    ["/plugins/registry/team/plugin/set", true],
    ["/build", false],
    ["/images/load", false],
    ["/containers/x/archive", false],
    ["/session", false],
  ])("a body for %s must be JSON: %s", (path, expected) => {
    expect(takesJson(path)).toBe(expected);
  });

  it.each([
    [{ Driver: "overlay" }, true],
    [{ Driver: "bridge", Scope: "swarm" }, true],
    [{ Ingress: true }, true],
    [{ Driver: "bridge", Scope: "local" }, false],
    [{}, false],
    [undefined, false],
  ])("a network %j is the swarm's: %s", (document, expected) => {
    expect(isSwarmNetwork(document)).toBe(expected);
  });
});
