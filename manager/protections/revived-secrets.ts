/** The rule against the return of a secret's data that `skep secret set` has replaced. */

import type { Secret } from "../../shared/domain/objects.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { sh } from "../../shared/util/command-line.ts";
import {
  type ChangeRule,
  type ClientChange,
  eachService,
  renewedSecrets,
} from "../judge/change.ts";
import { earlierData, revivedSecrets, rotationAfter } from "./rotated-secrets.ts";

export const ROTATED_SECRET: ChangeRule = {
  id: "rotated-secret",
  verdict: "asks",
  protects: "a secret that may have leaked",
  finds: "bring back data of a secret that `skep secret set` has replaced",
  instead: "deploy with the new data in the secret's file",
  check(change) {
    if (change.intent === "values") return [];
    const renewed = renewedSecrets(change);
    const ofServices = eachService(["rollback"], ({ name, asked, stored }) =>
      revivedSecrets(change.before, asked, stored)
        .filter(({ spec }) => !renewed.some((one) => one.spec.Name === spec.Name))
        .map(({ spec }) => ({
          text: `${name} would get ${earlierData(spec)}`,
          ahead: DEPLOY_INSTEAD,
        })),
    );
    const revived = renewed.filter((secret) => rotationAfter(change.before, secret) !== undefined);
    return [...revived.map((secret) => harmOf(secret, change)), ...ofServices(change)];
  },
};

const DEPLOY_INSTEAD = "To keep the new data, deploy the earlier version's files with them instead";

function harmOf({ spec }: Secret, { intent }: ClientChange): Harm {
  const { Name: name = "" } = spec;
  const subject = { kind: "secret", name } as const;
  if (intent === "rollback")
    return { ...subject, text: `the stack would get ${earlierData(spec)}`, ahead: DEPLOY_INSTEAD };
  const update = "Put the new data into the secret's file";
  const set = sh`skep secret set ${name} FILE`;
  const ahead = {
    skep: `${update} or variable`,
    docker: `${update}. To deploy the earlier data anyway, first run \`${set}\``,
  };
  return { ...subject, text: `this deploy has ${earlierData(spec)}`, ahead };
}
