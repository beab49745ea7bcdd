/** The protocol between agent and shim: one JSON document a line. */
import type { Socket } from "node:net";
import type { LaunchPort } from "../launch.ts";

export type ShimRequest =
  | {
      readonly id: number;
      readonly op: "start";
      readonly taskId: string;
      readonly ports: readonly LaunchPort[];
      readonly env: Readonly<Record<string, string>>;
    }
  | { readonly id: number; readonly op: "signal"; readonly taskId: string; readonly signal: string }
  | { readonly id: number; readonly op: "kill"; readonly taskId: string };

export type ShimMessage =
  | { readonly kind: "done"; readonly id: number }
  | { readonly kind: "failed"; readonly id: number; readonly message: string }
  /** Sent to every connected agent, because the agent that requested the start may have died. */
  | { readonly kind: "started"; readonly taskId: string }
  | { readonly kind: "exited"; readonly taskId: string };

export const SOCKET_NAME = "shim.sock";
export const SHIM_LOG = "shim.log";

/** Keeps paths within the root. */
export function isTaskFolderName(name: string): boolean {
  return /^[0-9a-z]{1,64}$/.test(name);
}

export function receive<Message>(socket: Socket, onMessage: (message: Message) => void): void {
  let rest = "";
  socket.setEncoding("utf8");
  socket.on("data", (part: string) => {
    const lines = (rest + part).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) if (line !== "") onMessage(JSON.parse(line) as Message);
  });
  socket.on("error", () => socket.destroy());
}
