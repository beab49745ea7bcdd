import { expect, test } from "vitest";
import { traefikWarnings } from "./traefik.ts";

const ROUTED = { "traefik.http.routers.web.rule": "Host(`a.test`)" };

test.each([
  [{}, "traefik.swarm.lbswarm=true"],
  [{ "traefik.swarm.network": "front" }, "traefik.swarm.lbswarm=true"],
  [{ "traefik.docker.network": "front" }, "traefik.docker.lbswarm=true"],
])("a routed service with %j is told to add %s", (more, label) => {
  expect(traefikWarnings({ Labels: { ...ROUTED, ...more } }).join()).toContain(label);
});

test.each([
  { "traefik.swarm.lbswarm": "true" },
  { "traefik.docker.LBSwarm": "false" },
  { "traefik.enable": "false" },
  { "traefik.http.services.web.loadBalancer.sticky.cookie": "true" },
  { "traefik.http.services.web.loadbalancer.server.url": "http://web" },
])("a service with %j gets no warning", (more) => {
  expect(traefikWarnings({ Labels: { ...ROUTED, ...more } })).toEqual([]);
});

test("a service without a route or a virtual address gets no warning", () => {
  expect(traefikWarnings({ Labels: { "traefik.enable": "true" } })).toEqual([]);
  expect(traefikWarnings({ Labels: ROUTED, EndpointSpec: { Mode: "dnsrr" } })).toEqual([]);
});
