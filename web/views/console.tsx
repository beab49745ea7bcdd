/** The console view opens a terminal in a task, on whichever node the task runs. */
import { type Signal, useSignal } from "@preact/signals";
import type { ComponentType, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { LiveTask } from "../../shared/features/live/protocol.ts";
import { link } from "../address-client.ts";
import { connection, nodes, taskName } from "../cluster.ts";
import { canAct } from "../live-client.ts";
import { Empty } from "../parts/empty.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import type { Ending, TerminalProps } from "./console/terminal.tsx";
import { logSource } from "./logs/log-source.ts";

const SHELLS = ["sh", "bash", "ash", "zsh"];

interface ConsoleProps {
  /** The name or id of a task. A service's name selects one of its running tasks. */
  readonly name: string;
}

export function ConsoleView({ name }: ConsoleProps): JSX.Element {
  return <Console key={name} name={name} />;
}

function Console({ name }: ConsoleProps): JSX.Element {
  const source = logSource(name);
  // Remembers the task, so that the console stays when the task ends or the page shows the past.
  const [task, setTask] = useState(() => (canAct.peek() ? running(source) : undefined));
  const found = task ?? running(source);
  useEffect(() => {
    if (canAct.value) setTask(found);
  }, [found?.id, canAct.value]);
  const command = useSignal("sh");
  const readsAloud = useSignal(false);
  const ending = useSignal<Ending | undefined>(undefined);
  const opened = useSignal(0);
  const Terminal = useTerminal();
  if (!canAct.value && task === undefined)
    return (
      <Empty icon="console" title="No console here">
        A console needs an operator's login, and does not work in the past.
      </Empty>
    );
  if (found === undefined) return <NoTask name={name} />;
  const open = (): void => {
    ending.value = undefined;
    setTask(running(source) ?? found);
    opened.value++;
  };
  return (
    <div class="console">
      <Controls
        task={found}
        {...{ command, readsAloud, open }}
        hasEnded={ending.value !== undefined}
      />
      <p class="muted small keys">
        <kbd>Shift</kbd> <kbd>Esc</kbd> leaves the terminal. <kbd>Ctrl</kbd> <kbd>C</kbd> copies
        what is selected, <kbd>Ctrl</kbd> <kbd>Shift</kbd> <kbd>V</kbd> pastes.
      </p>
      <div role="status">{ending.value !== undefined && <End ending={ending.value} />}</div>
      {Terminal !== undefined && (
        <Terminal
          key={opened.value}
          task={found.id}
          command={command.value.split(/\s+/).filter(Boolean)}
          readsAloud={readsAloud.value}
          ended={(end) => {
            ending.value = end;
          }}
        />
      )}
    </div>
  );
}

interface ControlsProps {
  readonly task: LiveTask;
  readonly command: Signal<string>;
  readonly readsAloud: Signal<boolean>;
  readonly hasEnded: boolean;
  readonly open: () => void;
}

function Controls({ task, command, readsAloud, hasEnded, open }: ControlsProps): JSX.Element {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    open();
  };
  return (
    <PageHeader
      title={taskName(task)}
      summary={`A terminal on ${nodes.get(task.node)?.name ?? task.node}`}
    >
      <form class="row" onSubmit={submit}>
        <label class="row switch">
          Command{" "}
          <input
            class="mono"
            list="shells"
            size={12}
            spellcheck={false}
            value={command.value}
            onChange={({ currentTarget }) => {
              command.value = currentTarget.value;
            }}
          />
        </label>
        <datalist id="shells">
          {SHELLS.map((shell) => (
            <option key={shell} value={shell} />
          ))}
        </datalist>
        <label class="row switch">
          <input
            type="checkbox"
            checked={readsAloud.value}
            onChange={() => {
              readsAloud.value = !readsAloud.value;
            }}
          />
          Screen reader
        </label>
        <button type="submit">{hasEnded ? "Connect again" : "Start again"}</button>
        <a class="button" href={link(`/logs/${taskName(task)}`)}>
          Logs
        </a>
      </form>
    </PageHeader>
  );
}

function running(source: ReturnType<typeof logSource>) {
  return source?.tasks.find(({ state }) => state === "running");
}

function End({ ending }: { readonly ending: Ending }): JSX.Element {
  if ("error" in ending) return <p class="problem">{ending.error}</p>;
  return (
    <p>The command has ended{ending.exit === null ? "" : ` with exit code ${ending.exit}`}.</p>
  );
}

function NoTask({ name }: { readonly name: string }): JSX.Element {
  if (connection.value.kind === "loading") return <p class="empty">Loading…</p>;
  return (
    <Empty icon="console" title={`No task ${name} runs`}>
      <a href={link(`/logs/${name}`)}>Show its logs</a>
    </Empty>
  );
}

/** Loads the terminal's style sheet and code. The sheet stays loaded for the next console. */
function useTerminal(): ComponentType<TerminalProps> | undefined {
  const [Terminal, setTerminal] = useState<ComponentType<TerminalProps>>();
  useEffect(() => {
    void loadStyles("/terminal.css")
      .then(() => import("./console/terminal.tsx"))
      .then(({ TaskTerminal }) => setTerminal(() => TaskTerminal));
  }, []);
  return Terminal;
}

function loadStyles(path: string): Promise<unknown> {
  if (document.querySelector(`link[href="${path}"]`) !== null) return Promise.resolve();
  const sheet = document.createElement("link");
  sheet.rel = "stylesheet";
  sheet.href = path;
  document.head.append(sheet);
  return new Promise((resolve) => {
    sheet.onload = sheet.onerror = resolve;
  });
}
