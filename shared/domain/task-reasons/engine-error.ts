/** Reads the errors of container engines, and of the operating system. */

import type { TaskReason } from "./reason.ts";

/** In the words of Docker, Podman and Node. */
const IS_TAKEN = /address already in use|port is already allocated/i;
/** The port follows its word or an address. Docker and Node write IPv6 without brackets, as in `:::80`. */
const PORT = /(?:port |(?:\.\d+|\]):|\s[\da-f:]*:)(\d{1,5})(?![\d.])/;
const NO_IMAGE = /^No such image: (\S+)(?: \((.*)\))?$/s;

export function readEngineError(text: string): TaskReason {
  const [, image, detail] = NO_IMAGE.exec(text) ?? [];
  if (image !== undefined)
    return { kind: "no-image", image, ...(detail !== undefined && { detail }) };
  if (!IS_TAKEN.test(text)) return { kind: "other" };
  const port = PORT.exec(text)?.[1];
  return { kind: "port-taken", ...(port !== undefined && { port: Number(port) }) };
}
