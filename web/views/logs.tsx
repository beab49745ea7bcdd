/** The logs view shows the log of all tasks of a service, or of one task. */
import type { JSX } from "preact";
import { compareNames } from "../../shared/compare-names.ts";
import { link, moment, query } from "../address-client.ts";
import { connection, services } from "../cluster.ts";
import { Search } from "../search.tsx";
import { logSource } from "./logs/log-source.ts";
import { LogView } from "./logs/log-view.tsx";

export function LogsView({ name }: { readonly name: string }): JSX.Element {
  if (name === "") return <Choice />;
  const source = logSource(name);
  if (source !== undefined)
    return <LogView key={name} name={name} source={source} until={moment.value} />;
  if (connection.value.kind === "loading") return <p class="empty">Loading…</p>;
  return (
    <p class="empty">
      There is no service or task {name}. <a href={link("/logs")}>Choose one</a>
    </p>
  );
}

function Choice(): JSX.Element {
  const found = services.all.value
    .map((service) => service.name)
    .filter((name) => name.includes(query.value))
    .sort(compareNames);
  return (
    <div class="stack">
      <h1>Logs</h1>
      <Search label="Find a service" />
      {found.length === 0 && <p class="muted">No service has this name.</p>}
      <ul class="log-choice">
        {found.map((name) => (
          <li key={name}>
            <a href={link(`/logs/${name}`)}>{name}</a>
          </li>
        ))}
      </ul>
    </div>
  );
}
