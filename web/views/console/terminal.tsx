/** Draws a terminal in a task. This file and xterm.js are loaded only when a console opens. */
import "./adopted-style-client.ts";
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { openSocket } from "../../api-client.ts";

export type Ending =
  /** `exit` is the command's exit code, or null if the code is not known. */
  { readonly exit: number | null } | { readonly error: string };

export interface TerminalProps {
  readonly task: string;
  readonly command: readonly string[];
  readonly readsAloud: boolean;
  readonly ended: (ending: Ending) => void;
}

/** Returns false for keys that the terminal must not send to the command. */
function leaveToBrowser(event: KeyboardEvent, terminal: Terminal): boolean {
  // Tab goes to the command, so Shift-Escape is the way to leave the terminal by keyboard.
  if (event.key === "Escape" && event.shiftKey) {
    terminal.blur();
    return false;
  }
  // Ctrl-C copies if text is selected. Otherwise it interrupts the command.
  return !(event.key === "c" && event.ctrlKey && terminal.hasSelection());
}

type Message = string | Uint8Array<ArrayBuffer>;

export function TaskTerminal({ task, command, readsAloud, ended }: TerminalProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const shown = useRef<Terminal | null>(null);
  useEffect(() => {
    if (box.current === null) return;
    const terminal = new Terminal({ cursorBlink: true, theme: themeOf(box.current) });
    shown.current = terminal;
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    terminal.open(box.current);
    terminal.attachCustomKeyEventHandler((event) => leaveToBrowser(event, terminal));
    // Clears the selection after a copy, so that the next Ctrl-C interrupts the command.
    terminal.element?.addEventListener("copy", () => terminal.clearSelection());
    fit.fit();
    terminal.focus();
    const sized = new ResizeObserver(() => fit.fit());
    sized.observe(box.current);
    const disconnect = connect(terminal, task, command, ended);
    return () => {
      disconnect();
      sized.disconnect();
      terminal.dispose();
    };
  }, []);
  useEffect(() => {
    if (shown.current !== null) shown.current.options.screenReaderMode = readsAloud;
  }, [readsAloud]);
  // biome-ignore lint/a11y/noStaticElementInteractions: the page's own keys rest, such as Escape
  return <div class="terminal-box" ref={box} onKeyDown={(event) => event.stopPropagation()} />;
}

/** Runs the command. Returns a function that closes the connection, which ends the command. */
function connect(
  terminal: Terminal,
  task: string,
  command: readonly string[],
  ended: (ending: Ending) => void,
): () => void {
  const { cols, rows } = terminal;
  const query = new URLSearchParams({ task, cols: String(cols), rows: String(rows) });
  for (const word of command) query.append("command", word);
  const socket = openSocket(`/console?${query}`);
  const encoder = new TextEncoder();
  // Holds what the user types before the connection is open.
  const early: Message[] = [];
  const send = (message: Message): void => {
    if (socket.readyState === WebSocket.CONNECTING) early.push(message);
    else if (socket.readyState === WebSocket.OPEN) socket.send(message);
  };
  socket.onopen = () => early.forEach(send);
  terminal.onData((text) => send(encoder.encode(text)));
  terminal.onBinary((bytes) => send(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))));
  terminal.onResize((size) => send(JSON.stringify({ resize: [size.cols, size.rows] })));
  let ending: Ending | undefined;
  socket.onmessage = ({ data }: MessageEvent<ArrayBuffer | string>) => {
    if (typeof data === "string") ending = JSON.parse(data) as Ending;
    else terminal.write(new Uint8Array(data));
  };
  socket.onclose = ({ reason }) => {
    terminal.options.disableStdin = true;
    terminal.options.cursorBlink = false;
    ended(ending ?? { error: reason || "the connection was lost" });
  };
  return () => {
    socket.onclose = null;
    socket.close();
  };
}

/** Returns the page's current colours. An open terminal does not follow a change of theme. */
function themeOf(box: HTMLElement): { readonly background: string; readonly foreground: string } {
  const { backgroundColor: background, color: foreground } = getComputedStyle(box);
  return { background, foreground };
}
