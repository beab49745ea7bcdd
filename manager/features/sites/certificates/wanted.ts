/** Finds the hosts that need a certificate, and where each gets it. */

import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import { fullNamesOf } from "../../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { servedSpec } from "../../../../shared/domain/specs/served-spec.ts";
import { type HostName, isLocalName } from "../../../../shared/features/sites/host-name.ts";
import { hostsOf, TLS_LABEL } from "../../../../shared/features/sites/labels.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx } from "../../../store/types.ts";

export type Want =
  { readonly source: "acme" | "local" } | { readonly source: "secret"; readonly secret: string };

export type Wanted = ReadonlyMap<HostName, Want>;

const ACME: Want = { source: "acme" };
const LOCAL: Want = { source: "local" };

/** If one of the services that share a host names a secret, the whole host uses that secret. */
export function wantedOf(tx: ReadTx, without?: ServiceId): Wanted {
  const wanted = new Map<HostName, Want>();
  for (const service of sitesIn(tx)) {
    if (service.id === without) continue;
    for (const spec of specsOf(service)) {
      const secret = secretNameOf(tx, spec);
      for (const host of hostsOf(spec)) {
        if (wanted.get(host)?.source === "secret") continue;
        const issued = isLocalName(host) ? LOCAL : ACME;
        wanted.set(host, secret === undefined ? issued : { source: "secret", secret });
      }
    }
  }
  return wanted;
}

/** A service whose new spec is held still runs its previous one, and needs the hosts of both. */
export function specsOf(service: Service): readonly ServiceSpec[] {
  const served = servedSpec(service);
  return served === service.spec ? [served] : [service.spec, served];
}

/** Returns the full name of the secret that the spec's label means. */
export function secretNameOf(tx: ReadTx, spec: ServiceSpec): string | undefined {
  const name = labelOf(spec, TLS_LABEL);
  if (name === undefined) return undefined;
  const [secret] = fullNamesOf(spec, name).flatMap((one) => tx.by("secret", "name", one));
  return secret?.spec.Name ?? name;
}
