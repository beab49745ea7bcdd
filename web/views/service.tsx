/** `/services` lists all services, `/services/NAME` shows one. */
import type { JSX } from "preact";
import { link, moment } from "../address-client.ts";
import { connection, serviceNamed, services } from "../cluster.ts";
import { formatCount } from "../format.ts";
import { Card } from "../parts/card.tsx";
import { Empty, NoneYet } from "../parts/empty.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Search } from "../search.tsx";
import { isFound } from "./lists.tsx";
import { ServicePage } from "./service/service-page.tsx";
import { ServiceTable, statesOf } from "./service/service-table.tsx";
import { troubleText } from "./trouble-first.ts";

export function ServiceView({ name }: { readonly name: string }): JSX.Element {
  const isEmpty = services.ids.value.length === 0;
  if (isEmpty && connection.value.kind === "loading") return <p class="empty">Loading…</p>;
  if (name === "") return isEmpty ? <NoServices /> : <ServiceList />;
  const service = serviceNamed(name) ?? services.get(name);
  if (service !== undefined) return <ServicePage key={service.id} service={service} />;
  return (
    <div class="view">
      <PageHeader title={name} parents={[["Services", "/services"]]} />
      <Empty
        icon="service"
        title={`There ${moment.value === undefined ? "is" : "was"} no such service`}
      >
        <a href={link("/services")}>See all services</a>
      </Empty>
    </div>
  );
}

function ServiceList(): JSX.Element {
  const all = statesOf(() => true).services;
  const found = all.filter(({ service: { name, stack, image }, word, note }) =>
    isFound(name, stack, image, word, note),
  );
  return (
    <div class="view">
      <PageHeader
        title="Services"
        summary={`${formatCount(all.length, "service")}${troubleText(all)}`}
      >
        <Search label="Find services" placeholder="Name, stack, image or state" />
      </PageHeader>
      <Card flush>
        {found.length === 0 ? <Empty title="No service matches" /> : <ServiceTable rows={found} />}
      </Card>
    </div>
  );
}

function NoServices(): JSX.Element {
  return (
    <div class="view">
      <PageHeader title="Services" />
      <NoneYet
        icon="service"
        what="services"
        command="docker service create --name web --replicas 3 --publish 8080:80 nginx"
      />
    </div>
  );
}
