/** Adds pgbench and a program that writes through `mmap` to the image `pg` of test/features/volumes/entrusted. */

import type { Host } from "../../lib/hosts.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

/** Beside pgbench's own transactions, it inserts rows and prints each one's id after the commit. */
const BENCH = `#!/bin/sh
cat >/tmp/rows.sql <<'END'
\\set id random(1, 1000000000000000)
insert into written values (:id);
\\shell echo acknowledged :id
END
until pgbench -h db -i -q; do sleep 0.5; done
while :; do
  timeout 20 pgbench -h db -n -c 2 -R 40 -T 10 -b tpcb-like -f /tmp/rows.sql
  sleep 0.2
done
`;

const SYSCALLS = process.arch === "arm64" ? { mmap: 222, read: 63 } : { mmap: 9, read: 0 };

/**
 * Appends records to a mapped file of a fixed size. A write to a page that is dirty already changes
 * neither the file's size nor its times, so rsync's default check misses it. Perl has no pointers,
 * so the kernel copies each record from a pipe into the mapping.
 */
const MAP_ROWS = `#!/usr/bin/perl
$| = 1;
$SIG{TERM} = sub { $ends = 1 };
($size, $width) = (8 << 20, 32);
open(FILE, -e "/pages/rows" ? "+<" : "+>", "/pages/rows") or die "open: $!";
truncate(FILE, $size) if -s FILE != $size;
sysread(FILE, $old, $size);
$at = index($old, "\\0");
$base = syscall(${SYSCALLS.mmap}, 0, $size, 3, 1, fileno(FILE), 0);
die "mmap: $!" if $base == -1;
pipe(OUT, IN);
$run = sprintf("%06x%06x", rand(1 << 24), rand(1 << 24));
until ($ends) {
  $id = "$run-" . ++$n;
  syswrite(IN, sprintf("%-31s\\n", $id));
  syscall(${SYSCALLS.read}, fileno(OUT), $base + $at, $width) == $width or die "read: $!";
  $at += $width;
  print "acknowledged $id\\n";
  select(undef, undef, undef, 0.05);
}
`;

export function loadImage(hosts: readonly Host[]): Promise<void> {
  return loadPostgresImage(hosts, {
    programs: ["/usr/lib/postgresql/15/bin/pgbench", "/usr/bin/perl"],
    scripts: { bench: BENCH, "map-rows": MAP_ROWS },
  });
}
