/** Every release describes the docker contexts that it writes with these words, and has no other mark. */
export const CONTEXT_DESCRIPTION = "Skep cluster";

export function isContextOfCluster(description: string | undefined): boolean {
  return description === CONTEXT_DESCRIPTION;
}
