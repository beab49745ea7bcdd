/** Carries an answer out of a plan's thread, which can post only plain data. */

import { listCommands, withCommands } from "../../../shared/domain/api/listed-commands.ts";
import type { ApiAnswer } from "../../api/route.ts";

/** The texts of a JSON answer are strings, and `commands` lists what they advise. */
export type SentAnswer = ApiAnswer & { readonly commands?: string };

export function toSent(answer: ApiAnswer): SentAnswer {
  if (answer.kind !== "json") return answer;
  const { value } = answer;
  return { ...answer, value: JSON.parse(JSON.stringify(value)), commands: listCommands(value) };
}

export function fromSent({ commands, ...answer }: SentAnswer): ApiAnswer {
  if (answer.kind !== "json") return answer;
  return { ...answer, value: withCommands(answer.value, commands) };
}
