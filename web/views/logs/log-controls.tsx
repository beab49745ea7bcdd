/** The controls above a log. The search, the level and the switches are kept in the address. */
import type { Signal } from "@preact/signals";
import type { JSX } from "preact";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { address, go, link, moment, setParams } from "../../address-client.ts";
import { taskName } from "../../cluster.ts";
import { PageHeader } from "../../parts/page-header.tsx";
import { Search } from "../../search.tsx";
import { saveText } from "./download-client.ts";
import type { LogClient } from "./log-client.ts";
import { foundTaskName } from "./log-found.ts";
import type { LogSource } from "./log-source.ts";
import type { ShownLine } from "./log-stream.ts";

interface LogControlsProps {
  readonly name: string;
  readonly reader: LogClient;
  readonly lines: readonly ShownLine[];
  readonly source: LogSource;
  readonly follows: Signal<boolean>;
  /** Chooses the next line that the search finds, or the one before. */
  readonly step: (by: 1 | -1) => void;
  /** The number of lines that match the search, null while it runs, and undefined without one. */
  readonly found: number | null | undefined;
}

const LEVEL_NAMES = {
  "": "All levels",
  info: "Info and above",
  warning: "Warnings and errors",
  error: "Errors",
};

export function LogControls(props: LogControlsProps): JSX.Element {
  const { follows, found, step } = props;
  const { kind, owner } = props.source;
  const ownerPath = `/${kind === "stack" ? "stacks" : "services"}/${encodeURIComponent(owner)}`;
  const { params } = address.value;
  const keyed = (event: KeyboardEvent): void => {
    if (event.key === "Enter" && found) step(event.shiftKey ? 1 : -1);
  };
  return (
    <>
      <PageHeader
        title={kind === "stack" ? owner : props.name}
        parents={[["Logs", "/logs"]]}
        state={
          props.source.paths.length === 0 ? (
            <span class="muted">Not deployed</span>
          ) : (
            <a href={link(ownerPath)}>Open the {kind === "stack" ? "stack" : "service"}</a>
          )
        }
      >
        <Download {...props} />
        {moment.value === undefined && params["until"] === undefined && (
          <button
            type="button"
            aria-pressed={follows.value}
            onClick={() => {
              follows.value = !follows.value;
            }}
          >
            Follow
          </button>
        )}
      </PageHeader>
      <div class="row">
        <Tasks source={props.source} />
        {/* biome-ignore lint/a11y/noStaticElementInteractions: the field inside has the focus */}
        <div class="log-find" onKeyDown={keyed}>
          <Search label="Search the log" placeholder="Search, or /expression/" />
          {found !== undefined && (
            <>
              <span class="muted">{found?.toLocaleString("en") ?? "…"} found</span>
              <Step name="Previous match" sign="↑" disabled={!found} onClick={() => step(-1)} />
              <Step name="Next match" sign="↓" disabled={!found} onClick={() => step(1)} />
              <Switch name="context">Show the lines between</Switch>
            </>
          )}
        </div>
        <select
          aria-label="Levels"
          value={params["level"] ?? ""}
          onChange={({ currentTarget }) => setParams({ level: currentTarget.value })}
        >
          {Object.entries(LEVEL_NAMES).map(([level, name]) => (
            <option key={level} value={level}>
              {name}
            </option>
          ))}
        </select>
        <Switch name="wrap">Wrap</Switch>
        <Switch name="utc">UTC</Switch>
      </div>
    </>
  );
}

interface StepProps {
  readonly name: string;
  readonly sign: string;
  readonly disabled: boolean;
  readonly onClick: () => void;
}

function Step({ name, sign, ...rest }: StepProps): JSX.Element {
  return (
    <button type="button" class="quiet" aria-label={name} title={name} {...rest}>
      {sign}
    </button>
  );
}

function Switch({ name, children }: { readonly name: string; readonly children: string }) {
  const isOn = address.value.params[name] !== undefined;
  return (
    <label class="row switch">
      <input
        type="checkbox"
        checked={isOn}
        onChange={() => setParams({ [name]: isOn ? undefined : "1" })}
      />
      {children}
    </label>
  );
}

/** Leads from a service to one of its tasks, and back. */
function Tasks({ source: { kind, owner, tasks } }: { readonly source: LogSource }) {
  const { params } = address.value;
  const names = [...new Set(tasks.map(taskName))].sort(compareNames);
  if (kind === "tasks") return <a href={link(`/logs/${owner}`, params)}>All tasks</a>;
  if (names.length < 2) return null;
  return (
    <select
      aria-label="Task"
      value=""
      onChange={({ currentTarget }) => go(link(`/logs/${currentTarget.value}`, params))}
    >
      <option value="">{names.length} tasks</option>
      {names.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  );
}

function Download({ reader, source, lines: shown }: LogControlsProps): JSX.Element {
  const save = (): void => {
    const names = new Map([
      ...[...reader.tasks].map(([id, task]) => [id, foundTaskName(task)] as const),
      ...source.tasks.map((task) => [task.id, taskName(task)] as const),
    ]);
    const lines = shown.map(
      ({ atMs, task, text }) =>
        `${new Date(atMs).toISOString()} ${names.get(task) ?? task} ${text}\n`,
    );
    saveText(`${source.owner}.log`, lines);
  };
  return (
    <button type="button" title="Saves the lines that are loaded" onClick={save}>
      Download
    </button>
  );
}
