/**
 * Gets from a login to a bash that runs as root and waits for a script.
 *
 * The script and its input are sent only after that bash has said that it is ready, and the
 * password only after sudo has asked for it. So neither reaches the other's reader, and whatever a
 * banner or a start-up file prints before is dropped.
 */
import type { PipedProgram } from "../../../../shared/node/programs/start.ts";

const READY = "skep-shell-is-ready";
const PROMPT = "skep-needs-the-password";
const MAX_NOISE = 64 * 1024;

/** One line without backslashes or `!`, so that fish and csh pass it on as sh does. */
export const ROOT_SHELL: string = [
  `exec /bin/sh -c '[ "$(id -u)" = 0 ] && exec "$@"; export LC_ALL=C; exec sudo -S -p ${PROMPT} -- "$@"' sh`,
  `bash --norc -c 'echo ${READY} >&2; echo ${READY}; IFS= read -r -d "" script && eval "$script"'`,
].join(" ");

const PREAMBLE = `unset script; cd /; umask 022
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`;

export type Handshake =
  | { readonly kind: "ready"; readonly isQuiet: boolean }
  | { readonly kind: "needs-password" | "wrong-password" }
  | { readonly kind: "failed"; readonly output: string };

/** After "ready", the caller must read both outputs. Otherwise it must end the process. */
export function awaitRootShell(
  child: PipedProgram,
  password: string | undefined,
): Promise<Handshake> {
  const heard = { stdout: "", stderr: "" };
  let isPasswordSent = false;
  return new Promise((resolve) => {
    const end = (handshake: Handshake): void => {
      child.stdout.off("data", onStdout).pause();
      child.stderr.off("data", onStderr).pause();
      resolve(handshake);
    };
    const hear = (stream: keyof typeof heard) => (chunk: Buffer) => {
      heard[stream] = (heard[stream] + chunk.toString()).slice(-MAX_NOISE);
      // A shell that traces its commands prints both words too, but with more on the line.
      if ([heard.stdout, heard.stderr].every((text) => text.includes(`${READY}\n`))) {
        return end({ kind: "ready", isQuiet: heard.stdout === `${READY}\n` });
      }
      if (!new RegExp(`${PROMPT}(?:$|\\] .*: $)`).test(heard.stderr)) return;
      if (password === undefined) return end({ kind: "needs-password" });
      if (isPasswordSent) return end({ kind: "wrong-password" });
      heard.stderr = "";
      isPasswordSent = true;
      child.stdin.write(`${password}\n`);
    };
    const [onStdout, onStderr] = [hear("stdout"), hear("stderr")];
    child.stdout.on("data", onStdout);
    child.stderr.on("data", onStderr);
    child.once("close", () => end({ kind: "failed", output: `${heard.stdout}\n${heard.stderr}` }));
  });
}

/** What to write to the shell. All that follows it is the script's input. */
export function scriptMessage(script: string, variables: Readonly<Record<string, string>>): string {
  const assignments = Object.entries(variables).map(
    ([name, value]) => `${name}='${value.replaceAll("'", "'\\''")}'`,
  );
  return `${[PREAMBLE, ...assignments, script].join("\n").replaceAll("\0", "")}\n\0`;
}
