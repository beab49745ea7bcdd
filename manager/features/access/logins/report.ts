/** Finds logins, and renders them for the API. */
import type { Access, UiToken } from "../../../../shared/domain/objects.ts";
import type { LoginReport, SelfReport } from "../../../../shared/features/access/api.ts";
import { rightsOfToken } from "../../../../shared/features/access/ui-tokens.ts";
import { refuse, show } from "../../../../shared/util/document.ts";
import { timestamp } from "../../../api/json.ts";
import { stackGrantsOf } from "../../../store/owners.ts";
import type { ReadTx } from "../../../store/types.ts";

export function loginCalled(tx: ReadTx, input: string): Access | undefined {
  return tx.get("access", input) ?? tx.by("access", "name", input.toLowerCase())[0];
}

export function refuseUnknown(input: string): never {
  const hint = "`skep access ls` lists the names";
  return refuse("", `no login is named ${show(input)}. ${hint}`, "NOT_FOUND");
}

export function selfOf(tx: ReadTx, access: Access): SelfReport {
  const { name, role, stacks, grants, expiresMs } = access;
  return {
    Name: name,
    Role: role,
    Stacks: stacks,
    Grants: grants,
    StackGrants: stackGrantsOf(tx, access),
    ExpiresAt: timestamp(expiresMs),
  };
}

export function reportOf(tx: ReadTx, access: Access): LoginReport {
  const { id, meta, expiresMs, keyDigest, tokenDigest, trust } = access;
  return {
    ID: id,
    ...selfOf(tx, access),
    Kind: trust !== undefined ? "ci" : tokenDigest !== undefined ? "page" : "certificate",
    CreatedAt: timestamp(meta.createdMs),
    ExpiresAt: timestamp(expiresMs),
    KeyDigest: keyDigest,
    Waits: access.waits,
    Trust: trust && {
      Issuer: trust.issuer,
      Claims: trust.claims,
      Audience: trust.audience,
      CertificateSeconds: trust.certificateMs / 1000,
      CA: trust.caPem,
    },
  };
}

/** A token with the role `read-only` or `operator` has no record of a login. */
export function reportOfToken({
  id,
  name,
  role,
  createdMs,
  expiresMs,
  waits,
}: UiToken): LoginReport {
  return {
    ID: id,
    Name: name,
    ...rightsOfToken({ Role: role }),
    Kind: "page",
    CreatedAt: timestamp(createdMs),
    Waits: waits,
    ExpiresAt: timestamp(expiresMs),
  };
}
