/** Follows the tutorial on public addresses, with a marker in all that is private. */
import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  askOverTls,
  leaksOf,
  unrefusedRoutes,
  walkAsReader,
} from "../features/access/reader-walk.ts";
import {
  captureBetween,
  openPorts,
  relayFromLaptop,
  startChat,
} from "../features/encryption/private/onlookers.ts";
import { SUDO, startServers, YES } from "../features/setup/operator.ts";
import { clusterCommands, commandsOf, DATABASE, GUESTBOOK } from "../features/setup/tutorial.ts";
import { imageRepositories, loadGuestbookImages } from "../features/setup/tutorial-images.ts";
import { acmeArguments, startInternet } from "../lib/hosts/internet.ts";
import type { Machines } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { blocksOf } from "../lib/manual.ts";
import { eventually } from "../lib/wait.ts";

const FOLDER = "/root/guestbook";
const MARKER = `private${randomBytes(8).toString("hex")}`;
/** Crosses the network in clear text, to show that the capture would have the marker. */
const CONTROL = "sent-in-clear-text";
const OWN_PORTS = [22, 80, 443, 2377, 7946];
const LOGINS_PORT = 2378;
const PAGE_PORT = 8443;
const PUBLISHED = 8080;

/** What a team adds to the guestbook's file. Its values come from `.env`. */
const additions = (port: string, labels = ""): string => `
services:
  web:
    environment:
      APP_KEY: \${APP_KEY}
      DATABASE_URL: postgres://postgres:\${APP_KEY}@db/postgres
    command: [php, -d, "user_agent=\${APP_KEY}", -S, "0.0.0.0:8000", -t, /app]
    volumes: ["./key.pem:/etc/key.pem:ro"]
    deploy: { labels: { ${labels} } }
  db:
    ports: ["${port}"]
    healthcheck:
      test: [CMD, env, "PGPASSWORD=\${APP_KEY}", pg_isready, -h, 127.0.0.1]
  files:
    image: postgres:17
    command: [httpd, -f, -p, "8000"]
    ports: ["${PUBLISHED}:8000"]
`;

const WAYS = {
  "with skep setup": ({ laptop }: Machines) =>
    laptop.terminal(`set -e\n${clusterCommands()}`, SUDO, YES).succeeds(),

  async "by hand"({ laptop, machines }: Machines) {
    const [first, ...others] = machines;
    const [point, init] = blocksOf("docs/start/cluster.md", "Create the cluster");
    await Promise.all(
      machines.map(async (machine) => {
        await machine.runOk("dpkg", "--install", laptop.variables["SKEP_PACKAGE"]);
        await eventually("skepd answers", 60_000, () => machine.runOk("skep", "info"));
      }),
    );
    const [join] = /docker swarm join .*/.exec(await first.runOk("sh", "-ec", point + init));
    for (const machine of others) await machine.runOk("sh", "-ec", point + join);
    await first.runOk("skep", "node", "promote", "b", "c");
    laptop.variables["SKEP_HOST"] = `ssh://${first.login}`;
  },
};

