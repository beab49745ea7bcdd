/** The request and the answer of `skep access hand-over`. */

export interface HandOverRequest {
  /** Further volumes for the stack, also those that only an engine has. */
  readonly Volumes?: readonly string[];
}

export interface ServiceNeed {
  readonly Service: string;
  readonly Field: string;
  /** Absent if no grant covers the field. */
  readonly Grant?: string;
}

export interface HandOverReport {
  /** What this request has given to the stack. */
  readonly Given: readonly { readonly Kind: string; readonly Name: string }[];
  readonly Needs: readonly ServiceNeed[];
  /** The logins that may deploy the stack, each with the needed grants that it lacks. */
  readonly Logins: readonly { readonly Name: string; readonly Lacks: readonly string[] }[];
  /** The needed grants that the stack itself lacks. Absent while a manager knows no such grants. */
  readonly Lacks?: readonly string[];
}
