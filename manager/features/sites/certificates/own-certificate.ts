/** Chooses the version of a secret that a host is served with. */

import type { Secret } from "../../../../shared/domain/objects.ts";
import type { HostName } from "../../../../shared/features/sites/host-name.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { versionsOf } from "../../../store/data-versions.ts";
import type { ReadTx } from "../../../store/types.ts";
import { type BadBundle, type Bundle, covers, namesOf, readBundle } from "./pem-bundle.ts";

export interface OwnCertificate {
  /** The newest version that can serve the host. */
  readonly served?: { readonly secret: Secret; readonly bundle: Bundle };
  /** Says why that is not the secret's newest version. */
  readonly problem?: string;
}

const bundles: WeakMap<Uint8Array, Bundle | BadBundle> = new WeakMap();

export function bundleOf(data: Uint8Array): Bundle | BadBundle {
  return cached(bundles, data, () => readBundle(Buffer.from(data).toString("latin1")));
}

/** Returns the bundle if it can serve the host. */
export function bundleFor(data: Uint8Array, host: HostName): Bundle | BadBundle {
  const bundle = bundleOf(data);
  if ("problem" in bundle || covers(bundle, host)) return bundle;
  return { problem: `has a certificate for ${namesOf(bundle)}: expected one that covers ${host}` };
}

/**
 * A deploy may give the secret a certificate for other hosts before it gives the service those
 * hosts, or fail in between. The old hosts then keep an older version.
 */
export function ownCertificateOf(tx: ReadTx, name: string, host: HostName): OwnCertificate {
  const [newest] = tx.by("secret", "name", name);
  if (newest === undefined) return { problem: `the secret ${name} does not exist` };
  const found = bundleFor(newest.data, host);
  if (!("problem" in found)) return { served: { secret: newest, bundle: found } };
  const problem = `the secret ${name} ${found.problem}`;
  for (const secret of versionsOf(tx, "secret", name)) {
    const bundle = bundleFor(secret.data, host);
    if ("problem" in bundle) continue;
    return { served: { secret, bundle }, problem: `${problem}. An older version stays in force` };
  }
  return { problem };
}
