/** What GET /skep/v1/volumes answers. */

export interface VolumeReport {
  readonly Name: string;
  /** The home's id and hostname; empty without a home. */
  readonly NodeID: string;
  readonly Node: string;
  /** Such as `ready`, `node down` or `missing`. */
  readonly State: string;
  /** The names of the services that the home binds. */
  readonly Services: readonly string[];
  /** About the last start on a new volume. */
  readonly Warning?: string;
}

export interface VolumePolicy {
  readonly Policy: "home" | "anywhere";
}
