/** `/stacks` lists all stacks, `/stacks/NAME` shows one. */
import type { JSX } from "preact";
import type { StackSummary } from "../../shared/domain/api/stack.ts";
import { link, moment } from "../address-client.ts";
import { connection } from "../cluster.ts";
import { formatCount } from "../format.ts";
import { Badge } from "../parts/badge.tsx";
import { Card } from "../parts/card.tsx";
import { Empty, NoneYet } from "../parts/empty.tsx";
import { Icon } from "../parts/icon.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Table } from "../parts/table.tsx";
import { Search } from "../search.tsx";
import { useAnswer } from "./answer-client.ts";
import { Ago, isFound, None, stackPath, useFirst } from "./lists.tsx";
import type { StackRow } from "./overview/summary.ts";
import { Addresses } from "./service/addresses.tsx";
import { statesOf } from "./service/service-table.tsx";
import { StackPage } from "./stacks/stack-page.tsx";
import { replicasText, withinStack } from "./stacks/stack-words.ts";
import { troubleText } from "./trouble-first.ts";

const REFRESH_MS = 15_000;
const MOST_SERVICES = 8;

export function StacksView({ name }: { readonly name: string }): JSX.Element {
  const { stacks } = statesOf(({ stack }) => (name === "" ? Boolean(stack) : stack === name));
  const [first] = stacks;
  if (first !== undefined)
    return name === "" ? <StackList stacks={stacks} /> : <StackPage key={name} stack={first} />;
  if (connection.value.kind === "loading") return <p class="empty">Loading…</p>;
  return name === "" ? (
    <div class="view">
      <PageHeader title="Stacks" />
      <NoneYet icon="stack" what="stacks" command="skep up">
        A stack is the services of one Compose file. Deploy one from its folder:
      </NoneYet>
    </div>
  ) : (
    <div class="view">
      <PageHeader title={name} parents={[["Stacks", "/stacks"]]} />
      <Empty
        icon="stack"
        title={`There ${moment.value === undefined ? "is" : "was"} no such stack`}
      >
        <a href={link("/stacks")}>See all stacks</a>
      </Empty>
    </div>
  );
}

function StackList({ stacks }: { readonly stacks: readonly StackRow[] }): JSX.Element {
  // The API has only the present versions.
  const isLive = moment.value === undefined;
  const { value = [] } = useAnswer(
    isLive ? "/skep/v1/stacks" : undefined,
    stacks.length,
    REFRESH_MS,
  );
  const summaries = new Map(value.map((summary) => [summary.Name, summary]));
  const found = stacks.filter(({ name, services }) =>
    isFound(name, ...services.map(({ service }) => service.name)),
  );
  const [shown, more] = useFirst(found, "stack");
  return (
    <div class="view">
      <PageHeader
        title="Stacks"
        summary={`${formatCount(stacks.length, "stack")}${troubleText(stacks)}`}
      >
        <Search label="Find stacks" placeholder="Stack or service" />
      </PageHeader>
      <Card flush>
        {found.length === 0 ? (
          <Empty title="No stack matches" />
        ) : (
          <Table
            caption="Stacks"
            class="listing"
            columns={[
              "Stack",
              "State",
              "Replicas",
              ["Services", "wide-only"],
              ["Addresses", "wide-only"],
            ]}
          >
            {shown.map((stack) => (
              <Row key={stack.name} stack={stack} summary={summaries.get(stack.name)} />
            ))}
          </Table>
        )}
        {more}
      </Card>
    </div>
  );
}

interface RowProps {
  readonly stack: StackRow;
  readonly summary: StackSummary | undefined;
}

function Row({ stack, summary }: RowProps): JSX.Element {
  const { name, word, tone, services } = stack;
  return (
    <tr>
      <th scope="row">
        <a href={link(stackPath(name))}>{name}</a>
        {summary?.UpdatedAt !== undefined && (
          <div class="detail nowrap">
            Version {summary.Version}, <Ago at={summary.UpdatedAt} />
          </div>
        )}
      </th>
      <td>
        <Badge tone={tone} plain>
          {word}
        </Badge>
      </td>
      <td class="nowrap">{replicasText(stack)}</td>
      <td class="wide-only">
        <div class="chips">
          {services.slice(0, MOST_SERVICES).map(({ service, tone, word }) => (
            <a
              key={service.id}
              class="chip"
              data-tone={tone}
              href={link(`/services/${service.name}`)}
            >
              <Icon name={tone} tone={tone} />
              <span class="clip">{withinStack(name, service.name)}</span>
              <span class={tone === "good" ? "unseen" : "chip-note"}>{word}</span>
            </a>
          ))}
          {services.length > MOST_SERVICES && (
            <span class="muted">and {services.length - MOST_SERVICES} more</span>
          )}
        </div>
      </td>
      <td class="wide-only">
        <Addresses of={services.map(({ service }) => service)} most={2} otherwise={<None />} />
      </td>
    </tr>
  );
}
