/** The documents of `/skep/v1/ui/tokens`. */
import { ACCESS_ROLES, type AccessRole, type UiRole } from "../../domain/objects.ts";
import type { LoginRights } from "./api.ts";

/** The page's two roles are names for these rights of a login. */
export const TOKEN_RIGHTS: Readonly<Record<UiRole, LoginRights>> = {
  "read-only": { Role: "read", Stacks: ["*"], Grants: [] },
  operator: { Role: "admin", Stacks: [], Grants: [] },
};

/** A newer manager may know further roles. Here they only read. */
export function rightsOfToken(token: Pick<UiTokenReport, keyof LoginRights>): LoginRights {
  const { Role, Stacks = [], Grants = [], StackGrants } = token;
  if (Role === "read-only" || Role === "operator") return TOKEN_RIGHTS[Role];
  return { Role: ACCESS_ROLES.includes(Role) ? Role : "read", Stacks, Grants, StackGrants };
}

export interface UiTokenSpec {
  readonly Name: string;
  readonly Role: UiRole;
  readonly LifetimeSeconds: number;
  /** The token's SHA-256 in lower-case hexadecimal digits. The cluster never gets the token. */
  readonly Digest: string;
}

export interface UiTokens {
  /** False if no quorum could say whether another manager has removed a token. */
  readonly Confirmed: boolean;
  readonly Tokens: readonly UiTokenReport[];
}

/** Only a token with a login's record has `Stacks` and `Grants`, and its `ID` is the record's. */
export interface UiTokenReport extends Partial<Omit<LoginRights, "Role">> {
  readonly ID: string;
  readonly Name: string;
  readonly Role: UiRole | AccessRole;
  /** The token's SHA-256. */
  readonly Digest: string;
  /** True while the token is refused, until `skep access confirm`. */
  readonly Waits?: boolean | undefined;
  readonly CreatedAt: string;
  readonly ExpiresAt: string;
}
