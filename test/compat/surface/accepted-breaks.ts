/**
 * Lists what this build breaks of the frozen surface, on purpose. The changelog gives the
 * replacement of each. Empty the list when you freeze a release.
 */
export const ACCEPTED_BREAKS: readonly string[] = [];
