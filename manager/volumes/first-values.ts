/**
 * Finds the variables that a database's image reads only at its first start. Its data keep that user
 * and password, whatever the variables say later.
 */

import { hash } from "node:crypto";
import { databaseOfFolder } from "../../shared/domain/images/databases.ts";
import type { Secret } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { variablesOf } from "../../shared/domain/specs/spec-parts.ts";
import type { ConfigId, SecretId } from "../../shared/util/ids.ts";
import type { ReadTx } from "../store/types.ts";
import { databaseServedBy } from "./mounts/twins.ts";

export interface FirstStart {
  readonly database: string;
  /** Without `_FILE`. */
  readonly variables: RegExp;
  /** Changes a password in the running database. */
  readonly step: string;
}

const FIRST_STARTS: readonly FirstStart[] = [
  {
    database: "PostgreSQL",
    variables: /^POSTGRES(?:QL)?_(?:(?:POSTGRES_)?PASSWORD|USER(?:NAME)?|DB|DATABASE)$/,
    step: "ALTER ROLE name PASSWORD '…' in psql",
  },
  {
    database: "MySQL",
    variables: /^(?:MYSQL|MARIADB)_(?:(?:ROOT_)?PASSWORD(?:_HASH)?|USER|DATABASE)$/,
    step: "ALTER USER name IDENTIFIED BY '…'",
  },
  {
    database: "MongoDB",
    variables: /^MONGO(?:DB)?_(?:INITDB_)?(?:ROOT_)?(?:PASSWORD|USER(?:NAME)?)$/,
    step: "db.changeUserPassword(name, '…') in mongosh",
  },
  {
    database: "RabbitMQ",
    variables: /^RABBITMQ_DEFAULT_(?:USER|PASS)$/,
    step: "rabbitmqctl change_password name '…'",
  },
];

export function firstStartOf(variable: string): FirstStart | undefined {
  return FIRST_STARTS.find(({ variables }) => variables.test(variable.replace(/_FILE$/, "")));
}

/**
 * Returns a digest of each such variable's value, by the variable's name. A client has the same
 * variables, so only the server's count.
 * @param target where it writes, which tells an image that is built on a database's
 * @param renewed secrets whose new data the service is going to get
 */
export function firstValuesOf(
  tx: ReadTx,
  spec: ServiceSpec,
  target: string,
  renewed: readonly Secret[] = [],
): Readonly<Record<string, string>> {
  const server = databaseServedBy(spec);
  const entries = [...variablesOf(spec)].flatMap(([name, text]) => {
    const first = firstStartOf(name);
    if (!first || ![server, databaseOfFolder(target)?.name].includes(first.database)) return [];
    const value = name.endsWith("_FILE") ? textAt(tx, spec, text, renewed) : text;
    return value ? [[name, hash("sha256", value)]] : [];
  });
  return Object.fromEntries(entries);
}

/** The images' scripts drop the line breaks at a file's end. */
function textAt(
  tx: ReadTx,
  spec: ServiceSpec,
  path: string,
  renewed: readonly Secret[],
): string | undefined {
  const { Secrets = [], Configs = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  const isAt = (folder: string, name = ""): boolean => path === name || path === folder + name;
  const secret = Secrets.find((one) => isAt("/run/secrets/", one.File?.Name ?? one.SecretName));
  const config = Configs.find((one) => isAt("/", one.File?.Name ?? one.ConfigName));
  const file = secret
    ? (renewed.find((one) => one.spec.Name === secret.SecretName) ??
      tx.get("secret", secret.SecretID as SecretId))
    : config && tx.get("config", config.ConfigID as ConfigId);
  return file && new TextDecoder().decode(file.data).replace(/\n+$/, "");
}