describe.skipIf(unavailable(...HOSTS_NEED, "tcpdump")).each(Object.keys(WAYS))(
  "a cluster that is made %s",
  { ...LONG, timeout: 900_000 },
  (way) => {
    let servers: Machines;
    let capture: Capture;
    let chat: Awaited<ReturnType<typeof startChat>>;
    let visitor: string;
    /** The marker, and what stands for the passwords that Skep makes itself. */
    const secrets = [MARKER];

    beforeAll(async () => {
      servers = await startServers({
        machines: [
          { name: "a.example.com", system: "prepared" },
          { name: "b.example.com", system: "prepared" },
          { name: "c.example.com", system: "prepared", user: "admin" },
        ],
        repositories: await imageRepositories(),
      });
      const { laptop, machines } = servers;
      const { names, pebble } = await startInternet(servers);
      await names.point(GUESTBOOK, ...machines.map(({ station }) => station.address));
      laptop.variables["CURL_CA_BUNDLE"] = pebble.rootFile;
      [capture, chat] = [await captureBetween(servers), await startChat(servers)];

      await WAYS[way](servers);
      await loadGuestbookImages(machines[0]);
      await laptop.runOk("skep", ...acmeArguments(pebble));
      await laptop.runOk("skep", "notify", "add", chat.url, "--deploys");
      await laptop.runOk("skep", "audit", "--keep", "1d");
      const marked = commandsOf(DATABASE, "Prepare")
        .join("")
        .replaceAll(/openssl rand -hex \d+/g, `echo ${MARKER}`);
      await laptop.terminal(`set -e\n${marked}`, YES).succeeds();
      setValues("first");
    }, 1_800_000);
    afterAll(() => servers?.stop());

    const write = (name: string, text: string, mode?: number): void =>
      servers.laptop.write(`${FOLDER}/${name}`, text, mode);
    function setValues(version: string): void {
      write(".env", `APP_KEY=${MARKER}-${version}\n`);
      write("key.pem", `${MARKER}-${version}\n`, 0o600);
    }
    const leaksIn = (text: string): readonly string[] =>
      text.split("\n").filter((line) => secrets.some((secret) => line.includes(secret)));

    /** Runs the command without a terminal, as a CI job does, and reads its log. */
    async function job(command: string, expected = 0): Promise<string> {
      const script = `cd ${FOLDER}; exec 2>&1; ${command}`;
      const { code, stdout } = await servers.laptop.run("sh", "-ec", script);
      expect(code, `${command}\n${stdout}`).toBe(expected);
      expect(leaksIn(stdout), command).toEqual([]);
      return stdout;
    }

    const visit = (address: string, ...flags: readonly string[]): Promise<string> => {
      const to = ["--resolve", `${GUESTBOOK}:443:${address}`, `https://${GUESTBOOK}`];
      return servers.laptop.runOk("curl", "-sS", "--max-time", "10", ...flags, ...to);
    };
    const onlyVisitorEnters = (): Promise<true> =>
      eventually("each server asks for the password", 120_000, async () => {
        for (const { station } of servers.machines) {
          expect(await visit(station.address, "--include")).toMatch(/^HTTP\S+ 401/);
          const entry = ["-u", visitor, "-b", `session=${MARKER}`, "-d", `message=${MARKER}`];
          for (let times = 0; times < 4; times++)
            expect(await visit(station.address, ...entry)).toContain(`- ${MARKER}`);
        }
        return true;
      });

    test("a laptop's port of the database is closed to the world", async () => {
      write("compose.override.yaml", additions("5432:5432"));
      expect(await job("skep up")).toMatch(/only to private addresses.*0\.0\.0\.0:5432/);
      for (const { station } of servers.machines)
        expect(await openPorts(servers, station.address)).not.toContain(5432);
      write("compose.override.yaml", additions("127.0.0.1:5432:5432"));
      expect(await job("skep up")).toContain(`https://${GUESTBOOK}`);
    });

    test("a site gets a password, which a deploy without it does not remove", async () => {
      const script = "skep http password ada | skep secret create users -";
      const { stderr } = await servers.laptop.run("sh", "-ec", script);
      const [, password] = /The password of ada is (\S+)/.exec(stderr);
      visitor = `ada:${password}`;
      secrets.push(password, btoa(visitor));
      await job("skep service update --label-add skep.http.auth=secret:users guestbook_web");
      await onlyVisitorEnters();
      expect(await job("skep up", 1)).toContain("skep.http.auth=off");
      await onlyVisitorEnters();
      const label = 'skep.http.auth: "secret:users"';
      write("compose.override.yaml", additions("127.0.0.1:5432:5432", label));
    });

    test("CI changes the values, and its log has only their names", async () => {
      setValues("second");
      for (const command of ["diff", "diff --json", "plan -- skep up", "plan --json -- skep up"])
        expect(await job(`skep ${command}`)).toContain("APP_KEY");
      expect(
        await servers.laptop.runOk("sh", "-c", `cd ${FOLDER}; skep diff --show-values`),
      ).toContain(`${MARKER}-second`);
      await job("skep up");
      await onlyVisitorEnters();
      await job("skep volume backup guestbook_data");
      await job("skep run --rm web true");
    });

    test("a broken deploy and its rollback show no value, and keep the password", async () => {
      setValues("third");
      await job("echo 'oops(' >> index.php; skep up --timeout 30s", 5);
      await job("skep status || true; skep status --json || true; skep why guestbook_web");
      await job("skep ps; skep stack ps --no-trunc guestbook; skep stack history guestbook");
      await job("skep stack rollback guestbook");
      await onlyVisitorEnters();
      await job("skep audit; skep audit --json; skep events --since 1h --until 0s");
      await eventually("all is well", 120_000, () => job("skep status"));
    });

    test("notifications and skepd's logs have no value", async () => {
      expect(chat.messages()).toMatch(/guestbook_web: .*Env/);
      expect(leaksIn(chat.messages())).toEqual([]);
      for (const machine of servers.machines)
        expect(leaksIn(await machine.runOk("journalctl", "-u", "skepd"))).toEqual([]);
    });

    test("an outsider reaches only the cluster's own ports, and what was published", async () => {
      const expected = [...OWN_PORTS, PUBLISHED];
      for (const { station } of servers.machines)
        expect(await openPorts(servers, station.address)).toEqual(expected);
    });

    test("the reading roles get no value by any route", async () => {
      const [machine] = servers.machines;
      const dropIn = "/etc/systemd/system/skepd.service.d";
      await machine.runOk("mkdir", "-p", dropIn);
      const setting = `[Service]\\nEnvironment=SKEPD_UI_ADDR=:${PAGE_PORT}\\n`;
      await machine.runOk("sh", "-c", `printf '${setting}' > ${dropIn}/page.conf`);
      await machine.runOk("sh", "-ec", "systemctl daemon-reload; systemctl restart skepd");
      await eventually("all is well", 120_000, () => job("skep status"));
      await job("skep access listen");
      await job("skep access create vera --role read --stack guestbook -o /root/vera");
      await job("skep backup schedule --teams");
      await job("skep access hand-over guestbook");
      const { Token } = JSON.parse(await job("skep ui token create --json 2>/dev/null"));
      const headers = { authorization: `Bearer ${Token}` };
      const [cert, key] = await Promise.all(
        ["cert", "key"].map((name) => job(`tar -xOf /root/vera tls/docker/${name}.pem`)),
      );

      const listed = async (command: string) => (await job(command)).trim().split("\n");
      const subjects = {
        stacks: ["guestbook"],
        services: await listed("skep service ls --quiet"),
        tasks: [
          "guestbook_web.1",
          "guestbook_db.1",
          ...(await listed("skep stack ps -q guestbook")),
        ],
        nodes: await listed("skep node ls --quiet"),
        networks: ["guestbook_default"],
        secrets: await listed("skep secret ls --quiet"),
        configs: [],
        volumes: ["guestbook_data"],
        timesMs: [Date.now() - 60_000, Date.now()],
      };
      const to = async (port: number) => ({
        socketPath: await relayFromLaptop(servers, machine.station.address, port),
        rejectUnauthorized: false,
      });
      for (const ask of [
        askOverTls({ ...(await to(LOGINS_PORT)), cert, key }),
        askOverTls({ ...(await to(PAGE_PORT)), headers }, "/api"),
      ]) {
        const answers = await walkAsReader(ask, subjects);
        expect(answers.some(({ text }) => text.includes("APP_KEY"))).toBe(true);
        expect(secrets.flatMap((secret) => leaksOf(secret, answers))).toEqual([]);
        expect(unrefusedRoutes(answers)).toEqual([]);
      }
    });

    test("nothing private has crossed the network in clear text", async () => {
      const [from, to] = servers.machines;
      await from.runOk("bash", "-c", `echo ${CONTROL} >/dev/udp/${to.station.address}/9; sleep 2`);
      expect(await capture.found([...secrets, CONTROL])).toEqual([CONTROL]);
    });
  },
);
