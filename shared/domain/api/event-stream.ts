/** Chooses the format of `GET /events`, which clients can ask for since API 1.52. */
import { type ApiVersion, isBefore } from "./docker-api.ts";

export interface EventFormat {
  readonly contentType: string;
  /** Comes before each line. */
  readonly prefix: string;
}

const NDJSON = "application/x-ndjson";
const JSON_LINES = "application/jsonl";
/** RFC 7464. */
const JSON_SEQUENCE = "application/json-seq";
const RECORD_SEPARATOR = "\x1e";

/** As in Docker, a wildcard in `Accept` asks for nothing, and an unknown type is no error. */
export function eventFormatOf(version: ApiVersion, accept: string | undefined): EventFormat {
  if (isBefore(version, "1.52")) return { contentType: "application/json", prefix: "" };
  const weights = new Map(
    (accept ?? "").split(",").map((item) => {
      const [type = "", ...parameters] = item.split(";").map((part) => part.trim().toLowerCase());
      const weight = parameters.find((one) => one.startsWith("q="))?.slice(2) ?? "1";
      return [type, Number(weight) || 0];
    }),
  );
  const weightOf = (type: string): number => weights.get(type) ?? 0;
  const offers = [...(isBefore(version, "1.53") ? [] : [JSON_LINES]), NDJSON, JSON_SEQUENCE];
  const contentType = offers.reduce((best, one) => (weightOf(one) > weightOf(best) ? one : best));
  return { contentType, prefix: contentType === JSON_SEQUENCE ? RECORD_SEPARATOR : "" };
}
