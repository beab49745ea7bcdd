/** Cases about names, addresses and ports. */
import { expect } from "vitest";
import { condaProgram } from "../../lib/hosts/conda.ts";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import { eventually } from "../../lib/wait.ts";
import type { Cases } from "./compare.ts";
import { outputsOf } from "./containers.ts";
import { WAIT_MS } from "./project.ts";
import { RESOLVED_ONCE } from "./resolved-once.ts";

const OPEN = { fromHost: true, fromLan: true, onAnyHost: true };
const LOOPBACK_ONLY = { fromHost: false, fromLan: false, onAnyHost: false };

/** Deploys, and returns from where each port can be reached. */
function ports(right: Readonly<Record<number, object>>): Cases[string] {
  return {
    see: async (project) => {
      await project.up();
      const reach = async (port: string) => [port, await project.reach(Number(port))];
      return Object.fromEntries(await Promise.all(Object.keys(right).map(reach)));
    },
    right,
  };
}

export const NETWORKS: Cases = {
  "other-names": {
    see: outputsOf("app"),
    right: { app: ["db ok", "shop-db ok", "dbhost ok", "database ok"] },
  },
  "resolved-once": RESOLVED_ONCE,
  "several-networks": {
    long: true,
    see: outputsOf("front", "back", "offline"),
    right: {
      front: ["web ok", "site ok", "api FAILED", "db FAILED"],
      back: ["web ok", "site FAILED", "api ok", "db ok", "no route out"],
      offline: ["lo"],
    },
  },
  "fixed-address": {
    long: true,
    see: async (project) => {
      await project.up();
      return project.firstLines("dns");
    },
    right: ["172.31.7.53/24"],
  },
  "all-addresses-port": { ...ports({ 8082: OPEN }), long: true },
  "loopback-port-with-label": { ...ports({ 8081: LOOPBACK_ONLY }), long: true },
  "mixed-ports": ports({ 8090: OPEN, 8091: LOOPBACK_ONLY, 8092: OPEN, 8093: OPEN }),
  "host-network": {
    long: true,
    see: async (project) => {
      await project.up();
      return project.reach(8080, (await project.newest("web", "running")).host);
    },
    right: OPEN,
  },
  "external-bridge": {
    long: true,
    check: async (project) => {
      await project.home.dockerOk("network", "create", "proxy");
      const { code, stderr } = await project.tryUp();
      expect([code, await project.services()]).toEqual([1, []]);
      const advice = /docker (network create [^`\n]*--attachable[^`\n]* proxy)/.exec(stderr)?.[1];
      expect(advice, stderr).toBeDefined();
      await project.home.dockerOk("network", "rm", "proxy");
      await project.home.dockerOk(...(advice?.split(" ") ?? []));
      await project.up();
    },
  },
  "hostname-peers": {
    long: true,
    check: async (project) => {
      await project.up();
      const lines = await project.firstLines("peer", 2);
      expect(lines.toSorted()).toEqual(["peer1 reaches both", "peer2 reaches both"]);
    },
  },
  traefik: {
    long: true,
    files: { ".env": "SOCKET=/var/run/docker.sock\nREFRESH=1\n" },
    check: async (project) => {
      const { home, hosts } = project;
      // Traefik needs the dynamic loader, which ldd names only for the other program.
      await loadProgramImage([home], "traefik-local", [condaProgram("traefik"), "true"]);
      await project.up();
      for (const site of ["web.test", "vip.test", "cs.test"]) {
        const ask = () => hosts.client.curl(`http://${home.address}/`, "-H", `Host: ${site}`);
        expect(await eventually(`Traefik routes ${site}`, WAIT_MS, ask)).toBe("skep");
      }
    },
  },
};
