/** The labels that name the secrets of a service's signals. A deploy must bring these secrets along. */
import type { LabelValues } from "../../domain/labels/service-labels.ts";

type SecretLabel = LabelValues<string> & { readonly name: string };

const SECRET_NAME: LabelValues<string> = {
  expected: "the name of a secret",
  examples: ["password"],
  parse: (text) => (/^[A-Za-z0-9][\w.-]{0,254}$/.test(text) ? text : undefined),
};

export const REDIS_SECRET: SecretLabel = { name: "skep.scale.redis.secret", ...SECRET_NAME };
export const PROMQL_SECRET: SecretLabel = { name: "skep.scale.promql.secret", ...SECRET_NAME };
