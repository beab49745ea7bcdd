/** Finds the certificate that the edges serve for a host, and the rows that carry them all. */
import { createHash } from "node:crypto";
import type { Rows } from "../../../../shared/domain/topic.ts";
import type { SiteCertificate } from "../../../../shared/features/sites/certificates-topic.ts";
import type { HostName } from "../../../../shared/features/sites/host-name.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { ReadTx } from "../../../store/types.ts";
import { ownCertificateOf } from "./own-certificate.ts";
import type { ServedCertificate } from "./pem-bundle.ts";
import type { Want, Wanted } from "./wanted.ts";

export interface Served {
  /** The key of its row in the topic. */
  readonly key: string;
  readonly certificate: ServedCertificate;
}

/** A certificate is served until another replaces it, also after its end or a change of the CA. */
export function servedOf(tx: ReadTx, host: HostName, want: Want): Served | undefined {
  const own = want.source === "secret" ? ownCertificateOf(tx, want.secret, host).served : undefined;
  if (own !== undefined) {
    const { id, spec, replacedBy } = own.secret;
    const key = replacedBy === undefined ? `secret:${spec.Name}` : `old-secret:${id}`;
    return { key, certificate: own.bundle };
  }
  const issued = tx.get("hostCertificate", host)?.issued;
  return issued && { key: `host:${host.replace("*", "_")}`, certificate: issued };
}

const digests: WeakMap<ServedCertificate, string> = new WeakMap();

/** Reuses the unchanged rows of `before`, which the topic then need not compare or encode. */
export function rowsOf(
  tx: ReadTx,
  wanted: Wanted,
  before: Rows<SiteCertificate>,
): Rows<SiteCertificate> {
  const groups = new Map<string, { certificate: ServedCertificate; hosts: HostName[] }>();
  for (const [host, want] of wanted) {
    const served = servedOf(tx, host, want);
    if (served === undefined) continue;
    const { key, certificate } = served;
    cached(groups, key, () => ({ certificate, hosts: [] })).hosts.push(host);
  }
  const rows = new Map<string, SiteCertificate>();
  for (const [key, { certificate, hosts }] of groups) {
    const { chainPem, keyPem } = certificate;
    const digest = cached(digests, certificate, () =>
      createHash("sha256").update(chainPem).digest("hex"),
    );
    hosts.sort();
    const old = before.get(key);
    const isSame = old?.digest === digest && old.hosts.join() === hosts.join();
    rows.set(key, isSame ? old : { kind: "certificate", hosts, chainPem, keyPem, digest });
  }
  return rows;
}
