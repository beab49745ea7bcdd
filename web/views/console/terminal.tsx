/** A terminal in a task. This file is loaded when a console is opened: xterm.js comes with it. */
import "./adopted-style-client.ts";
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { openSocket } from "../../api-client.ts";

export type Ending =
  /** Null: no longer known. */
  { readonly exit: number | null } | { readonly error: string };

export interface TerminalProps {
  readonly task: string;
  readonly command: readonly string[];
  readonly readsAloud: boolean;
  readonly ended: (ending: Ending) => void;
}

/** @returns false for keys that the command does not get */
function leaveToBrowser(event: KeyboardEvent, terminal: Terminal): boolean {
  // Tab belongs to the command, so there must be another way out.
  if (event.key === "Escape" && event.shiftKey) {
    terminal.blur();
    return false;
  }
  // Ctrl-C copies what is selected; else it interrupts.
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
    // The next Ctrl-C interrupts again.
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

/** @returns ends the connection, and with it the command */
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
  // What is typed before the connection stands.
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

/** The page's colours, as they are when the console opens. */
function themeOf(box: HTMLElement): { readonly background: string; readonly foreground: string } {
  const { backgroundColor: background, color: foreground } = getComputedStyle(box);
  return { background, foreground };
}
