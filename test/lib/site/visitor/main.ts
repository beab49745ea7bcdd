/** The process behind `Visitor` (../visitor.ts). It runs the calls that its parent sends. */
import { messageOf } from "../../../../shared/util/errors.ts";
import { farUpload } from "./far-upload.ts";
import { type Load, startLoads, type Tally } from "./loads.ts";
import { firstAnswer, request, type Visit } from "./request.ts";
import { duplex, grpc } from "./streams.ts";

const running: (() => Promise<Tally>)[] = [];
let chats: Awaited<ReturnType<typeof import("./chats.ts").startChats>>;

const CALLS = {
  request,
  firstAnswer,
  duplex,
  grpc,
  farUpload,
  startChats: async (visits: readonly Visit[], count: number) => {
    // Most visitors need no socket.io, which takes long to load.
    chats = await (await import("./chats.ts")).startChats(visits, count);
  },
  chatsSoFar: async () => chats.tally,
  stopChats: () => chats.stop(),
  startLoads: async (loads: readonly Load[]) => running.push(await startLoads(loads)) - 1,
  stopLoads: (index: number) => running[index]?.() ?? Promise.reject(new Error("no such load")),
};

export type Calls = typeof CALLS;

process.on("message", ({ id, name, args }: { id: number; name: keyof Calls; args: unknown[] }) => {
  (CALLS[name] as (...args: unknown[]) => Promise<unknown>)(...args).then(
    (value) => process.send?.({ id, value }),
    (error) => process.send?.({ id, error: messageOf(error) }),
  );
});
process.once("disconnect", () => process.exit());
