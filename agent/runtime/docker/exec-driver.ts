/** Runs a command in a running container, and waits for its end. */
import type { ContainerHook } from "../../../shared/domain/spec.ts";
import { type EngineClient, EngineError } from "../../engine/client-driver.ts";
import type { ProbeOutcome } from "../../health/health-loop.ts";
import { type ActivityWatch, watchActivity } from "../../programs/activity-driver.ts";

const HEADER_BYTES = 8;
const KEPT_BYTES = 500;

/** Returns undefined if the container does not run. The outcome has the end of the output. */
export async function execIn(
  client: EngineClient,
  containerId: string,
  { Cmd, User, Privileged, WorkingDir, Env }: ContainerHook,
  signal: AbortSignal,
  watch: Omit<ActivityWatch, "pidOf">,
): Promise<ProbeOutcome | undefined> {
  const body = { Cmd, User, Privileged, WorkingDir, Env, AttachStdout: true, AttachStderr: true };
  try {
    const { Id } = await client.call<{ readonly Id: string }>(
      "POST",
      `/containers/${containerId}/exec`,
      { body },
      signal,
    );
    const inspect = (): Promise<{ readonly ExitCode: number; readonly Pid?: number }> =>
      client.call("GET", `/exec/${Id}/json`, {}, signal);
    // The watch asks again later.
    const pidOf = (): Promise<number> =>
      inspect().then(
        ({ Pid = 0 }) => Pid,
        () => 0,
      );
    const frames = await client.stream(
      "POST",
      `/exec/${Id}/start`,
      { body: {}, timeoutMs: 0 },
      signal,
    );
    const output = await watchActivity({ ...watch, pidOf }, tailOf(frames, watch.onActive));
    const { ExitCode } = await inspect();
    return { exitCode: ExitCode, output };
  } catch (error) {
    if (error instanceof EngineError && [404, 409].includes(error.status)) return undefined;
    throw error;
  }
}

/** The engine sends frames, each with its length in a header. */
async function tailOf(
  frames: AsyncIterable<Buffer>,
  onOutput: (() => void) | undefined,
): Promise<string> {
  let unread = Buffer.alloc(0);
  let tail = Buffer.alloc(0);
  for await (const part of frames) {
    onOutput?.();
    unread = Buffer.concat([unread, part]);
    while (unread.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + unread.readUInt32BE(4);
      if (end > unread.length) break;
      tail = Buffer.concat([tail, unread.subarray(HEADER_BYTES, end)]).subarray(-KEPT_BYTES);
      unread = unread.subarray(end);
    }
  }
  return tail.toString("utf8");
}
