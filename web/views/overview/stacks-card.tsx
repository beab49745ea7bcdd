/** Lists the stacks with their health, their addresses and their services. */
import type { JSX } from "preact";
import { link } from "../../address-client.ts";
import { nodes } from "../../cluster.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { NoneYet } from "../../parts/empty.tsx";
import { Icon } from "../../parts/icon.tsx";
import { type ServiceRow, stateText } from "../../service-state.ts";
import { portLink } from "../service/port-link.ts";
import { placesOf, SiteLink } from "../sites/site-link.tsx";
import { isTrouble } from "../trouble-first.ts";
import type { StackRow } from "./summary.ts";

const MOST_STACKS = 5;
const MOST_SERVICES = 12;
const MOST_ADDRESSES = 3;
const FIRST = "docker service create --name web --replicas 3 --publish 8080:80 nginx";

export function StacksCard({ stacks }: { readonly stacks: readonly StackRow[] }): JSX.Element {
  const rest = stacks.slice(MOST_STACKS);
  const troubled = rest.filter(isTrouble).length;
  return (
    <Card title="Stacks" aside={<a href={link("/services")}>All services</a>} flush>
      {stacks.length === 0 && (
        <NoneYet icon="stack" what="services" command={FIRST}>
          Deploy a stack file, or start a single service.
        </NoneYet>
      )}
      <ul class="entries">
        {stacks.slice(0, MOST_STACKS).map((stack) => (
          <Stack key={stack.name} stack={stack} />
        ))}
        {rest.length > 0 && (
          <li>
            <a href={link("/stacks")}>
              {rest.length} more, {troubled === 0 ? "none" : troubled} in trouble
            </a>
          </li>
        )}
      </ul>
    </Card>
  );
}

function Stack({ stack }: { readonly stack: StackRow }): JSX.Element {
  const { name, services, tone, word } = stack;
  const href = link(name === "" ? "/services" : `/stacks/${encodeURIComponent(name)}`);
  return (
    <li class="stack-entry">
      <div class="row">
        <a class="entry-name" href={href}>
          {name || "Without a stack"}
        </a>
        <Badge tone={tone}>{word}</Badge>
        <Addresses services={services} />
      </div>
      <div class="chips">
        {services.slice(0, MOST_SERVICES).map((row) => (
          <Service key={row.service.id} row={row} />
        ))}
        {services.length > MOST_SERVICES && (
          <a class="chip" href={href}>
            {services.length - MOST_SERVICES} more
          </a>
        )}
      </div>
    </li>
  );
}

function Service({ row }: { readonly row: ServiceRow }): JSX.Element {
  const { service, tone, verdict, count } = row;
  const { name, stack } = service;
  return (
    <a class="chip" data-tone={tone} href={link(`/services/${name}`)}>
      <Icon name={tone} tone={tone} />
      <span class="clip">
        {name.startsWith(`${stack}_`) ? name.slice(`${stack}_`.length) : name}
      </span>
      <span class="chip-note">
        {[verdict.state === "well" ? isTrouble(row) && "Affected" : stateText(row), count]
          .filter(Boolean)
          .join(", ")}
      </span>
    </a>
  );
}

/** A published port answers on every node, so its link leads to the leader. */
function Addresses({ services }: { readonly services: readonly ServiceRow[] }): JSX.Element {
  const all = nodes.peekAll();
  const host = (all.find(({ reachability }) => reachability === "leader") ?? all[0])?.addr;
  const places = new Set(services.flatMap(({ service }) => placesOf(service)));
  const ports = services.flatMap(({ service }) =>
    service.ports.map((port) => portLink(port, host)),
  );
  const links = [
    ...[...places]
      .sort((a, b) => a.length - b.length)
      .map((place) => <SiteLink key={place} place={place} />),
    ...ports.map(({ text, href }) => {
      const short = text.replace(/^\*:(.*)->.*?(?:\/tcp)?(\/\w+)?$/, "port $1$2");
      if (href === undefined) return <span key={text}>{short}</span>;
      return (
        <a key={text} href={href} title={text} target="_blank" rel="noreferrer">
          {short}
        </a>
      );
    }),
  ];
  return (
    <span class="addresses">
      {links.slice(0, MOST_ADDRESSES)}
      {links.length > MOST_ADDRESSES && <span>and {links.length - MOST_ADDRESSES} more</span>}
    </span>
  );
}
