import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { lacksProgram } from "../../../../test/lib/machine.ts";
import { textOf } from "./archives.ts";
import { debianContents } from "./contents.ts";
import { smallSkep } from "./testing.ts";

const lacksPerl = lacksProgram("perl");

test.skipIf(lacksPerl)("the package adds skepd to the exemptions of needrestart", () => {
  const { control, data } = debianContents(smallSkep(), undefined);
  const file = "etc/needrestart/conf.d/skep.conf";
  const input = `use strict;
    my %nrconf = (override_rc => { qr(^docker) => 0 });
    ${textOf(data, file)}
    my %restarts = %{$nrconf{override_rc}};
    for my $unit (@ARGV) { print "$unit " if grep { $unit =~ $_ && !$restarts{$_} } keys %restarts }`;
  const units = ["docker.service", "skepd.service", "ssh.service"];
  const exempt = execFileSync("perl", ["-", ...units], { input, encoding: "utf8" });
  expect(exempt).toBe("docker.service skepd.service ");
  expect(textOf(control, "conffiles")).toContain(`/${file}\n`);
});
