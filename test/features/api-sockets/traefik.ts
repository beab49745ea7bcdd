/** The guide's example runs with a real Traefik, and its update fails no request. */
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { condaProgram, lacksConda } from "../../lib/hosts/conda.ts";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import type { Hosts } from "../../lib/hosts.ts";
import { blocksOf } from "../../lib/manual.ts";
import { eventually } from "../../lib/wait.ts";
import { Person } from "../access/person.ts";

const UP = "skep up --resolve-image never";
const OFFLINE = ["--global.checknewversion=false", "--global.sendanonymoususage=false"];

export function traefikUpdates(hosts: () => Hosts): void {
  test.skipIf(lacksConda("traefik"))(
    "an update behind the guide's Traefik fails no request",
    async ({ annotate }) => {
      const { nodes, first } = hosts();
      const [example] = blocksOf("docs/guides/host-access.md", "Read-only, on any node");
      const { proxy, web } = parse(example).services;
      // Traefik needs the dynamic loader, which ldd names only for the other program.
      const programs = [condaProgram("traefik"), "true"];
      await loadProgramImage(nodes, proxy.image, programs, ['ENTRYPOINT ["traefik"]']);
      const person = new Person(hosts(), "proxied");
      const write = (more: object): Person =>
        person.write("compose.yaml", {
          services: {
            proxy: { ...proxy, command: [...proxy.command, ...OFFLINE] },
            web: { ...web, image: WEB_IMAGE, ...more },
          },
        });
      const ask = `curl -so/dev/null -m5 -w '%{http_code}\\n' -H 'Host: web.example.com' http://${first.address}/`;
      onTestFinished(() => person.sh("skep down"));
      expect(await write({}).ok(`${UP} 2>&1`)).not.toContain("lbswarm");
      await eventually("Traefik routes", 30_000, () =>
        person
          .ok(`for i in 1 2 3 4 5 6; do ${ask}; done`)
          .then((codes) => !/[^20\n]|000/.test(codes)),
      );

      const load = person.start(`until [ -e end ]; do ${ask} || true; sleep 0.05; done`);
      await write({ environment: { VERSION: "2" } }).ok(`${UP}; touch end`);
      await eventually("the load has ended", 10_000, () => load.hasEnded);
      const codes = load.output.trim().split("\n");
      await annotate(`${codes.length} requests`);
      expect(codes.length).toBeGreaterThan(20);
      expect(codes.filter((code) => code !== "200")).toEqual([]);

      const { "traefik.swarm.lbswarm": _, ...labels } = web.deploy.labels;
      write({ environment: { VERSION: "2" }, deploy: { ...web.deploy, labels } });
      expect(await person.ok(`${UP} 2>&1`)).toContain("Add traefik.swarm.lbswarm=true");
    },
  );
}
