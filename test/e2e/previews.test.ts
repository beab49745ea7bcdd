/** A preview from its first deploy to its removal, with a real engine, edge and restic. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Clone } from "../features/previews/clone.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Hosts, startHosts } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

const FILE = `services:
  web:
    image: shop
    build: { dockerfile_inline: "FROM ${BUSYBOX_IMAGE}\\nCOPY version /" }
    command: [sh, -c, 'echo "$$HOST $$(cat /version)" >> /data/index.html; exec httpd -f -p 80 -h /data']
    stop_signal: SIGKILL
    environment: [HOST, SMTP_HOST]
    volumes: ["data:/data"]
    labels:
      skep.http: \${HOST}:80
      skep.backup: manual
      skep.backup.repository: url
      skep.backup.password: password
volumes:
  data: { name: shop-data }
`;

describe.skipIf(unavailable(...HOSTS_NEED))("a preview", () => {
  let hosts: Hosts;
  let admin: Clone;

  const visit = (host, flags = "-u ada:secret") =>
    admin.ok(
      `curl -sk --noproxy '*' --retry 10 --retry-all-errors ${flags} --resolve ${host}:443:${hosts.first.address} https://${host}/`,
    );

  beforeAll(async () => {
    hosts = await startHosts({ count: 1 });
    hosts.image();
    await hosts.init();
    admin = new Clone(hosts, "admin", hosts.first, `DOCKER_HOST=${hosts.first.host}`);
    admin.write("compose.yaml", FILE);
    admin.write("version", "main");
    admin.write("../values", "HOST=staging.test\nSMTP_HOST=smtp.example.com\n");
    await admin.ok(`
      mkdir /var/tmp/backups
      echo /var/tmp/backups | docker secret create url -
      echo password | docker secret create password -
      echo ada:secret | docker secret create users -
      skep env import ../values -p staging
      skep up staging
      skep volume backup --stack staging
      skep preview enable staging --domain preview.test --auth secret:users`);
  }, 240_000);
  afterAll(() => hosts?.stop());

  test("starts on its parent's data, behind a password, and leaves nothing", async () => {
    const built = await hosts.first.engine("images", "-q", "shop");
    admin.write("version", "branch");
    const report = await admin.ok("skep up staging --preview pr-42 --json");
    const host = "web-pr-42.preview.test";
    expect(JSON.parse(report)).toMatchObject({ State: "deployed", URLs: [`https://${host}`] });
    expect.soft(await visit(host)).toBe(`staging.test main\n${host} branch\n`);
    const lookUp = await admin.try("docker exec staging-pr-42_web.1 nslookup smtp.example.com");
    expect.soft(lookUp.output).toContain("NXDOMAIN");
    expect.soft(await visit(host, "-o /dev/null -w '%{http_code}'")).toBe("401");
    expect.soft(await hosts.first.engine("images", "-q", "shop")).toBe(built);
    expect.soft(await admin.ok("skep preview ls")).toMatch(/pr-42 +staging +deployed +in 7 days/);
    const reset = "skep up staging --preview pr-42 --reset-data";
    admin.write("typo.yaml", "service: {}");
    await admin.refused(`${reset} -f typo.yaml`, /cannot read the project/);
    expect.soft(await visit(host)).toContain("branch");
    admin.write("version", "reset");
    await admin.ok(reset);
    expect.soft(await visit(host)).toBe(`staging.test main\n${host} reset\n`);
    await admin.ok("skep preview rm pr-42");
    const lists =
      "skep preview ls; docker service ls; docker network ls; docker volume ls; docker ps -a";
    expect.soft(await admin.ok(lists)).not.toContain("pr-42");
    expect(await visit("staging.test")).toBe("staging.test main\n");
  }, 240_000);
});
