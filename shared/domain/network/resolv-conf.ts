/** Reads the host's resolvers from resolv.conf(5). */

/** Returns the addresses as they are written, so a link-local one keeps its zone (`%eth0`). */
export function nameServersOf(resolvConf: string): readonly string[] {
  return resolvConf.split("\n").flatMap((line) => {
    const match = /^\s*nameserver\s+(\S+)/.exec(line);
    return match?.[1] === undefined ? [] : [match[1]];
  });
}
