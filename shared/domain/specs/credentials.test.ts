import { expect, test } from "vitest";
import { namesCredential, precedesCredential } from "./credentials.ts";

const names = (text: string): string[] => text.trim().split(/\s+/);

test.each(
  names(`POSTGRES_PASSWORD PGPASSWORD MYSQL_PWD DB_PASS PW SECRET_KEY SECRET_KEY_BASE APP_KEYS APIKEY
    GITHUB_TOKEN JWT_SECRET AWS_SECRET_ACCESS_KEY DB_PASSWORD_2 ADMIN_PASSWORD_HASH apiKey
    spring.datasource.password --requirepass NEO4J_AUTH REDIS_AUTH RABBITMQ_ERLANG_COOKIE JWT_SALT`),
)("%s is a credential", (name) => expect(namesCredential(name)).toBe(true));

test.each(
  names(`PASSWORD_FILE KEYBOARD KEYBOARD_LAYOUT MONKEY BYPASS COMPASS KEYCLOAK_URL TOKEN_TTL MAX_TOKENS
    KEY_PREFIX PASSWORD_MIN_LENGTH MYSQL_ALLOW_EMPTY_PASSWORD MYSQL_RANDOM_ROOT_PASSWORD SSH_PUBLIC_KEY
    CACHE_KEY PROXY_PASS PWD SECRETARY TOKENIZER AWS_ACCESS_KEY_ID
    ENABLE_AUTH SMTP_AUTH SESSION_SECURE_COOKIE COOKIE_DOMAIN SALT_ROUNDS`),
)("%s is no credential", (name) => expect(namesCredential(name)).toBe(false));

test.each([
  ["postgres://app:", true],
  ["redis://:", true],
  ["redis-server --requirepass ", true],
  ['user: ada\n"token": "', true],
  ["Server=db;Password=", true],
  ["postgres://", false],
  ["--password-file=", false],
  ["password", false],
])("after %j a credential follows: %s", (text, follows) => {
  expect(precedesCredential(text)).toBe(follows);
});
