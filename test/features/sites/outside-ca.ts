/** Certificates arrive through a CDN that redirects to HTTPS, and by the manual's recipe for DNS-01. */
import { spawn } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { loadDebianImage } from "../../lib/hosts/debian-image.ts";
import { LONG } from "../../lib/later.ts";
import { selfSigned } from "../../lib/self-signed.ts";
import { eventually } from "../../lib/wait.ts";
import { on, WAIT_MS, type World } from "./world.ts";

const RECIPE = new URL("../../../deploy/stacks/wildcard", import.meta.url);

export function outsideCa(use: () => World): void {
  describe("a certificate", LONG, () => {
    test("is ordered through a CDN that redirects to HTTPS", async () => {
      const world = use();
      const { client, folder } = world.hosts;
      const { certificatePem, keyPem } = await selfSigned("cdn");
      writeFileSync(join(folder, "cdn.pem"), certificatePem + keyPem);
      const configuration = [
        ...["global", "maxconn 100", "defaults", "mode http"],
        ...["timeout connect 5s", "timeout client 30s", "timeout server 30s"],
        ...["listen cdn", "bind :80", `bind :443 ssl crt ${join(folder, "cdn.pem")}`],
        // pebble's Host header names port 80.
        "http-request redirect code 301 location https://%[hdr(host),field(1,:)]%[pathq] unless { ssl_fc }",
        `server origin ${world.edge.address}:443 ssl verify none`,
      ];
      writeFileSync(join(folder, "cdn.cfg"), `${configuration.join("\n")}\n`);
      const [command, ...words] = [...client.enter, "haproxy", "-f", join(folder, "cdn.cfg")];
      const cdn = spawn(command, words, { stdio: "inherit" });
      onTestFinished(async () => {
        cdn.kill();
        await world.removeServices();
      });
      const { names, pebble } = world.internet;
      const { failedValidations } = pebble.counts();
      await names.point("cdn.example.com", client.address);
      await world.create("cdn", "cdn.example.com:8080", ...on(world.manager));
      await eventually("it is served", 4 * WAIT_MS, () => world.echo("cdn.example.com"));
      expect(pebble.counts()).toMatchObject({ failedValidations });
    }, 120_000);

    test("for a wildcard is ordered and renewed by lego as a scheduled job", async () => {
      const world = use();
      const { manager } = world;
      const { names, pebble } = world.internet;
      onTestFinished(() => world.removeServices());
      // lego's provider `exec` calls this with `present` or `cleanup`, the name and the value.
      const provider = `#!/bin/sh
[ "$1" = present ] && verb=set || verb=clear
curl -sS --fail -d "{\\"host\\":\\"$2\\",\\"value\\":\\"$3\\"}" ${names.api}/$verb-txt\n`;
      await loadDebianImage([manager], "skep-test/lego", {
        programs: ["/usr/bin/lego", "/usr/bin/curl", "/usr/bin/jq"],
        scripts: { provider },
        changes: [],
      });
      const folder = join(world.hosts.folder, "wildcard");
      cpSync(RECIPE, folder, { recursive: true });
      // Debian's lego lacks some providers. Without credentials, one that it has contacts nobody.
      const recipe = readFileSync(join(folder, "compose.yaml"), "utf8");
      const [, shipped] = /DNS_PROVIDER: (\w+)/.exec(recipe);
      const { stderr } = await manager.docker(
        ...["run", "--rm", "-v", `${pebble.directoryCaFile}:/ca.pem:ro`],
        ...["-e", "LEGO_CA_CERTIFICATES=/ca.pem", "skep-test/lego", "lego", "--dns", shipped],
        ...["--server", pebble.directory, "-m", "ops@example.com", "-d", "example.com", "run"],
      );
      expect(stderr).toContain(`${shipped}: some credentials information are missing`);
      const variables = `DOMAIN=wild.example.com\nACME_EMAIL=ops@example.com\nACME_DIRECTORY=${pebble.directory}\n`;
      writeFileSync(join(folder, ".env"), variables);
      const up = (renewDays: number): Promise<string> => {
        const environment = {
          DNS_PROVIDER: "exec",
          EXEC_PATH: "/bin/provider",
          EXEC_SEQUENCE_INTERVAL: "1",
          EXEC_POLLING_INTERVAL: "1",
          LEGO_CA_CERTIFICATES: "/ca.pem",
          LEGO_FLAGS: `--dns.resolvers ${names.address} --dns.disable-cp`,
          RENEW_DAYS: String(renewDays),
        };
        const standIns = `services:
  lego:
    build: !reset null
    image: skep-test/lego
    environment: ${JSON.stringify(environment)}
    configs: [{ source: ca, target: /ca.pem }]
configs:
  ca: { file: ${pebble.directoryCaFile} }\n`;
        writeFileSync(join(folder, "stand-ins.yaml"), standIns);
        const files = ["compose.yaml", "stand-ins.yaml"].flatMap((one) => [
          "-f",
          join(folder, one),
        ]);
        return manager.skepOk("up", ...files);
      };
      const runJob = async (): Promise<number> => {
        const { code, stderr } = await manager.skep("cron", "run", "wildcard_lego");
        const logs =
          code === 0 ? undefined : await manager.docker("service", "logs", "wildcard_lego");
        expect(code, `${stderr}${logs?.stdout}${logs?.stderr}`).toBe(0);
        return pebble.counts().certificates;
      };
      writeFileSync(join(folder, "token"), "unused");
      await manager.skepOk("secret", "set", "dns-token", join(folder, "token"));
      await up(30);
      const before = pebble.counts().certificates;
      expect(await runJob()).toBe(before + 1);
      const tls = ["--label", "skep.http.tls=secret:wildcard"];
      await world.create("wild", "*.wild.example.com:8080,wild.example.com", ...tls);
      await world.served("wild.example.com");
      const [{ certificate }] = await world.served("a.wild.example.com");
      const idOf = () => world.docker("secret", "inspect", "-f", "{{.ID}}", "wildcard");
      const id = await idOf();
      expect([await runJob(), await idOf()]).toEqual([before + 1, id]);
      await up(100);
      expect(await runJob()).toBe(before + 2);
      await eventually("all edges have the new certificate", WAIT_MS, async () => {
        const answers = await world.served("a.wild.example.com");
        return answers.every((answer) => answer.certificate.serial !== certificate.serial);
      });
      // Another trial uses the secret's name.
      await world.removeServices();
      await eventually("it is gone", WAIT_MS, () => world.docker("secret", "rm", "wildcard"));
    }, 600_000);
  });
}
