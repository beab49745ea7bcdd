import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { parseMachineAddress } from "./address.ts";
import { withMachines } from "./login-driver.ts";

const PASSWORD = "it's a $ecret";
const ANSWER = [
  "HTTP/1.1 200 OK",
  "Content-Type: application/json",
  "Content-Length: 9",
  "Skep-Commands: []",
  "",
  '"skep up"',
];

/** Stand-ins that run the command on this machine, for a user who needs a password. */
const PROGRAMS = {
  ssh: `echo "$*" >> "\${0%/*}/arguments"
    while [ "$1" != -- ]; do shift; done
    case $2 in
      stranger) echo "Host key verification failed." >&2; exit 255 ;;
      trusting) echo "Warning: Permanently added 'trusting' (ED25519)" >&2 ;;
    esac
    # A shared connection holds the pipes, and may write to them after this process has ended.
    case $2$3 in hasty*skep-shell-is-ready*)
      echo skep-shell-is-ready; echo skep-shell-is-ready >&2; read -r _; printf +
      grep -aq "GET /_ping"
      (sleep 0.3; cat "\${0%/*}/answer") & exit
    esac
    echo "A banner" >&2; printf 'A start-up file without a line break'
    exec sh -c "$3"`,
  id: "echo 1000",
  sudo: `until printf %s "$3" >&2; read -r typed || exit 1; [ "$typed" = "$(cat "\${0%/*}/right")" ]
    do echo "Sorry, try again." >&2; done
    shift 4; exec "$@"`,
};

const { PATH } = process.env;
let folder = "";
beforeAll(() => {
  folder = join(tempFolder(), "bin");
  mkdirSync(folder);
  for (const [name, text] of Object.entries(PROGRAMS)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  }
  writeFileSync(join(folder, "right"), `${PASSWORD}\n`);
  writeFileSync(join(folder, "wrong"), "guess\n");
  writeFileSync(join(folder, "answer"), ANSWER.join("\r\n"));
  process.env["PATH"] = `${folder}:${PATH}`;
});
afterAll(() => {
  process.env["PATH"] = PATH;
});

function logIn(name, file, use, given = {}) {
  const { signal = new AbortController().signal, notes = [] } = given;
  const context = { signal, interactive: false, note: (text) => notes.push(text) };
  const options = file ? { sudoPasswordFile: join(folder, file) } : {};
  return withMachines(context, [parseMachineAddress(name)], options, async ([one]) => use(one));
}

test("a script gets only its own input, and no command line shows it or the password", async () => {
  const options = { input: "line\n", variables: { token: "SWMTKN 'a' $(b)" } };
  const result = await logIn("box", "right", (box) =>
    box.run('cat; echo "$token" >&2; exit 3', options),
  );
  expect(result).toEqual({ code: 3, stdout: "line\n", stderr: "SWMTKN 'a' $(b)\n" });
  expect(readFileSync(join(folder, "arguments"), "utf8")).not.toMatch(/SWMTKN|ecret/);
});

test.each([
  ["box", undefined, "box: sudo needs a password. Run the command in a terminal, or add"],
  ["box", "wrong", "box: sudo refuses the password"],
  [
    "stranger",
    "right",
    "ssh does not know its host key, or that of its jump host. Run `ssh stranger`",
  ],
])("%s with the password file %s can't be used", async (name, file, message) => {
  expect(await logIn(name, file, (error) => error.message)).toContain(message);
});

test("an answer of skepd counts although ssh has ended before it arrives", async () => {
  expect(await logIn("hasty", undefined, (box) => box.api.call("/_ping"))).toBe("skep up");
});

test("warns if ssh's configuration has accepted an unknown key", async () => {
  const notes = [];
  await logIn("trusting", "right", () => {}, { notes });
  expect(notes).toEqual([expect.stringContaining("trusting: ssh accepted an unknown host key")]);
});

test("notices a start-up file that prints", async () => {
  expect(await logIn("box", "right", (box) => box.isQuiet)).toBe(false);
});

test("Ctrl-C ends the wait for a script", async () => {
  const interrupt = new AbortController();
  const use = (box) => box.run("while echo; do :; done", { onLine: () => interrupt.abort() });
  await expect(logIn("box", "right", use, interrupt)).rejects.toThrow("interrupted");
});
