/** Reads the host's resolvers from resolv.conf(5). */

/** Link-local addresses keep their zone. */
export function nameServersOf(resolvConf: string): readonly string[] {
  return resolvConf.split("\n").flatMap((line) => {
    const match = /^\s*nameserver\s+(\S+)/.exec(line);
    return match?.[1] === undefined ? [] : [match[1]];
  });
}
