/** Specs that Swarm runs, although the engine refuses the same options of `docker run`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { LONG } from "../../../lib/later.ts";
import { on, type Site } from "../site.ts";

export function requests(site: Site): void {
  test("tasks run whatever their reservations, aliases and overlapping files", async () => {
    const { manager, worker } = site;
    const fileOf = (text: string): string => {
      const file = join(site.hosts.folder, `overlap-${text}`);
      writeFileSync(file, text);
      return file;
    };
    for (const kind of ["secret", "config"]) {
      await manager.dockerOk(kind, "create", "overlap", fileOf(kind));
    }
    const services: Readonly<Record<string, readonly string[]>> = {
      small: ["--reserve-memory", "5M", "--network", "name=bridge,alias=other"],
      beyond: ["--reserve-memory", "128M", "--limit-memory", "64M"],
      files: [
        ...["--mount", `type=bind,src=${fileOf("bind")},dst=/bound`],
        ...["--config", "src=overlap,target=/bound"],
        ...["--secret", "overlap", "--config", "src=overlap,target=/run/secrets/overlap"],
      ],
    };
    for (const [name, flags] of Object.entries(services)) {
      await site.create(name, ...on(worker), ...flags, WEB_IMAGE);
    }
    for (const name of Object.keys(services)) await site.running(name, 1);
    const container = await site.container(worker, "files");
    const { stdout } = await site.exec(worker, container, "cat /run/secrets/overlap /bound");
    expect(stdout).toBe("configbind");
    await site.removeServices();
    for (const kind of ["secret", "config"]) await manager.dockerOk(kind, "rm", "overlap");
  });

  test("log options without a driver are for the engine's default driver", LONG, async () => {
    const { manager, worker } = site;
    const service = {
      image: WEB_IMAGE,
      logging: { options: { "max-size": "1m" } },
      deploy: { placement: { constraints: on(worker).slice(1) } },
    };
    await site.deploy("logs", JSON.stringify({ services: { web: service } }));
    const container = await site.container(worker, "logs_web");
    const config = await worker.engine(
      "inspect",
      "-f",
      "{{json .HostConfig.LogConfig}}",
      container,
    );
    expect(JSON.parse(config)).toEqual({ Type: "json-file", Config: { "max-size": "1m" } });
    await site.removeServices();
    await manager.dockerOk("network", "rm", "logs_default");
  });
}
