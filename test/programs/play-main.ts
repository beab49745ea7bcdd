/** The process that main.ts starts for a program, once all that the program needs is there. */
import { type Kind, load } from "./catalog.ts";
import { play } from "./play.ts";

const [kind, name = "", ...args] = process.argv.slice(2);
// The listeners stay, so that a second signal does not interrupt the cleanup.
const interrupted = new Promise((resolve) => process.on("SIGINT", resolve).on("SIGTERM", resolve));
const program = await load(kind as Kind, name);
process.exit(await play(name, program, args, { print: console.log, interrupted }));
