/** Keeps a peer that leaves, or a child that dies, from ending this process. */
import type { EventEmitter } from "node:events";

/**
 * Node throws an "error" that has no listener. A socket or pipe can fail before its user listens, and
 * after the user is done: `pipeline` and `once` remove their listeners. So the code that creates one
 * calls this at once.
 *
 * No failure is lost. A stream that fails is destroyed: it emits "close", keeps the error in `errored`,
 * and fails each read, write and `pipeline`. Other listeners get the error as before.
 */
export function ownErrors<Emitter extends EventEmitter>(emitter: Emitter): Emitter {
  return emitter.on("error", leaveToClose);
}

function leaveToClose(): void {}
