/** Makes the SFTP server of the backups' machine slow, and lets it hang. */
import { renameSync } from "node:fs";
import type { Machine } from "../../../lib/hosts/machines.ts";

const SERVER = "/usr/lib/openssh/sftp-server";
const PACE = "/run/storage-pace";

/** Passes the requests on: all at once, 1 MB a second, or none. */
const THROTTLE = `#!/usr/bin/perl
open my $server, "|-", "${SERVER}.real", @ARGV or die;
select $server; $| = 1;
sub pace { open my $file, "<", "${PACE}" or return "fast"; return <$file> // "" }
while (my $bytes = sysread STDIN, my $part, 65536) {
  my $pace;
  select undef, undef, undef, 0.2 while ($pace = pace()) eq "hanging";
  # Left alone, slow storage hangs for 8 s of each 50.
  select undef, undef, undef, 0.2 while $pace eq "slow" && time % 50 < 8;
  select undef, undef, undef, $bytes / 1e6 if $pace ne "fast";
  print $server $part;
}
close $server;
`;

export function throttle(storage: Machine): void {
  renameSync(storage.file(SERVER), storage.file(`${SERVER}.real`));
  storage.write(SERVER, THROTTLE, 0o755);
}

export function setPace(storage: Machine, pace: "fast" | "slow" | "hanging"): void {
  storage.write(PACE, pace);
}
