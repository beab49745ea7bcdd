/** Says why nft refused Skep's rules, and what to install. */

/** That of Ubuntu 22.04. */
const OLDEST_NFT = "1.0.2";
/** How nft prints the kernel's refusals. Its own come before the kernel is asked. */
const FROM_KERNEL = /Could not process rule|Netlink socket|cache initialization failed/i;
const SHOWN_CHARACTERS = 120;

/**
 * @param stderr of `nft --check`: each error is followed by the refused command
 * @param versionText of `nft --version`
 * @param kernel such as `5.15.0-91-generic`
 */
export function describeNftRefusal(stderr: string, versionText: string, kernel: string): string {
  const version = /\d+\.\d+\.\d+/.exec(versionText)?.[0];
  const nft = `nftables ${version ?? "of an unknown version"}`;
  const [first = "", ...others] = stderr.trim().split("\n");
  const command = others.find((line) => line.startsWith("add ")) ?? "";
  const error = first.replace(/^.*?Error: /, "") || "no reason given";
  const rule = command.replace(/ skep_trial_\d+/, " skep").slice(0, SHOWN_CHARACTERS);
  const why = rule === "" ? error : `${error}, at "${rule}"`;
  if (/not permitted/.test(error)) {
    return `${nft} may not change this host's rules (${error}): give skepd CAP_NET_ADMIN`;
  }
  if (FROM_KERNEL.test(error)) {
    return (
      `Linux ${kernel} refuses Skep's rules from ${nft} (${why}): install a kernel with all ` +
      "modules of nf_tables, or reboot if the kernel was upgraded"
    );
  }
  const isOld =
    version === undefined || version.localeCompare(OLDEST_NFT, "en", { numeric: true }) < 0;
  const wanted = isOld ? `nftables ${OLDEST_NFT} or later` : "a newer nftables";
  return `${nft} refuses Skep's rules (${why}): install ${wanted}, then restart skepd`;
}
