/** Guards the builds, pulls, loads and new volumes of clients against a power cut: see ../../engine/writes. */
import type { Duplex } from "node:stream";
import { messageOf } from "../../../shared/util/errors.ts";
import { writeOfCall, writeOfVolume } from "../../engine/writes/write-note.ts";
import { forward } from "../../http/forward-driver.ts";
import { readDocument } from "../../http/messages-driver.ts";
import type { Upstream } from "../../http/upstream-driver.ts";
import type { Exchange, ProxyParts } from "./exchange.ts";

/** Ends the answer only when the engine's files are on the disk. Returns false for other calls. */
export async function forwardEngineWrite(
  { engineWrites }: ProxyParts,
  { incoming, response, target, signal }: Exchange,
  engine: Upstream,
  to: string,
): Promise<boolean> {
  const makesVolume = incoming.method === "POST" && target.path === "/volumes/create";
  const write = makesVolume
    ? writeOfVolume((await readDocument(incoming)).document)
    : writeOfCall(incoming.method, target.path);
  if (write === undefined || engineWrites === undefined) return false;
  const call = (): Promise<void> =>
    forward(incoming, response, engine, to, { signal, staysOpen: true });
  await engineWrites.during(write, call, signal);
  response.end();
  return true;
}

/** A client may build for as long as its connection to BuildKit is open. */
export async function noteBuildConnection(
  { engineWrites, closed, logger }: ProxyParts,
  path: string,
  socket: Duplex,
): Promise<void> {
  const write = writeOfCall("POST", path);
  if (write === undefined || engineWrites === undefined) return;
  const finish = await engineWrites.begin(write, closed);
  const onClose = (): void => {
    finish().catch((error: unknown) => {
      logger.error({ error: messageOf(error) }, "cannot flush the engine's disk after a build");
    });
  };
  if (socket.closed) onClose();
  else socket.once("close", onClose);
}
