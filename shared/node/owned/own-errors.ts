/** Keeps a peer that leaves, or a child that dies, from ending this process. See README.md. */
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

/** Owns the errors of each accepted connection, also after an upgrade, and those of accepting one. */
export function ownConnections(server: EventEmitter): void {
  server.prependListener("connection", ownErrors).prependListener("secureConnection", ownErrors);
  // An error before that is a failure to listen, which the caller must handle.
  server.once("listening", () => ownErrors(server));
}

/** Returns a function like `create`, whose result has passed `own`. */
export function owning<Create extends (...args: never[]) => EventEmitter>(
  create: Create,
  own: (created: EventEmitter) => unknown = ownErrors,
): Create {
  const createOwned = (...args: never[]): EventEmitter => {
    const created = create(...args);
    own(created);
    return created;
  };
  return createOwned as Create;
}
