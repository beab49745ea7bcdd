/** A service's spec in ordinary words, and how two specs differ. Every text may be a user's. */

export const SETTING_GROUPS = [
  "Container",
  "Environment",
  "Mounts",
  "Networks",
  "Secrets",
  "Configs",
  "Placement",
  "Resources",
  "Health check",
  "Restarts",
  "Updates",
  "Rollbacks",
  "Labels",
  "Container labels",
] as const;
export type SettingGroup = (typeof SETTING_GROUPS)[number];

/** A row of `GET /skep/v1/services/ID/settings`. No two rows have the same group and name. */
export interface Setting {
  readonly Group: SettingGroup;
  readonly Name: string;
  /** The items of a list have a line each. */
  readonly Value: string;
  /** The value is as the user wrote it, like a command or a path, and no phrase. */
  readonly IsLiteral?: true;
  /** The value is of a kind that often has passwords: a variable, a command or a driver's option. */
  readonly IsPrivate?: true;
}

export interface SettingChange extends Omit<Setting, "Value"> {
  readonly Action: "add" | "change" | "remove";
  /** Both are absent where the answer leaves out private values. */
  readonly From?: string;
  readonly To?: string;
}

/** A row of `GET /skep/v1/stacks/NAME/difference`. Services without a difference have none. */
export interface ServiceDifference {
  readonly Service: string;
  readonly Action: "add" | "change" | "remove";
  /** For a service that comes or goes, only its image. */
  readonly Changes: readonly SettingChange[];
}
