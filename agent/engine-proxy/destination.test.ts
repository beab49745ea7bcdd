import { describe, expect, it } from "vitest";
import { isSwarmNetwork } from "../../shared/domain/api/docker-api.ts";
import type { Answerer } from "../../shared/domain/routes/route-facts.ts";
import { destinationOf, takesJson } from "./destination.ts";

const ROWS: readonly (readonly [method: string, target: string, answerer: Answerer])[] = [
  ["GET", "/_ping", "node"],
  ["HEAD", "/_ping", "node"],
  ["GET", "/version", "node"],
  ["GET", "/info", "node"],
  ["GET", "/readyz", "node"],
  ["GET", "/info/", "node"],
  ["POST", "/swarm/init", "node"],
  ["POST", "/swarm/join", "node"],
  ["POST", "/swarm/leave", "node"],
  ["POST", "/swarm/unlock", "node"],
  ["GET", "/swarm", "manager"],
  ["POST", "/swarm/update", "manager"],
  ["GET", "/swarm/unlockkey", "manager"],
  ["GET", "/nodes", "manager"],
  ["DELETE", "/services/web", "manager"],
  ["POST", "/services/create", "service-write"],
  // The manager has this route for skepd alone.
  ["GET", "/agent/services/web/registry-auth", "engine"],
  ["POST", "/services/web/update?version=7", "service-write"],
  ["GET", "/tasks/t/logs", "manager"],
  ["GET", "/secrets", "manager"],
  ["POST", "/configs/create", "manager"],
  ["GET", "/skep/v1/raft/status", "manager"],
  ["GET", "/skep/v1/live", "live"],
  ["GET", "/skep/v1/live/at?time=1", "live"],
  ["GET", "/skep/v1/page/index.html", "live"],
  ["GET", "/skep/v1/lively", "manager"],
  ["GET", "/events", "merged-events"],
  ["GET", "/networks", "merged-networks"],
  ["GET", "/networks/n", "network-owner"],
  ["GET", "/networks/n?scope=swarm", "manager"],
  ["GET", "/networks/n?scope=local", "engine"],
  ["DELETE", "/networks/n", "network-owner"],
  ["POST", "/networks/create", "network-create"],
  ["POST", "/volumes/create", "volume-create"],
  ["POST", "/networks/prune", "merged-prune"],
  ["POST", "/networks/n/connect", "engine"],
  ["PUT", "/volumes/v", "manager"],
  ["GET", "/volumes", "engine"],
  ["GET", "/containers/json", "engine"],
  ["POST", "/containers/swarm/attach", "engine"],
  ["GET", "/distribution/nginx/json", "node"],
  ["POST", "/build", "engine"],
  ["POST", "/session", "engine"],
  ["GET", "/nodesandmore", "engine"],
  ["GET", "/metrics", "engine"],
  ["HEAD", "/version", "engine"],
  ["POST", "/events", "engine"],
  ["GET", "/distribution/registry:5000/team/app:1/json", "node"],
  ["GET", "/skep/v1/images", "node"],
  ["POST", "/services/create//", "service-write"],
  ["DELETE", "/networks/n?scope=local", "network-owner"],
  // A manager of another version may have routes that the table lacks.
  ["GET", "/skep/v2/unknown", "manager"],
  ["PATCH", "/services/web/unknown", "manager"],
  ["HEAD", "/services", "manager"],
  ["GET", "/swarm/join", "manager"],
  ["POST", "/skep/v1/live/unknown", "live"],
  // An object may have the name of a route.
  ["GET", "/services/create", "manager"],
  ["DELETE", "/networks/prune", "network-owner"],
  ["POST", "/networks/prune/connect", "engine"],
  ["POST", "/networks/create/disconnect", "engine"],
  // In a plan, skepd only settles the images of services.
  ["POST", "/skep/v1/plans/p/docker/services/create", "service-write"],
  ["POST", "/skep/v1/plans/p/docker/v1.51/services/web/update", "service-write"],
  ["POST", "/skep/v1/plans/p/docker/skep/v1/services/web/update", "manager"],
  ["POST", "/skep/v1/plans/p/docker/networks/prune", "manager"],
  ["POST", "/skep/v1/plans/p/docker/swarm/leave", "manager"],
];

describe("request routing", () => {
  it.each(ROWS)("%s %s: %s", (method, target, expected) => {
    const [path = "", query] = target.split("?");
    expect(destinationOf(method, path, new URLSearchParams(query))).toBe(expected);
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
    ["/skep/v1/migration/nodes/n/engine/containers/x/archive", false],
    ["/skep/v1/migration/nodes/n/engine/containers/create", true],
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
