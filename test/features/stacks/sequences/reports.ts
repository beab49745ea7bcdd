/** The logs and the status keep up with deploys. */
import assert from "node:assert/strict";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { Person } from "../../access/person.ts";
import { ok, type Sequences, SOON_MS } from "../../volumes/sequences/stage.ts";

function running(script: string, more: object = {}): object {
  return { image: BUSYBOX_IMAGE, command: ["sh", "-c", script], stop_signal: "SIGKILL", ...more };
}

const saying = (word: string): object => running(`echo ${word}; sleep 1d`);

export const REPORTS: Sequences = {
  P11: {
    title: "skep logs -f follows the services of later deploys, also for a limited login",
    async play({ hosts, manager }) {
      await manager.skepOk("access", "listen");
      const admin = new Person(hosts, "p11-admin");
      const rights = ["--role", "deploy", "--stack", "p11"];
      const login = await new Person(hosts, "p11-login").logIn(manager, rights);
      await login.ok(`SKEP_BUILD_CONTEXT=default skep image push ${BUSYBOX_IMAGE} --stack p11`);
      const up = (services: object) =>
        login.write("compose.yaml", { name: "p11", services }).ok("skep up");
      await up({ web: saying("one") });
      const followers = [
        admin.start("skep logs -f p11"),
        login.start("skep logs -f --tail 1 p11"),
        admin.start("skep logs -f p11_web"),
      ];
      const expectLines = (ofStack: readonly string[]) =>
        eventually("each follower has printed each line once", SOON_MS, () => {
          const printed = followers.map(({ output }) =>
            output
              .replaceAll(/\.1@\S+ +\|/g, "")
              .trim()
              .split("\n")
              .sort(),
          );
          const ofWeb = ofStack.filter((line) => line.startsWith("p11_web "));
          assert.deepEqual(printed, [ofStack.toSorted(), ofStack.toSorted(), ofWeb.toSorted()]);
          return true;
        });
      const lines = ["p11_web one"];
      await expectLines(lines);
      await up({ web: saying("one"), web2: saying("two; echo three") });
      lines.push("p11_web2 two", "p11_web2 three");
      await expectLines(lines);
      await login.ok("skep down --yes");
      await up({ web: saying("four; echo five"), db: saying("six") });
      await expectLines([...lines, "p11_web four", "p11_web five", "p11_db six"]);
      assert.ok(followers.every(({ hasEnded }) => !hasEnded));
    },
  },

  P13: {
    title:
      "a service that listens on none of its published ports is a problem, which stops nothing",
    hosts: {},
    async play(stage) {
      const serving = (at: string): string => `httpd -f -p ${at} -h /www`;
      const placement = { constraints: ["node.role==worker"] };
      const services = {
        wrong: running(serving("81"), { ports: ["7301:80"], deploy: { placement } }),
        local: running(serving("127.0.0.1:80"), { ports: ["7302:80"] }),
        half: running(serving("80"), { ports: ["7303:80", "7304:81"] }),
        slow: running(`sleep 20; ${serving("80")}`, { ports: ["7305:80"] }),
        udp: running("sleep 1d", { ports: ["7306:53/udp"] }),
      };
      const folder = stage.project("p13", { services });
      await ok(stage.skepIn(folder, "up"));
      const causes = async (): Promise<readonly string[]> => {
        const { problems } = await stage.manager.api("/skep/v1/problems");
        return problems.map(({ services, cause }) => `${services[0]?.name}: ${cause}`).sort();
      };
      await eventually("both are problems", 60_000, async () => (await causes()).length >= 2);
      const expected = [
        "p13_local: In 1 running task, nothing listens on port 80, except at 127.0.0.1.",
        "p13_wrong: In 1 running task, nothing listens on port 80.",
      ];
      assert.deepEqual(await causes(), expected);
      const { code, stdout } = await stage.skep("status");
      assert.equal(code, 5);
      assert.match(stdout, /WARNING: p13_wrong listens on none of its published ports/);
      await ok(stage.skep("status", "--fail-on", "critical"));

      await stage.upgrade((await stage.container("p13_wrong")).host);
      await ok(stage.skepIn(folder, "up", "--careful"));
      assert.deepEqual(await causes(), expected);

      const wrong = { ...services.wrong, ports: ["7301:81"] };
      const local = running(serving("80"), { ports: ["7302:80"] });
      stage.project("p13", { services: { ...services, wrong, local } });
      await ok(stage.skepIn(folder, "up"));
      await ok(stage.skep("status"));
    },
  },
};
