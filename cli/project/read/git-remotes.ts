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
