/**
 * Hides what looks like a password until the user asks for it, because the page may be on a shared
 * screen. This guards no data: the login may read every value that the page gets.
 */
import type { Setting } from "../../../shared/domain/api/settings-report.ts";

const HIDDEN = "••••••••";
/** What the role `read` gets in place of a value. */
const WITHHELD = /^\[hidden(?: \d+)?\]$/;
const WORDS = "pass(?:word|wd|phrase)?|pwd|secret|token|key|credentials?|salt";
/** `POSTGRES_PASSWORD_FILE` has a path, and `KEYCLOAK_URL` has no key. */
const NAME = new RegExp(`(?:${WORDS})(?:$|_(?!file$|path$))`, "i");
const OPTION = new RegExp(`((?:${WORDS})=|--[\\w-]*(?:${WORDS}) )[^\\s,&']+`, "gi");
const IN_URL = /(:\/\/[^\s:/@]*:)[^\s/]+(?=@)/g;

export function withoutPasswords(
  { Group, Name, IsPrivate }: Omit<Setting, "Value">,
  value: string,
): string {
  if (!IsPrivate || value === "" || WITHHELD.test(value)) return value;
  if (Group === "Environment" && NAME.test(Name)) return HIDDEN;
  return value.replace(IN_URL, `$1${HIDDEN}`).replace(OPTION, `$1${HIDDEN}`);
}
