/** Guesses from the host's rules which of the edge's ports its firewall keeps closed. */
import { isTakenBeforeInput, listsPort } from "./prerouting.ts";

const OWN_TABLE = /^table \w+ skep(?:_\w+)? \{\n.*?^\}/gms;
const CHAIN = /^\tchain \S+ \{\n(.*?)^\t\}/gms;
const REFUSES_ALL = /^(?:counter packets \d+ bytes \d+ )?(?:drop|reject|xt target "?REJECT)/;
const OPENS = /\bdport (\{[^}]*\}|\S+) .*\baccept\b/g;
/** Matches a rule that refuses a port to all senders, on every device or on an Ethernet card. */
const CLOSES =
  /^\s*(?:iif(?:name)? (?:!= "lo"|"e[nt]\S*") )?(?:meta l4proto tcp |ip protocol tcp )?tcp dport (\{[^}]*\}|\S+) (?:counter packets \d+ bytes \d+ )?(?:drop|reject|xt target "?REJECT)/gm;
/** The listing does not show the ports of such a rule. */
const OPENS_UNSEEN = /(?:\bmultiport\b|\bdport @).*\baccept\b|\bdport vmap\b/;
const NAMES_SENDERS = /\bsaddr\b|\bmatch-set\b|\b(?:recent|connlimit|hashlimit|geoip)\b|"set"/;
const ACCEPTS_SENDERS = /(?:\bsaddr\b|\bmatch-set\b|\bgeoip\b|"set").*\baccept\b/;
const NAMES_NEIGHBOURS =
  /\bsaddr (?:\{ )?(?:10\.|127\.|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|172\.(?:1[6-9]|2\d|3[01])\.|192\.168\.|f[c-e]\w\w:|::1\b)/;
/** Matches a rule for certain ports, for loopback, or for another protocol than TCP, such as VRRP. */
const IS_FOR_OTHER_TRAFFIC =
  /dport|icmp|\b(?:l4proto|protocol|nexthdr) (?!!=|tcp\b|6\b|\{[^}]*\btcp\b)|\biif(?:name)? "lo"/;
const COUNTS_REFUSALS = /\bcounter packets \d+ .*\b(?:drop|reject)\b/i;
const SSH_CHAIN = /^\tchain \S*ssh\S* \{\n.*?^\t\}/gims;

/** @param ruleset output of `nft --terse list ruleset`, which also shows the rules of iptables */
export function closedPorts(ruleset: string, ports: readonly number[]): readonly number[] {
  const foreign = ruleset.replaceAll(OWN_TABLE, "");
  const refused = refusedAtInput(foreign, ports);
  return ports.filter((port) => refused.includes(port) || isTakenBeforeInput(foreign, port));
}

/**
 * True if a port that looks closed may be open to some visitors, such as a CDN. An exception for a
 * private network does not count, because it is usually meant for the other nodes.
 */
export function admitsSomeVisitors(ruleset: string, port: number): boolean {
  if (isTakenBeforeInput(ruleset.replaceAll(OWN_TABLE, ""), port)) return false;
  return rulesForVisitors(ruleset).some(
    (rule) =>
      ACCEPTS_SENDERS.test(rule) &&
      !NAMES_NEIGHBOURS.test(rule) &&
      !IS_FOR_OTHER_TRAFFIC.test(rule),
  );
}

/**
 * True if a rule may keep some visitors from the port on purpose, as a ban or an allowlist does.
 * @param earlier a ban whose counter is the same as in this listing has refused nobody since
 */
export function picksVisitors(ruleset: string, port: number, earlier = ""): boolean {
  const idle = new Set(earlier.split("\n").filter((rule) => COUNTS_REFUSALS.test(rule)));
  return rulesForVisitors(ruleset).some((rule) => {
    if (idle.has(rule)) return false;
    const [, ports] = /\bdports? (\{[^}]*\}|\d\S*)/.exec(rule) ?? [];
    if (ports === undefined)
      return NAMES_SENDERS.test(rule) && /\b(?:drop|reject|goto|multiport|dport)\b/i.test(rule);
    const picks = NAMES_SENDERS.test(rule) || /\b(?:daddr|iif(?:name)?) .*\baccept\b/.test(rule);
    return picks && listsPort(ports, port);
  });
}

function rulesForVisitors(ruleset: string): readonly string[] {
  return ruleset.replaceAll(OWN_TABLE, "").replaceAll(SSH_CHAIN, "").split("\n");
}

/**
 * A port counts as open if any rule accepts it, because following every jump and condition would
 * take a firewall's whole logic.
 */
function refusedAtInput(foreign: string, ports: readonly number[]): readonly number[] {
  const chains = [...foreign.matchAll(CHAIN)].map(([, body = ""]) => body.trim());
  const deniesByDefault = chains.some((body) => {
    const lastRule = body.split("\n").at(-1)?.trim() ?? "";
    return /\bhook input\b/.test(body) && (/policy drop/.test(body) || REFUSES_ALL.test(lastRule));
  });
  const entering = chains.filter((body) => /\bhook input\b/.test(body)).join("\n");
  const rules = foreign.replaceAll(/^.*\budp dport\b.*$/gm, "");
  if (OPENS_UNSEEN.test(rules)) return [];
  return ports.filter(
    (port) => (deniesByDefault || hasRule(entering, CLOSES, port)) && !hasRule(rules, OPENS, port),
  );
}

/** @param form captures a rule's port, range or list */
function hasRule(rules: string, form: RegExp, port: number): boolean {
  return [...rules.matchAll(form)].some(([, listed = ""]) => listsPort(listed, port));
}
