/** Who reaches a database's port, and what a preview reaches, on two hosts and their router. */

import { spawn } from "node:child_process";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Clone } from "../features/previews/clone.ts";
import { runCommand } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { type Internet, startInternet } from "../lib/hosts/internet.ts";
import { ROUTER_ADDRESS } from "../lib/hosts/lan.ts";
import { HOSTS_NEED, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const SOON_MS = 40_000;
const serving = (port: number, more = {}) => ({
  image: BUSYBOX_IMAGE,
  stop_signal: "SIGKILL",
  command: ["sh", "-c", `echo here > /tmp/index.html; exec httpd -f -p [::]:${port} -h /tmp`],
  ...more,
});
const on = (host: string) => ({
  placement: { constraints: [`node.hostname==${host}`] },
  update_config: { monitor: "1s" },
});
const SERVER = `require("node:http").createServer((_, out) => out.end("here")).listen(8025)`;

describe.skipIf(unavailable(...HOSTS_NEED))("limits", { ...LONG, timeout: 240_000 }, () => {
  let hosts: Hosts;
  let internet: Internet;
  let admin: Clone;
  const servers = [];

  const write = (file: object) => admin.write("compose.yaml", JSON.stringify(file));
  const reaches = async (from, address: string, port: number) => {
    const url = `http://${address.includes(":") ? `[${address}]` : address}:${port}/`;
    return (await from.run("curl", "-s", "--noproxy", "*", "-m", "2", url)).stdout.includes("here");
  };

  beforeAll(async () => {
    hosts = await startHosts({ count: 2, managers: 1, hoster: { mtu: 1450 } });
    hosts.image();
    internet = await startInternet(hosts);
    await hosts.init();
    admin = new Clone(hosts, "admin", hosts.first, `DOCKER_HOST=${hosts.first.host}`);
    for (const { enter } of [hosts.outsider, hosts.client])
      servers.push(spawn(enter[0], [...enter.slice(1), process.execPath, "-e", SERVER]));
  }, 240_000);
  afterAll(() => {
    for (const server of servers) server.kill();
    return hosts?.stop();
  });

  test("a new database port answers private addresses, and the world only on purpose", async () => {
    const [first, second] = hosts.nodes;
    const deploy = on("host-2");
    const services = (address = "") => ({
      redis: serving(6379, { ports: [`${address}6379:6379`], deploy }),
      postgres: serving(5432, {
        ports: [{ target: 5432, published: "5432", mode: "host" }],
        deploy,
      }),
      mysql: serving(3306, { ports: [{ target: 3306, mode: "host" }], deploy }),
      web: serving(80, { ports: ["8080:80"], deploy }),
    });
    write({ services: services() });
    const said = await admin.ok("skep up data 2>&1");
    expect(said).toMatch(/Redis, only to private addresses.*0\.0\.0\.0:6379:6379/);
    const [, chosen] = /:(\d+)->3306/.exec(await second.engine("ps"));
    const places = [
      [first, 6379],
      [second, 6379],
      [second, 5432],
      [second, Number(chosen)],
    ];
    const fromOutside = (some) =>
      Promise.all(
        some.flatMap(([{ address, address6 }, port]) =>
          [address, address6].map((one) => reaches(hosts.outsider, one, port)),
        ),
      );
    const isPrivate = async () => {
      for (const [{ station }, port] of places.slice(0, 3))
        await eventually(`${port} answers`, SOON_MS, () =>
          reaches(first, station.hosterAddress, port),
        );
      expect(await fromOutside([[first, 8080]])).toEqual([true, true]);
      expect(await fromOutside(places)).not.toContain(true);
    };
    await isPrivate();
    expect(await reaches(first, second.station.hosterAddress, Number(chosen))).toBe(true);

    // The router maps its own address to the node's private one.
    const router = (...words) =>
      runCommand(hosts.enterRouter[0], [...hosts.enterRouter.slice(1), ...words]);
    const mapping = `add table ip mapped; add chain ip mapped in { type nat hook prerouting priority -100; }; add rule ip mapped in ip daddr ${ROUTER_ADDRESS} tcp dport { 6379, 8080 } dnat to ${first.station.hosterAddress}`;
    expect((await router("nft", mapping)).code).toBe(0);
    expect.soft(await reaches(hosts.outsider, ROUTER_ADDRESS, 8080)).toBe(true);
    expect(await reaches(hosts.outsider, ROUTER_ADDRESS, 6379)).toBe(false);

    await second.runOk("nft", "delete", "table", "inet", "skep_limits");
    await eventually("the rules are back", SOON_MS, async () =>
      (await second.runOk("nft", "list", "tables")).includes("skep_limits"),
    );
    await isPrivate();

    write({ services: services("0.0.0.0:") });
    await admin.ok("skep up data");
    await eventually("the world connects", SOON_MS, () =>
      reaches(hosts.outsider, first.address, 6379),
    );
    expect(await reaches(hosts.outsider, second.address, 5432)).toBe(false);
  });

  test("a preview reaches its own services, granted networks and open hosts alone", async () => {
    const [mail, bucket] = [hosts.outsider.address, hosts.client.address];
    await internet.names.point("smtp.example.com", mail);
    await internet.names.point("shop-media.s3.example.com", bucket);
    const web = serving(80, {
      environment: ["RELAY", "BUCKET"],
      networks: ["default", "tools"],
      labels: { "skep.http": "staging.test:80" },
      deploy: on("host-2"),
    });
    const file = (more = {}) => ({
      services: { web, api: serving(80, { ports: ["8090:80"], deploy: on("host-1") }), ...more },
      networks: { tools: { external: true } },
    });
    write(file());
    admin.write("../values", "RELAY=[smtp.example.com]:587\nBUCKET=shop-media\n");
    await admin.ok(`
      echo ada:secret | docker secret create users -
      docker network create -d overlay tools
      docker service create -d --no-resolve-image --name catcher --network tools ${BUSYBOX_IMAGE} sh -c '${serving(80).command[2]}'
      skep env import ../values -p staging
      skep up staging
      skep preview enable staging --domain preview.test --auth secret:users --network tools`);

    const migrate = {
      image: BUSYBOX_IMAGE,
      command: "wget -qO- -T 3 smtp.example.com:8025",
      deploy: { mode: "replicated-job", restart_policy: { condition: "none" } },
    };
    write(file({ migrate }));
    await admin.refused(
      "skep up staging --preview a --empty",
      /tried to reach smtp.example.com.*skep preview enable staging --open smtp.example.com/,
    );
    write(file());
    await admin.ok("skep up staging --preview a --empty");

    const second = hosts.node(1);
    const from = async (stack: string, ...places: readonly string[]) => {
      const id = (await second.engine("ps", "-qf", `name=${stack}_web`)).trim();
      const tries = places.map(
        (one) => `(wget -qO- -T 2 ${one} 2>&1 | grep -q ^here && echo ${one}) &`,
      );
      const said = await second.engine("exec", id, "sh", "-c", `${tries.join(" ")} wait`);
      return places.filter((one) => said.split("\n").includes(one));
    };
    const [ofMail, ofBucket] = ["smtp.example.com:8025", "shop-media.s3.example.com:8025"];
    const gateways = await Promise.all(
      hosts.nodes.map((host) => host.runOk("ip", "-4", "-br", "addr")),
    );
    const ofStaging = [
      ...hosts.nodes.map(({ address }) => address),
      ...[...gateways.join("\n").matchAll(/^skb\S+ +\S+ +([\d.]+)/gm)].map(([, one]) => one),
    ].map((address) => `${address}:8090`);
    const all = [
      "api",
      "catcher",
      ofMail,
      ofBucket,
      `${mail}:8025`,
      `${bucket}:8025`,
      ...ofStaging,
    ];
    expect.soft((await from("staging", ...all)).slice(0, 8)).toEqual(all.slice(0, 8));
    const becomes = (...expected) =>
      eventually(`the preview reaches ${expected}`, SOON_MS, async () => {
        await from("staging-a", ofMail, ofBucket);
        expect(await from("staging-a", ...all)).toEqual(["api", "catcher", ...expected]);
        return true;
      });
    expect.soft(await from("staging-a", ...all)).toEqual(["api", "catcher"]);
    const visit = `curl -sk --noproxy '*' --retry 10 --retry-all-errors -u ada:secret --resolve web-a.preview.test:443:${hosts.first.address} https://web-a.preview.test/`;
    expect.soft((await admin.try(visit)).stdout).toBe("here\n");
    const doctor = await admin.try("skep network doctor");
    expect.soft(doctor.code, doctor.output).toBe(0);
    expect.soft((await admin.try("skep status")).output).toMatch(/tried to reach shop-media.s3/);

    await admin.ok("skep preview enable staging --share RELAY");
    await becomes(ofMail, `${mail}:8025`);
    // A program may keep the address, and never ask for it again.
    await second.stop();
    await second.start();
    await admin.ok("skep up staging --preview a");
    expect
      .soft(await from("staging-a", `${mail}:8025`, `${bucket}:8025`))
      .toEqual([`${mail}:8025`]);

    await admin.ok("skep preview enable staging --share-rm RELAY --open '*.s3.example.com'");
    await becomes(ofBucket, `${bucket}:8025`);
    await admin.ok("skep preview enable staging --open all");
    await eventually(
      "everything is open",
      SOON_MS,
      async () => (await from("staging-a", ofMail)).length > 0,
    );
    await admin.refused(
      "skep env set -p staging --no-deploy SMTP_HOST=smtp.example.com; skep up staging --preview a",
      /names smtp.example.com/,
    );
  });
});
