/** What GET /skep/v1/volumes answers. */

export interface VolumeReport {
  /** A volume's name, or a folder's path. */
  readonly Name: string;
  /** Only for a folder: the names of the homes that services have for it, like `shop_db:/srv/pg`. */
  readonly Homes?: readonly string[];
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
