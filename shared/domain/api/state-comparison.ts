/** The result of a comparison of the managers' states, as the API shows it. */

export interface ApiComparison {
  readonly ComparedAt: string;
  readonly Index: number;
  /** Node ids. */
  readonly Compared: readonly string[];
  readonly Skipped: readonly { readonly NodeID: string; readonly Reason: string }[];
  readonly DifferenceCount: number;
  /** The first 100. */
  readonly Differences: readonly ApiDifference[];
}

export interface ApiDifference {
  readonly Kind: string;
  readonly ID: string;
  readonly Name: string;
  /** In which the variants differ. */
  readonly Fields: readonly string[];
  readonly Variants: readonly ApiVariant[];
}

export interface ApiVariant {
  readonly NodeIDs: readonly string[];
  readonly Missing: boolean;
  readonly Version: number;
  /** Fields that another variant has. */
  readonly Lacks: readonly string[];
}
