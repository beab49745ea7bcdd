/** Real nginx, which resolves a name only when it starts, outlasts the tasks behind that name. */
import { expect } from "vitest";
import { loadDebianImage } from "../../lib/hosts/debian-image.ts";
import { eventually } from "../../lib/wait.ts";
import { type Cases, using } from "./compare.ts";
import { WAIT_MS } from "./project.ts";
import { NGINX } from "./shop-images.ts";
import { SkepProject } from "./sides.ts";

const nginxConf = (host: string): string => `
daemon off; user user; pid /tmp/nginx.pid; error_log stderr; events {}
http { access_log off; server { listen 80; location / { proxy_pass http://${host}:8080; } } }
`;

const EDGE = `
services:
  proxy:
    image: resolving-nginx
    ports: ["8097:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    networks: [edge]
networks:
  edge: { external: true }
`;

export const RESOLVED_ONCE: Cases[string] = {
  long: true,
  files: { "nginx.conf": nginxConf("api") },
  check: async (project) => {
    const { home, hosts } = project;
    const serves = (port: number, when: string) =>
      eventually(`port ${port} serves ${when}`, WAIT_MS, async () => {
        return (await hosts.client.curl(`http://${home.address}:${port}/`)) === "skep";
      });
    const proxyOf = async (one: SkepProject) => (await one.newest("proxy", "running")).Id;
    await loadDebianImage([home], "resolving-nginx", NGINX);
    await home.dockerOk("network", "create", "--driver", "overlay", "edge");
    await project.up();
    await serves(8096, "at first");
    const proxy = await proxyOf(project);

    const { host, Id } = await project.newest("app", "running");
    await host.engine("kill", Id);
    await serves(8096, "after a crash");
    project.write("compose.override.yaml", "services: { app: { environment: [AGAIN=1] } }");
    await project.up();
    await serves(8096, "after a deploy");
    expect(await proxyOf(project)).toBe(proxy);

    await using(new SkepProject(hosts, "edge-proxy"), async (edge) => {
      edge.write("compose.yaml", EDGE);
      edge.write("nginx.conf", nginxConf("app"));
      await edge.up();
      await serves(8097, "at first");
      const outer = await proxyOf(edge);
      await project.skepOk("down", "--yes");
      await project.up();
      await serves(8097, "after down and up");
      expect(await proxyOf(edge)).toBe(outer);
    });
  },
};
