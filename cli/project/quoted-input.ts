/** Takes values out of what Compose and docker say of their input, because CI keeps such messages. */

import { HIDDEN } from "../../shared/domain/specs/private-fields.ts";
import { tellingParts } from "../../shared/domain/specs/quoted-values.ts";
import type { Project } from "./read/model.ts";

/** Each matches only the quoted input. The messages name the file's line or the field. */
const QUOTES: readonly RegExp[] = [
  // Env files.
  /(?<=unterminated quoted value ).*/g,
  /(?<=unexpected character .{3,8} in variable name ).*/g,
  /(?<=[Ii]nvalid template: ).*/g,
  /(?<=variable ').*(?=' (?:contains|has) white ?spaces)/g,
  /(?<=no variable name on line |invalid environment variable: ).*/g,
  // Interpolation.
  /(?<=You may need to escape any \$ with another \$\.\n)[\s\S]*\S/g,
  /(?<=invalid interpolation format for \S{1,500}: )".*"/g,
  // YAML takes a password for something else if it begins with `*`, `{` or `!`.
  /(?<=unknown anchor ').*(?=' referenced)/g,
  /(?<=map\[(?:string|interface \{\})\]interface \{\})\{.*\}/g,
  /(?<=!!\w{1,20} `)[^`]*(?=`)/g,
  // Flags of the docker CLI.
  /(?<=invalid argument ").*(?=" for "(?:-\w, )?--(?:env|mount|label|container-label|network|entrypoint|args))/g,
  // The address of a repository.
  /(?<=\bhttps?:\/\/)[^\s/@]+(?=@)/g,
];

export function withoutQuotedInput(message: string): string {
  return QUOTES.reduce((text, quote) => text.replace(quote, HIDDEN), message);
}

/** BuildKit prints each step with its arguments expanded. Maps their values back to `${NAME}`. */
export function buildArgumentNames({ services = {} }: Project): ReadonlyMap<string, string> {
  const all = Object.values(services);
  const images = all.map(({ image = "" }) => image).join(" ");
  const names = all
    .flatMap(({ build }) => Object.entries(build?.args ?? {}))
    .flatMap(([name, value]) =>
      // The output comes line by line.
      (value ?? "")
        .split("\n")
        .flatMap((line) => tellingParts(name, line.trim()))
        .map((part) => [part, `\${${name}}`] as const),
    );
  return new Map(names.filter(([value]) => !images.includes(value)));
}
