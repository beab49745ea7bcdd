/** `/services` lists all services, `/services/NAME` shows one. */
import type { JSX } from "preact";
import { link } from "../address-client.ts";
import { connection, serviceNamed, services } from "../cluster.ts";
import { ServiceList } from "./service/service-list.tsx";
import { ServicePage } from "./service/service-page.tsx";

export function ServiceView({ name }: { readonly name: string }): JSX.Element {
  if (services.ids.value.length === 0) return <NoServices />;
  if (name === "") return <ServiceList />;
  const service = serviceNamed(name) ?? services.get(name);
  if (service !== undefined) return <ServicePage key={service.id} service={service} />;
  return (
    <p class="empty">
      There is no service {name}. <a href={link("/services")}>All services</a>
    </p>
  );
}

function NoServices(): JSX.Element {
  if (connection.value.kind === "loading") return <p class="empty">Loading…</p>;
  return (
    <div class="empty">
      <h1>No services yet</h1>
      <code>docker service create --name web --replicas 3 --publish 8080:80 nginx</code>
    </div>
  );
}
