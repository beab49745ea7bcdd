/** Makes sure that the process ends after `process.exit`. */
import { startProgram } from "../../shared/node/programs/start.ts";

const EXIT_LIMIT_S = 3;
/** The input ends with the parent. `timeout` ends with 124 if that takes too long. */
const WATCH = `timeout ${EXIT_LIMIT_S} cat; [ $? != 124 ] || kill -KILL $PPID`;

/**
 * An exit waits for the threads that work on files and names, also for one that hangs. Every exit
 * is watched, because Node.js 26 does not list a `readFile` among its active resources.
 */
export function boundExit(): void {
  process.once("exit", () => {
    startProgram(["/bin/sh", "-c", WATCH], { stdio: ["pipe", "ignore", "ignore"], isOwned: true });
  });
}
