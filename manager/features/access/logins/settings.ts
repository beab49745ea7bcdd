/** Parses what clients say about a login, and checks that its rights fit together. */
import { ACCESS_ROLES, type Access } from "../../../../shared/domain/objects.ts";
import type { LoginChange, NewLogin } from "../../../../shared/features/access/api.ts";
import { parseGrant } from "../../../../shared/features/access/grants.ts";
import {
  choice,
  conform,
  integer,
  list,
  object,
  onlyKnown,
  refuse,
  show,
  string,
} from "../../../../shared/util/document.ts";
import { checkStackName } from "../../stacks/parse-deploy.ts";
import { type GivenTrust, TRUST } from "../oidc/trust.ts";
import { ALL_STACKS } from "../rights.ts";

/** The action checks that the required fields are there. */
type GivenLogin = Partial<Omit<NewLogin, "Trust">> & { readonly Trust?: GivenTrust };

const MAX_LIFE_SECONDS = 3_660 * 86_400;
const MAX_ITEMS = 200;

const RIGHTS = {
  Role: choice(...ACCESS_ROLES),
  Stacks: list(string),
  Grants: list(string),
  LifetimeSeconds: integer(1, MAX_LIFE_SECONDS, "1 second to 3660 days"),
  CSR: string,
};
const CREATE = object({ ...RIGHTS, Name: string, TokenDigest: string, Trust: TRUST });
const UPDATE = object({ ...RIGHTS, RemoveStacks: list(string), RemoveGrants: list(string) });
const GRANT = object({ Grants: list(string), RemoveGrants: list(string) });

export function parseCreate(document: unknown): GivenLogin {
  const given = onlyKnown(conform(document, CREATE, ""), CREATE.fields);
  const { Name = "", CSR, TokenDigest, Trust } = given;
  if (!/^\w[\w.@-]{0,63}$/.test(Name)) {
    refuse("Name", `${show(Name)}: expected a letter or digit, then up to 63 of those and .@_-`);
  }
  if ([CSR, TokenDigest, Trust].filter((one) => one !== undefined).length !== 1) {
    refuse("", "expected one of CSR, TokenDigest and Trust");
  }
  if (TokenDigest !== undefined && !/^[0-9a-f]{64}$/.test(TokenDigest)) {
    refuse("TokenDigest", "expected the token's SHA-256 in 64 lower-case hexadecimal digits");
  }
  if (Trust !== undefined) onlyKnown(Trust, TRUST.fields);
  return given;
}

export function parseUpdate(document: unknown): LoginChange {
  return onlyKnown(conform(document, UPDATE, ""), UPDATE.fields);
}

export function parseGrantChange(document: unknown): readonly [string[], string[]] {
  const { Grants = [], RemoveGrants = [] } = onlyKnown(conform(document, GRANT, ""), GRANT.fields);
  return [Grants.map(parseGrant), RemoveGrants.map(parseGrant)];
}

type Rights = Pick<Access, "role" | "stacks" | "grants">;

/** A new role drops what it has no use for. What the request itself adds must fit the role. */
export function changedRights(before: Rights, given: LoginChange): Rights {
  const { Role: role = before.role, Stacks = [], RemoveStacks = [] } = given;
  const [added = [], removed = []] = [given.Grants, given.RemoveGrants].map((grants) =>
    grants?.map(parseGrant),
  );
  for (const stack of Stacks) if (stack !== ALL_STACKS) checkStackName(stack);
  if (role === "admin" && Stacks.length > 0) {
    refuse("Stacks", `${show(Stacks[0])}: an admin has all stacks, expected none or another role`);
  }
  if (role !== "deploy" && added.length > 0) {
    refuse("Grants", `${show(added[0])}: expected the role deploy, not ${role}`);
  }
  const stacks = changed("Stacks", before.stacks, Stacks, RemoveStacks);
  const grants = changed("Grants", before.grants, added, removed);
  if (role === "deploy" && stacks.includes(ALL_STACKS)) {
    refuse("Stacks", `"*" is for the role read, expected the names of the stacks to deploy`);
  }
  return { role, stacks: role === "admin" ? [] : stacks, grants: role === "deploy" ? grants : [] };
}

export function changed(
  field: string,
  before: readonly string[],
  added: readonly string[],
  removed: readonly string[],
  holder = "the login",
): readonly string[] {
  const unknown = removed.find((one) => !before.includes(one));
  if (unknown !== undefined) {
    refuse(field, `cannot remove ${show(unknown)}: ${holder} has ${before.join(", ") || "none"}`);
  }
  const after = new Set([...before.filter((one) => !removed.includes(one)), ...added]);
  if (after.size > MAX_ITEMS) refuse(field, `expected at most ${MAX_ITEMS}`);
  return [...after].sort();
}
