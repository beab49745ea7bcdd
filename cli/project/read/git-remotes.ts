/** Gives all spellings of a git remote one name, which has no credentials. */
import { MAX_REMOTE_LENGTH, MAX_REMOTES } from "../../../shared/domain/api/stack.ts";

/** @param lines of `git remote --verbose`. The remote `origin` comes first in the result. */
export function remotesIn(lines: readonly string[]): readonly string[] {
  const urls = [...lines.filter((line) => line.startsWith("origin\t")), ...lines].flatMap(
    (line) => /\t(.*) \(fetch\)/.exec(line)?.[1] ?? [],
  );
  const names = new Set(urls.flatMap((url) => remoteName(url) ?? []));
  return [...names].filter(({ length }) => length <= MAX_REMOTE_LENGTH).slice(0, MAX_REMOTES);
}

/** Returns `host/path` or an absolute path. Drops a URL in which a password could hide. */
function remoteName(url: string): string | undefined {
  const bare = (path: string): string => path.replace(/\/*(\.git)?\/*$/, "");
  const path = /^(?:file:\/\/)?(\/[^?#]*)$/.exec(url)?.[1];
  if (path !== undefined) return bare(path) || undefined;
  // Either a password has a ? or a #, or a query has an @.
  if (/[?#].*@/.test(url)) return undefined;
  const isUrl = /^[\w+]+:\/\//.test(url);
  const place = url.replace(/^[\w+]+:\/\/|[?#].*/g, "").replace(/^.*@/, "");
  const form = isUrl ? /^([\w.-]+|\[[\w:]+\])(?::\d*)?\/(.*)$/ : /^([\w.-]+|\[[\w:]+\]):(.*)$/;
  const [, host, rest = ""] = form.exec(place.toLowerCase()) ?? [];
  if (host === undefined || !/^[\w.~%+/-]+$/.test(rest)) return undefined;
  // GitHub, GitLab, Azure DevOps and Bitbucket's server have other hosts or paths for ssh.
  const within = rest.replace(/^\/*((v3|scm)\/(?=.*\/))?/, "").replace("/_git/", "/");
  return bare(`${host.replace(/^(alt)?ssh\./, "")}/${within}`);
}

/** True for remotes with the same path, if one's host looks like an ssh alias of the other's. */
export function differByAlias(one: string, other: string): boolean {
  const [[host, path], [otherHost, otherPath]] = [one.split(/\/(.*)/), other.split(/\/(.*)/)];
  if (!host || !otherHost || path !== otherPath) return false;
  return mayStandFor(host, otherHost) || mayStandFor(otherHost, host);
}

/** Only the machine that has an alias could resolve it. For github.com: `work`, `github.com-ada`, `ada.github.com`. */
function mayStandFor(alias: string, host: string): boolean {
  const isDomainOrAddress = /\.([a-z]+|\d+)$|^\[/.test(alias);
  const name = /([\w-]+)\.[a-z]+$/.exec(host)?.[1];
  return !isDomainOrAddress || (name !== undefined && alias.split(".").includes(name));
}
