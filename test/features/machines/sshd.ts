/** Setup and the daily commands on machines whose sshd follows the usual hardening guides. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../lib/wait.ts";
import { ok } from "../volumes/sequences/stage.ts";
import { IMAGE, type Sequences } from "./stage.ts";

const HARDENED = `AllowTcpForwarding no
AllowStreamLocalForwarding no
AllowAgentForwarding no
MaxSessions 2
MaxAuthTries 2
ClientAliveInterval 15
ClientAliveCountMax 2
Banner /etc/issue.net
LogLevel VERBOSE
`;

const TOOLS = "date df head mktemp readlink sha256sum stat tail timeout tr uname";

export const SSHD: Sequences = {
  M6: {
    title: "setup and the daily commands need no forwarding, and stay below `ufw limit`",
    machines: { systems: ["debian-13", "prepared"], isBare: true },
    async play(stage) {
      const { laptop, manager, servers } = stage;
      const since = `@${Math.ceil(Date.now() / 1000)}`;
      for (const machine of servers.machines) {
        machine.write("/etc/ssh/sshd_config.d/hardened.conf", HARDENED);
        await machine.runOk("systemctl", "restart", "ssh");
      }
      // The scripts of setup must not depend on GNU's coreutils.
      await stage.worker.runOk(
        "sh",
        "-ec",
        `for name in ${TOOLS}; do ln -s "$(command -v busybox)" /usr/local/bin/$name; done`,
      );
      await stage.setUp();
      const unit = await manager.runOk(
        "systemctl",
        "show",
        "-p",
        "UnitFileState,ActiveState",
        "haproxy",
      );
      assert.equal(unit, "ActiveState=inactive\nUnitFileState=disabled");

      const web = { build: ".", command: ["sh", "-c", "echo hello; exec sleep 1d"], init: true };
      const folder = stage.project("shop", { services: { web } });
      writeFileSync(join(folder, "Dockerfile"), `FROM ${IMAGE}\nCOPY large /large\n`);
      writeFileSync(join(folder, "large"), randomBytes(20_000_000));
      const skep = (...args: readonly string[]) => ok(stage.skepIn(folder, ...args));
      await skep("up");
      for (let round = 0; round < 4; round++) for (const word of ["ps", "status"]) await skep(word);
      assert.match(await skep("logs", "web"), /hello/);
      await laptop.runOk(
        "sh",
        "-ec",
        `cd ${folder}; skep exec -i shop_web cat <large | cmp - large`,
      );
      await skep("upgrade", "--yes");
      await skep("down", "--yes");

      for (const machine of servers.machines) {
        const log = await machine.runOk(
          "journalctl",
          "-u",
          "ssh",
          "-o",
          "short-unix",
          "--since",
          since,
        );
        const times = [...log.matchAll(/^([\d.]+) .* Connection from /gm)].map(([, at]) =>
          Number(at),
        );
        console.log(
          `${machine.name}: logins after ${times.map((at) => Math.round(at - times[0])).join(", ")} s`,
        );
        assert.ok(times.length > 0);
        assert.ok(
          !times.some((at, index) => times[index + 5] - at < 30),
          "six connections in 30 s",
        );
      }
      await eventually(
        "no ssh stays on the laptop",
        60_000,
        async () => (await laptop.run("pgrep", "-x", "-r", "R,S", "ssh")).code === 1 || undefined,
      );
    },
  },
};
