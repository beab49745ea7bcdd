/**
 * Follows a visitor's first packet through the host's prerouting chains. What these drop or divert
 * never reaches HAProxy, whatever the input chains accept.
 */

type Chains = ReadonlyMap<string, string>;
/** `passed` means that at least some visitors get through. */
type Fate = "taken" | "passed" | "undecided";

const IPV4_TABLE = /^table (?:ip|inet) (\S+) \{\n(?!\tflags dormant)(.*?)^\}/gms;
const CHAIN = /^\tchain (\S+) \{\n(.*?)^\t\}/gms;
/** An engine diverts the ports that were published on purpose, as Swarm's are during a migration. */
const OF_ENGINE = /^(?:docker|netavark|cni)/i;
const REMARKS = /\bcomment "[^"]*"|xt match "?comment"?|\bcounter packets \d+ bytes \d+/g;
const RULE =
  /^(.*?)\s(?:xt target "?)?(accept|return|jump|goto|drop|reject|redirect|dnat|tproxy)\b(?!;)(.*)/i;
const PORTS = /\b(?:tcp|th) dport (\{[^}]*\}|[\d-]+)/;
const FITS_NO_VISITOR =
  /\biif(?:name)? "(?:lo"|docker)|(?<![{,=] )\b(?<!-)icmp(?:v6)?\b|\budp [sd]port\b|\bct state (?!!|\{|\S*new)/;
const FITS_ALL_VISITORS = [
  PORTS,
  /\biif(?:name)? (?:!= "lo"|"e[nt]\S*")/,
  /\b(?:meta l4proto|ip protocol) tcp\b/,
  /\bmeta nfproto ipv4\b/,
  /\bfib daddr type local\b/,
  /\bct state \S*new\S*/,
  /\btcp flags (?:& \([^)]*\) == syn|syn(?: \/ \S+)?)/,
];

/** @param ruleset output of `nft --terse list ruleset`, without Skep's own tables */
export function isTakenBeforeInput(ruleset: string, port: number): boolean {
  return foreignBlocks(ruleset, IPV4_TABLE).some(([, table]) => {
    const chains = new Map(foreignBlocks(table, CHAIN));
    const hooked = [...chains.values()].filter((body) => /\bhook prerouting\b/.test(body));
    return hooked.some((body) => fateIn(body, chains, port) === "taken");
  });
}

/** @param listed is a port, a range or a list of both */
export function listsPort(listed: string, port: number): boolean {
  return [...listed.matchAll(/(\d+)(?:-(\d+))?/g)].some(
    ([, low, high = low]) => Number(low) <= port && port <= Number(high),
  );
}

function foreignBlocks(text: string, form: RegExp): readonly (readonly [string, string])[] {
  return [...text.matchAll(form)]
    .map(([, name = "", body = ""]) => [name, body] as const)
    .filter(([name]) => !OF_ENGINE.test(name));
}

/** The recursion ends, because the kernel refuses jumps that form a loop. */
function fateIn(chain: string, chains: Chains, port: number): Fate {
  for (const line of chain.replaceAll(REMARKS, "").split("\n")) {
    const [, conditions = "", word, target = ""] = RULE.exec(line) ?? [];
    // A map of verdicts may accept anyone.
    if (/\bvmap\b/.test(line)) return "passed";
    if (word === undefined) continue;
    const [action, visitors] = [word.toLowerCase(), visitorsWith(conditions, port)];
    if (visitors === "none") continue;
    if (action === "return") return "undecided";
    if (action === "accept" || (action === "redirect" && keepsPort(target, port))) return "passed";
    const isJump = action === "jump" || action === "goto";
    const fate = isJump ? fateIn(chains.get(target.trim()) ?? "", chains, port) : "taken";
    if (fate === "taken" && visitors === "some") continue;
    if (fate !== "undecided" || action === "goto") return fate;
  }
  return "undecided";
}

/** Any other condition, such as an address or a rate, fits only some visitors. */
function visitorsWith(conditions: string, port: number): "all" | "some" | "none" {
  const [, listed] = PORTS.exec(conditions) ?? [];
  if (listed !== undefined && !listsPort(listed, port)) return "none";
  if (FITS_NO_VISITOR.test(conditions)) return "none";
  const others = FITS_ALL_VISITORS.reduce((rest, form) => rest.replace(form, ""), conditions);
  return others.trim() === "" ? "all" : "some";
}

function keepsPort(target: string, port: number): boolean {
  return target.trim() === "" || listsPort(target, port);
}
