/** The documents of `/skep/v1/ui/tokens`. */
import type { AccessRole, UiRole } from "../../domain/objects.ts";
import type { LoginRights } from "./api.ts";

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
