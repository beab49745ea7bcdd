/** Spares a registry's rate limit while one request looks up its images. */
import { isLoginRefused } from "../../shared/domain/images/registry-refusals.ts";
import { cached } from "../../shared/util/cached.ts";
import { type DistributionAnswer, wordOf } from "./resolution.ts";
import type { RegistryAccess } from "./service-images-driver.ts";

/** Asks once for each image and login. A refused login is tried once more without it, as in a pull. */
export function askingOnce(ask: RegistryAccess["ask"]): RegistryAccess["ask"] {
  const answers = new Map<string, Promise<DistributionAnswer>>();
  const once: RegistryAccess["ask"] = (image, credentials) =>
    cached(answers, `${image} ${credentials}`, () => ask(image, credentials));
  return async (image, credentials) => {
    const answer = await once(image, credentials);
    const word = wordOf(answer);
    if (word.kind !== "refusal" || !isLoginRefused(word.message)) return answer;
    const anonymous = await once(image, "");
    return anonymous.status === 200 ? anonymous : answer;
  };
}
