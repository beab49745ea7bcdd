/** Tells a registry's refusals apart. Engines report most of them as 500, so the text decides. */

/** With the containerd store, Docker passes on only the registry's sentence, without its code. */
export function isRateLimited(message: string): boolean {
  return /too ?many ?requests|\brate limit|\b(?:status|code|HTTP):? 429\b/i.test(message);
}

export function isLoginRefused(message: string): boolean {
  return /denied|unauthorized|authentication required|forbidden|no basic auth|invalid username/i.test(
    message,
  );
}
