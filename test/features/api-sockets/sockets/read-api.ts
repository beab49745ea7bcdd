/** With `skep.api=read`, a task on any node reads what proxies and monitors need, and no more. */
import { describe, expect, test } from "vitest";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "../../swarm/site.ts";
import { bind, CLIENT_IMAGE, clientIn, SOCKET } from "./client.ts";

const READ = ["--label", "skep.api=read"];

export function readApi(site: Site): void {
  describe.skipIf(ON_SWARM)("skep.api=read", () => {
    test("shows a worker's task the services without their settings, and changes nothing", async () => {
      const hidden = ["--env", "PASSWORD=hunter2", "--user", "65534"];
      await site.create("reader", ...on(site.guarded), ...READ, ...hidden, CLIENT_IMAGE);
      await site.running("reader", 1);
      const client = await clientIn(site, site.guarded, "reader");
      const services = "docker service ls --filter name=reader --format '{{.Name}} {{.Replicas}}'";
      expect(await client(services)).toBe("reader 1/1");
      expect(await client("docker service ps --format '{{.Node}}' reader")).toBe("host-3");
      expect(await client("docker node ls --format '{{.Hostname}}'")).toBe(
        "host-1\nhost-2\nhost-3",
      );
      expect(await client("docker network ls --format '{{.Name}}'")).toContain("ingress");
      const inspected = await client("docker service inspect reader");
      expect(inspected).toContain(CLIENT_IMAGE);
      expect(inspected).not.toContain("hunter2");
      const refused = ["ps", "secret ls", "service rm reader", "swarm join-token worker"];
      for (const command of refused) {
        expect(await client(`docker ${command}`)).toContain("skep.api=read allows only GET");
      }
    });

    test("streams the events of services, but none of configs", async () => {
      const client = await clientIn(site, site.guarded, "reader");
      await client(
        "docker events --since 0 --format '{{.Type}} {{.Actor.Attributes.name}}' > /tmp/events 2>&1 &",
      );
      await site.manager.dockerOk("config", "create", "unseen", "/etc/passwd");
      await site.manager.dockerOk("config", "rm", "unseen");
      await site.create("seen", "--replicas", "0", CLIENT_IMAGE);
      const events = await eventually("the event arrives", WAIT_MS, async () => {
        const text = await client("cat /tmp/events");
        return text.includes("service seen") && text;
      });
      expect(events).not.toContain("unseen");
    });

    test("replaces a running task that has the full API", async () => {
      await site.create("tamed", ...on(site.guarded), ...bind(SOCKET), CLIENT_IMAGE);
      expect(await (await clientIn(site, site.guarded, "tamed"))("docker ps")).toContain("tamed.1");
      await site.manager.dockerOk(
        "service",
        "update",
        "-d",
        "--label-add",
        "skep.api=read",
        "tamed",
      );
      await eventually("its successor is refused", WAIT_MS, async () => {
        const client = await clientIn(site, site.guarded, "tamed");
        return (await client("docker ps")).includes("skep.api=read allows only GET");
      });
    });

    test("is refused where it would protect nothing", async () => {
      await expect(
        site.create("bad", "--container-label", "skep.api=read", CLIENT_IMAGE),
      ).rejects.toThrow("deploy.labels");
      await expect(
        site.create("bad", ...READ, ...bind("/var/run", "/host"), CLIENT_IMAGE),
      ).rejects.toThrow(`would show ${SOCKET}`);
      const once = ["--restart-condition", "none", ...on(site.guarded)];
      await site.create(
        "folder",
        ...READ,
        ...once,
        ...bind(site.guarded.folder, "/host"),
        CLIENT_IMAGE,
      );
      const error = ["service", "ps", "--no-trunc", "--format", "{{.Error}}", "folder"];
      await eventually("the node rejects the task", WAIT_MS, async () =>
        (await site.manager.dockerOk(...error)).includes("would show"),
      );
    });
  });
}
