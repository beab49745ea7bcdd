/** Links to the sites and the published ports of services. */
import type { JSX } from "preact";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { nodes } from "../../cluster.ts";
import { placesOf, SiteLink } from "../sites/site-link.tsx";
import { portLink } from "./port-link.ts";

interface AddressesProps {
  readonly of: readonly LiveService[];
  readonly most: number;
  /** Is shown if the services have no address. */
  readonly otherwise?: JSX.Element;
}

export function Addresses({ of, most, otherwise }: AddressesProps): JSX.Element | null {
  const all = [
    ...[...new Set(of.flatMap(placesOf))].map((place) => <SiteLink key={place} place={place} />),
    ...of.flatMap(({ ports }) => ports).map((port) => <Port key={port} port={port} />),
  ];
  if (all.length === 0) return otherwise ?? null;
  return (
    <span class="links">
      {all.slice(0, most)}
      {all.length > most && <span class="muted">and {all.length - most} more</span>}
    </span>
  );
}

const LOOPBACK = /^(localhost|127\..*|\[::1\])$/;

/**
 * Links to a published port. `skep ui` serves the page on loopback, where the port is not
 * published, so the link then uses the address of a ready node.
 */
function Port({ port }: { readonly port: string }): JSX.Element {
  const node = nodes.all.value.find(({ state }) => state === "ready");
  const host = LOOPBACK.test(location.hostname) ? node?.addr : location.hostname;
  const { href } = portLink(port, host);
  const text = port
    .replace(/^\*/, "")
    .replace("->", " → ")
    .replace(/\/tcp$/, "");
  if (href === undefined) return <span>{text}</span>;
  return (
    <a href={href} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}
