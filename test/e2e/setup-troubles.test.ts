/** What gets in the way of `skep setup`. See test/features/setup/README.md. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import {
  expectNoChangeBy,
  NO,
  nodesOf,
  SUDO,
  setupCommand,
  startServers,
  tracesOn,
  YES,
} from "../features/setup/operator.ts";
import { watchProcessLists } from "../features/setup/process-lists.ts";
import type { Laptop } from "../lib/hosts/laptop.ts";
import { type Machine, type Machines, PASSWORD } from "../lib/hosts/machines.ts";
import { type Answer, Terminal } from "../lib/hosts/terminal.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

const KNOWN_HOSTS = "/root/.ssh/known_hosts";
const INTERRUPTED = 130;

describe.skipIf(unavailable(...HOSTS_NEED))("troubles", { ...LONG, timeout: 1_800_000 }, () => {
  let servers: Machines;
  let laptop: Laptop;
  let [a, b, c, d]: readonly Machine[] = [];

  beforeAll(async () => {
    servers = await startServers({
      machines: [
        { name: "a", system: "prepared" },
        { name: "b", system: "prepared" },
        { name: "c", system: "prepared", user: "admin" },
        { name: "d", system: "prepared" },
      ],
    });
    ({ laptop } = servers);
    [a, b, c, d] = servers.machines;
  }, 900_000);
  afterAll(() => servers?.stop());

  /** Returns what was shown. The command must fail, and leave every machine as it was. */
  async function refused(commandLine: string, ...answers: readonly Answer[]): Promise<string> {
    const before = await tracesOn(servers);
    const terminal = laptop.terminal(commandLine, SUDO, ...answers);
    expect(await terminal.ends(), terminal.text).not.toBe(0);
    expect(await tracesOn(servers), terminal.text).toEqual(before);
    return terminal.text;
  }

  test("an unknown host key is accepted only by the operator", async () => {
    const known = readFileSync(laptop.file(KNOWN_HOSTS), "utf8");
    laptop.write(KNOWN_HOSTS, known.replace(/^b,.*\n/m, ""));
    const setup = setupCommand([a, b], "--yes");
    expect(await refused(`setsid --wait ${setup} </dev/null`)).toMatch(/root@b: .*host key/);
    const question = /fingerprint\]\)\? $/;
    expect(await refused(setup, [question, "no"])).toMatch(/root@b: .*host key/);

    const accepted = laptop.terminal(setupCommand([a, b], "--dry-run"), [question, "yes"]);
    expect(await accepted.succeeds()).toContain("SHA256:");
    await laptop.runOk("ssh", "-o", "BatchMode=yes", b.login, "true");
  });

  test("a wrong password for sudo is named", async () => {
    const before = await tracesOn(servers);
    const terminal = laptop.terminal(setupCommand([a, c], "--yes"), [SUDO[0], "guess"]);
    expect(await terminal.ends(), terminal.text).toBe(1);
    expect(terminal.text).toMatch(/✘ admin@c: .*password/);
    expect(terminal.text).not.toContain("guess");
    expect(await tracesOn(servers)).toEqual(before);
  });

  test("two machines with one name are named, and the others wait for a yes", async () => {
    await b.runOk("hostname", "a");
    onTestFinished(() => b.runOk("hostname", "b"));
    const shown = await refused(setupCommand([a, b, c]), NO);
    expect(shown).toMatch(/root@b: it has the same name as root@a.*hostnamectl/);
    expect(shown).toContain("without root@b?");
  });

  test("a wrong clock is named", async () => {
    await b.fakeClock("-2h");
    onTestFinished(() => b.fakeClock(undefined));
    const shown = await refused(setupCommand([a, b, c], "--yes"));
    expect(shown).toMatch(/root@b: its clock is (2h|1h59m)\S* behind.*timedatectl/);
  });

  test("a closed UDP port is named, with the firewall's rules", async () => {
    servers.lan.block({ to: b.station, only: "udp dport 4789" });
    onTestFinished(() => servers.lan.unblock(b.station));
    const shown = await refused(setupCommand([a, b, c], "--yes"));
    expect(shown).toMatch(/root@b: .*cannot reach 4789\/udp at its address 203\.0\.113\.2/);
    expect(shown).toMatch(/ufw allow proto udp .*4789/);
  });

  test("a machine in a Docker Swarm is named", async () => {
    await d.engine("swarm", "init", "--advertise-addr", d.station.address);
    onTestFinished(() => d.engine("swarm", "leave", "--force"));
    const shown = await refused(setupCommand([a, d], "--yes"));
    expect(shown).toMatch(/root@d: .*Docker Swarm.*skep migrate/);
  });

  test("a machine in another cluster is named", async () => {
    await laptop.runOk("skep", "setup", d.login, "--name", "other", "--yes");
    onTestFinished(() => d.runOk("skep", "leave", "--force"));
    const shown = await refused(setupCommand([a, d], "--yes"));
    expect(shown).toMatch(/root@d: it is in another Skep cluster.*skep leave/);
    // One of the two flags contradicts the cluster.
    const again = (flag) => laptop.run("skep", "setup", d.login, flag, "--dry-run");
    const said = [await again("--encrypt"), await again("--no-encrypt")].map((one) => one.stderr);
    expect(said.join("")).toContain(`skep -H ssh://${d.login} settings set network-encryption`);
  });

  describe("with a banner on one machine, and another behind a jump host", () => {
    const setup = (): Terminal => laptop.terminal(setupCommand([a, b, c]), SUDO, YES);
    let stopWatching: () => readonly string[];

    beforeAll(async () => {
      b.write("/etc/banner", "Authorized use only. Password: Permission denied (not really)\n");
      b.write("/etc/ssh/sshd_config.d/banner.conf", "Banner /etc/banner\n");
      b.write("/root/.bashrc", "echo 'Welcome to b'; printf 'No mail.'; echo 'Updates!' >&2\n");
      await b.runOk("systemctl", "restart", "ssh");
      servers.lan.block({ to: c.station, only: `ip saddr ${laptop.station.address}` });
      const viaJumpHost = `HostName ${c.station.address}\nProxyJump ${d.login}\n`;
      laptop.write("/root/.ssh/config", `Host c\n${viaJumpHost}`);
      stopWatching = watchProcessLists([laptop, a, b, c]);
    });
    afterAll(() => stopWatching?.());

    async function interruptAt(moment: RegExp): Promise<void> {
      const terminal = setup().interruptAt(moment);
      expect(await terminal.ends(), terminal.text).toBe(INTERRUPTED);
      expect(terminal.text).not.toMatch(/^\s+at .*:\d+/m);
    }

    test("Ctrl-C ends a run that sends the package", () => interruptAt(/sending the package/));

    test("a run waits for apt's lock, and Ctrl-C ends it while apt installs", async () => {
      const other = new Terminal(b.enter, "apt-get remove rsync");
      await other.until("apt asks", () => other.text.includes("[Y/n]"));
      const terminal = setup();
      await terminal.until("it waits", () => /root@b.*apt's lock/.test(terminal.text));
      other.type("n\n");
      await terminal.until(
        "dpkg runs",
        async () => (await b.run("pgrep", "-x", "dpkg")).code === 0,
      );
      terminal.pressCtrlC();
      expect(await terminal.ends(), terminal.text).toBe(INTERRUPTED);
      expect(terminal.text).toContain("Run the same command again");
    });

    test("Ctrl-C ends a run that creates the cluster", () => interruptAt(/creating the cluster/));

    test("Ctrl-C ends a run in which a manager joins", async () => {
      const terminal = setup();
      await terminal.until("b joins", async () => {
        const { stdout } = await b.run("docker", "info", "--format", "{{.Swarm.LocalNodeState}}");
        return /pending|^active/.test(stdout);
      });
      terminal.pressCtrlC();
      expect(await terminal.ends(), terminal.text).toBe(INTERRUPTED);
    });

    test("the next run finishes, and one more changes nothing", async () => {
      expect(await setup().succeeds()).toContain("The cluster is ready: 3 nodes, 3 managers.");
      expect(await nodesOf(laptop)).toEqual(
        [a, b, c].map(({ name, station }) => `${name} ready manager ${station.address}`),
      );
      expect(await laptop.runOk("skep", "settings", "get", "network-encryption")).toBe("on");
      for (const machine of [a, b, c]) expect(await machine.runOk("dpkg", "--audit")).toBe("");
      await expectNoChangeBy(servers, setupCommand([a, b, c]));
    });

    test("skep node add joins a worker", async () => {
      await laptop.terminal(`skep node add ${d.login}`, SUDO, YES).succeeds();
      expect(await nodesOf(laptop)).toContain(`d ready worker ${d.station.address}`);
      await d.runOk("skep", "network", "doctor");
    });

    test("no process list or log has shown a token or the password", async () => {
      const lines = stopWatching();
      expect(lines).toContainEqual(expect.stringMatching(/^sudo /));
      const logs = await Promise.all([a, b, c, d].map((one) => one.runOk("journalctl", "-a")));
      const all = [...lines, ...logs.flatMap((log) => log.split("\n"))];
      expect(all.filter((line) => line.includes("SWMTKN") || line.includes(PASSWORD))).toEqual([]);
    });
  });
});
