/** The logs view shows the log of all tasks of a service, or of one task. */
import type { JSX } from "preact";
import { compareNames } from "../../shared/util/compare-names.ts";
import { link, query } from "../address-client.ts";
import { connection, services } from "../cluster.ts";
import { Card } from "../parts/card.tsx";
import { Empty, NoneYet } from "../parts/empty.tsx";
import { Icon } from "../parts/icon.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Search } from "../search.tsx";
import { goneSource, logSource } from "./logs/log-source.ts";
import { LogView } from "./logs/log-view.tsx";

export function LogsView({ name }: { readonly name: string }): JSX.Element {
  if (name === "") return <Choice />;
  const source = logSource(name);
  if (source === undefined && connection.value.kind === "loading") {
    return <p class="empty">Loading…</p>;
  }
  return <LogView key={name} name={name} source={source ?? goneSource(name)} />;
}

function Choice(): JSX.Element {
  const found = services.all.value
    .filter(({ name }) => name.toLowerCase().includes(query.value.toLowerCase()))
    .sort((a, b) => compareNames(a.name, b.name));
  return (
    <div class="view">
      <PageHeader title="Logs" summary="Choose a service to follow the output of all its tasks.">
        <Search label="Find a service" />
      </PageHeader>
      {found.length === 0 && query.value === "" && <NoneYet icon="logs" what="services" />}
      {found.length === 0 && query.value !== "" && (
        <Empty icon="logs" title="No service has this name">
          <a href={link(`/logs/${encodeURIComponent(query.value)}`)}>
            Look for the logs of a removed service or stack
          </a>
        </Empty>
      )}
      <div class="log-choice">
        {[...Map.groupBy(found, ({ stack }) => stack ?? "")].map(([stack, own]) => (
          <Card
            key={stack}
            title={stack || "Without a stack"}
            aside={stack !== "" && <a href={link(`/logs/stack:${stack}`)}>All together</a>}
            flush
          >
            <ul class="entries">
              {own.map(({ name }) => (
                <li key={name}>
                  <a class="entry-head" href={link(`/logs/${name}`)}>
                    <Icon name="logs" tone="idle" />
                    {name}
                  </a>
                </li>
              ))}
            </ul>
          </Card>
        ))}
      </div>
    </div>
  );
}
