/** Tells by its name whether a variable or an option holds a password, a key or a token. */

const CREDENTIAL =
  /(?:password|passwd|passphrase|secret|token|salt|pepper)$|^(?:db|root|admin|user|require)?(?:pass|pwd?)$|^(?:api|access|secret|private|master|auth|license)?keys?$|^(?:master)?auth$|^cookie$/;
/** These may follow the word that tells, as in `SECRET_KEY_BASE`. */
const SUFFIX = /^(?:base|base64|b64|hash|hex|prod|production|staging|)$/;
/** These make a switch of the name, as in `MYSQL_ALLOW_EMPTY_PASSWORD`. */
const SWITCH = /^(?:allow|random|use|enable|disable|skip|no)$/;
const NO_CREDENTIAL =
  /(?:^|_)(?:(?:public|pub|site|cache|sort|primary|partition|routing|shard)_keys?|proxy_pass|secure_cookie|smtp_auth)$|^pwd$/;

const URL_PASSWORD = /:\/\/[^\s/:@]*:([^\s@]{0,256})@/g;
/** Like `--password=x` or `;Password=x`, and like `--requirepass x`. */
const SETTING = /(?<![\w.-])([\w.-]+)=["']?([^\s;&"']*)/g;
const OPTION = /(?<!\S)(--[\w-]+)(?=\s|$)\s*["']?(?!--)([^\s"']*)/g;

/** Bounds the work on a client's text. Only its end tells. */
const MAX_LENGTH = 200;

export function namesCredential(name: string): boolean {
  const words = name
    .slice(-MAX_LENGTH)
    .replace(/([a-z])([A-Z])/g, "$1_$2")
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .map((word) => (SUFFIX.test(word) ? "" : word.replace(/\d+$/, "")))
    .filter(Boolean);
  if (NO_CREDENTIAL.test(words.join("_")) || words.some((word) => SWITCH.test(word))) return false;
  return CREDENTIAL.test(words.at(-1) ?? "");
}

/** True if a credential follows this text, as after `postgres://app:`, `--password=` or `token: `. */
export function precedesCredential(text: string): boolean {
  const end = text.slice(-MAX_LENGTH);
  if (/:\/\/[^\s/:@]*:$/.test(end)) return true;
  return namesCredential(/([\w.-]+)["']?(?:\s*[=:]\s*|\s+)["']?$/.exec(end)?.[1] ?? "");
}

/** Returns the credentials inside a text, by the name of their option or the number of their URL. */
export function credentialsIn(text: string): ReadonlyMap<string, string> {
  const named = [...text.matchAll(SETTING), ...text.matchAll(OPTION)].filter(([, name = ""]) =>
    namesCredential(name),
  );
  return new Map([
    ...named.map(([, name = "", value = ""]) => [name, value] as const),
    ...[...text.matchAll(URL_PASSWORD)].map(([, value = ""], at) => [`URL ${at}`, value] as const),
  ]);
}
