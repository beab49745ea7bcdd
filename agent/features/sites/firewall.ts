/** Guesses from the host's rules which of the edge's ports its firewall keeps closed. */

const CHAIN = /^\tchain \S+ \{\n(.*?)^\t\}/gms;
const REFUSES_ALL = /^(?:counter packets \d+ bytes \d+ )?(?:drop|reject|xt target "?REJECT)/;
const OPENS = /\bdport (\{[^}]*\}|\S+) .*\baccept\b/g;

/**
 * A port counts as open if any rule accepts it, because following every jump and condition would
 * take a firewall's whole logic.
 *
 * @param ruleset output of `nft --terse list ruleset`, which also shows the rules of iptables
 */
export function closedPorts(ruleset: string, ports: readonly number[]): readonly number[] {
  const chains = [...ruleset.matchAll(CHAIN)].map(([, body = ""]) => body.trim());
  const deniesByDefault = chains.some((body) => {
    const lastRule = body.split("\n").at(-1)?.trim() ?? "";
    return /\bhook input\b/.test(body) && (/policy drop/.test(body) || REFUSES_ALL.test(lastRule));
  });
  if (!deniesByDefault) return [];
  const rules = ruleset.split("\n").filter((line) => !/\budp dport\b/.test(line));
  const ranges = [...rules.join("\n").matchAll(OPENS)].flatMap(([, listed = ""]) => [
    ...listed.matchAll(/(\d+)(?:-(\d+))?/g),
  ]);
  return ports.filter(
    (port) => !ranges.some(([, low, high = low]) => Number(low) <= port && port <= Number(high)),
  );
}
