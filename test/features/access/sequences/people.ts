/** The people of a sequence, and the services that they deploy. */
import assert from "node:assert/strict";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";
import { Person } from "../person.ts";

/** A team runs only what it has uploaded. An admin's services run `BUSYBOX_IMAGE`. */
export const TEAM_IMAGE = "team/app:1";
const IDLE = { command: ["sleep", "1d"], stop_signal: "SIGKILL" };

/** A service of a team's file. Its updates end at once. */
export function app(more: object = {}): object {
  const deploy = { update_config: { monitor: "100ms" }, ...more.deploy };
  return { image: TEAM_IMAGE, ...IDLE, ...more, deploy };
}

export const adminsApp = (more: object = {}): object => app({ image: BUSYBOX_IMAGE, ...more });

/** Serves the word on port 80, also at `/api/`. */
export function serving(word: string): object {
  const fill = `mkdir -p /tmp/api; echo ${word} | tee /tmp/index.html > /tmp/api/index.html`;
  return { command: ["sh", "-c", `${fill}; httpd -f -p 80 -h /tmp`] };
}

/** The sequences share their hosts, so a login's name ends in that of its stack. */
export async function colleague(stage: Stage, name: string, stack: string, ...grants: string[]) {
  const { hosts, manager } = stage;
  await manager.skepOk("access", "listen");
  const rights = ["--role", "deploy", "--stack", stack, ...grants];
  return new Person(hosts, `${name}-${stack}`).logIn(manager, rights);
}

/** Returns the first login of a stack, which has uploaded `TEAM_IMAGE`. */
export async function team(stage: Stage, name: string, stack: string, ...grants: string[]) {
  const person = await colleague(stage, name, stack, ...grants);
  await stage.manager.engine("tag", BUSYBOX_IMAGE, TEAM_IMAGE);
  await person.ok(`SKEP_BUILD_CONTEXT=default skep image push ${TEAM_IMAGE} --stack ${stack}`);
  return person;
}

export function up(person: Person, name: string, file: object): Promise<string> {
  return person.write("compose.yaml", { name, ...file }).ok("skep up");
}

export async function refuses(person: Person, script: string, reason: RegExp): Promise<string> {
  const { code, output } = await person.sh(script);
  assert.notEqual(code, 0, `${person.name} may run ${script}:\n${output}`);
  assert.match(output, reason);
  return output;
}

/** Waits until the script prints exactly that. */
export async function prints(person: Person, script: string, expected: string): Promise<void> {
  await eventually(`${script} prints ${expected}`, SOON_MS, async () => {
    assert.equal(await person.ok(script), expected);
    return true;
  });
}
