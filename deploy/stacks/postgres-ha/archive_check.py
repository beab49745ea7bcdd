#!/usr/bin/python3
"""
The service `archive`. It checks that the repository has the primary's commits, and tells the members
which backup is due, whether old ones must be removed, and what a new stack must restore.
"""
import collections
import datetime
import os
import re
import time

from repository import Archive, Failure, number_of, run, show_time, timeline_of
from web import serve

STACK = os.environ["PGBACKREST_STANZA"]
ROUND_SECONDS = 10
MAX_LAG_SECONDS = 60
# How long an election, the first backup's start, or the report of a gap may take.
GRACE_SECONDS = 120
RELIST_SECONDS = 3600
DAY_SECONDS = 86400
BACKUP_HOUR_UTC = 1
MAX_FAILURES = 3
SEE_LOGS = f"`skep logs {STACK}_db` says why."

Heartbeat = collections.namedtuple("Heartbeat", "at segment")


def refuse(text):
    print(text, flush=True)
    os._exit(1)


def parse_restore(source, target):
    """Returns None, or (source, seconds). The seconds are None for `latest`."""
    if not source and not target:
        return None
    if not re.fullmatch(r"\w[\w-]*", source):
        refuse(f"RESTORE_FROM is {source!r}; expected the name of the stack whose archive you want to restore.")
    if source == STACK:
        refuse(f"RESTORE_FROM names this stack. A restore goes into a new one, as in: skep up {STACK}2")
    if target == "latest":
        return source, None
    try:
        moment = datetime.datetime.fromisoformat(re.sub(r" ?UTC$", "Z", target.strip()))
    except ValueError:
        moment = None
    if moment is None or moment.tzinfo is None:
        refuse(f"RESTORE_TO is {target!r}; expected latest, or a time with its offset such as 2026-03-02 10:15:04+01.")
    return source, moment.timestamp()


def restore_line(source, seconds):
    """`archive.sh` reads this line, and keeps it in the restored database."""
    if seconds is None:
        # The volumes of a removed stack have an earlier `latest`, which must not count as this one.
        return f"{source} latest (for the service {os.environ['SERVICE_ID']})"
    return f"{source} {datetime.datetime.fromtimestamp(seconds, datetime.UTC).isoformat(' ')}"


def check_restore(source, seconds):
    """Returns False if the archive has not reached that time yet."""
    if Archive(STACK).exists:
        refuse(f"The repository has an archive of {STACK} already. Restore into a stack with a new name.")
    archive = Archive(source)
    if not archive.exists:
        refuse(f"RESTORE_FROM is {source!r}, but the repository has no archive of that stack.")
    backups = [one for one in archive.backups if seconds is None or one.ended_at < int(seconds)]
    reach = archive.reach(backups[-1]) if backups else None
    if reach is not None and (reach.missing is None if seconds is None else seconds <= archive.until(reach)):
        return True
    if reach is not None and reach.missing is None and 0 <= time.time() - seconds < GRACE_SECONDS:
        return False
    gap = f" The file {reach.missing} is missing." if reach is not None and reach.missing else ""
    refuse(f"RESTORE_TO is {os.environ['RESTORE_TO']!r}, which can't be restored.{gap} {archive.describe()}")


def restore_page(restore):
    """The first member asks for this page when all three are empty."""
    if restore is None:
        return 200, ""
    try:
        return (200, restore_line(*restore)) if check_restore(*restore) else (503, "")
    except Failure as failure:
        refuse(f"The repository can't be read: {failure}")


def due_backup(backups, now):
    last_night = now - (now - BACKUP_HOUR_UTC * 3600) % DAY_SECONDS
    if backups and backups[-1].began_at >= last_night:
        return ""
    has_recent_full = any(one.is_full and one.began_at >= last_night - 6 * DAY_SECONDS for one in backups)
    return "diff" if has_recent_full else "full"


def sql(*statements):
    commands = (f"--command={statement}" for statement in statements)
    return run("member", "psql", "--quiet", "--no-align", "--tuples-only", *commands).splitlines()


class Check:
    def __init__(self, restore):
        self.restore = restore
        # None until the first result, and "" while the archive is in order.
        self.fault = None
        self.due = ""
        # How often in a row the primary has failed at the work that was due.
        self.failures = 0
        self.unarchived = []
        self.has_seen_commit = False
        self.timeline = self.backup_at = None
        self.since = {}
        self.full_folders = {}
        self.read_at = self.relisted_at = time.monotonic()

    def note_outcome(self, has_failed):
        self.failures = self.failures + 1 if has_failed else 0
        return 200, ""

    def has_lasted(self, condition, holds):
        if not holds:
            self.since.pop(condition, None)
            return False
        return time.monotonic() - self.since.setdefault(condition, time.monotonic()) >= GRACE_SECONDS

    def lag(self):
        """Counts up to the start of this round, so that a slow listing is no lag."""
        unarchived = self.unarchived
        return max(0, self.read_at - unarchived[0].at) if unarchived else 0

    def beat(self):
        """Commits an empty transaction, so that a recovery can stop at any time, even on an idle database."""
        _, state = sql(
            "SELECT pg_current_xact_id()",
            """SELECT pg_walfile_name(pg_current_wal_insert_lsn()), system_identifier,
                 pg_read_file('restored', true), current_setting('archive_mode'),
                 EXISTS (SELECT FROM pg_stat_activity WHERE application_name = 'pgBackRest [backup]')
               FROM pg_control_system()""",
        )
        segment, system_id, restored, mode, is_backing_up = state.split("|")
        if self.restore is not None and restored != restore_line(*self.restore):
            refuse(f"{STACK} has a database already, so nothing was restored. A restore goes into a new stack.")
        if mode == "off":
            raise Failure("it runs without compose.archive.yaml")
        if not self.unarchived or self.unarchived[-1].segment != segment:
            self.unarchived.append(Heartbeat(time.monotonic(), segment))
        if timeline_of(segment) != self.timeline:
            # A new primary would begin to count archive_timeout from zero.
            sql("SELECT pg_switch_wal()")
            self.timeline = timeline_of(segment)
        return system_id, is_backing_up == "t"

    def note_archived(self, last):
        waiting = [one for one in self.unarchived if last is None or not covers(last, one.segment)]
        self.has_seen_commit |= len(waiting) < len(self.unarchived)
        self.unarchived = waiting

    def judge(self, archive, system_id, is_backing_up):
        """Returns the new `fault`, and sets `due`."""
        if archive.exists and archive.system_id != system_id:
            return f"The archive of {STACK} belongs to another database. Give this stack another repo1-path."
        self.due = "" if is_backing_up else due_backup(archive.backups, time.time())
        if not archive.backups:
            self.note_archived(archive.newest_segment() if archive.exists else None)
            if self.has_lasted("no backup", not is_backing_up or self.lag() > MAX_LAG_SECONDS):
                return f"The first backup fails. {SEE_LOGS}"
            return None if self.fault is None else "The archive has no backup yet."
        self.backup_at = archive.backups[-1].began_at
        segments, missing = archive.reach(archive.backups[-1])
        self.note_archived(segments[-1] if segments else None)
        # The wait lets `skep status` and notifications report the gap first.
        if self.has_lasted("gap", missing is not None) and not is_backing_up:
            self.due = self.due or "diff"
        if missing is not None:
            return f"The archive has a gap, because {missing} is missing. A new backup starts within minutes."
        if self.lag() > MAX_LAG_SECONDS:
            return f"The archive is stale: a commit has not arrived after {MAX_LAG_SECONDS} s. {SEE_LOGS}"
        if time.time() - self.backup_at > 2 * DAY_SECONDS:
            return f"The last backup is from {show_time(self.backup_at)}. {SEE_LOGS}"
        # A backup ends with the removal of old ones. If it has failed and yet exists, that part has failed.
        if self.failures > 0 and not self.due and not is_backing_up:
            self.due = "expire"
            if self.failures >= MAX_FAILURES:
                return f"Old backups can't be removed, so the repository keeps growing. {SEE_LOGS}"
        return "" if self.has_seen_commit else self.fault

    def next_fault(self):
        self.read_at = time.monotonic()
        try:
            state = self.beat()
        except Failure as failure:
            return self.without_primary(f"The primary's commits can't be checked: {failure}")
        self.has_lasted("no primary", False)
        # Storage providers charge for each request.
        if self.fault == "" and not (self.due or self.failures) and self.lag() < MAX_LAG_SECONDS - ROUND_SECONDS:
            return ""
        if self.read_at - self.relisted_at > RELIST_SECONDS:
            self.full_folders, self.relisted_at = {}, self.read_at
        try:
            archive = Archive(STACK, self.full_folders)
            fault = self.judge(archive, *state)
            self.full_folders = archive.full_folders()
            return fault
        except Failure as failure:
            self.due = ""
            return f"The repository can't be read: {failure}"

    def without_primary(self, fault):
        if not self.has_lasted("no primary", True):
            return self.fault
        if self.fault is not None:
            return fault
        # A restore or an update may take hours, so a task that has no result yet keeps waiting.
        print(fault, flush=True)
        self.has_lasted("no primary", False)
        return None

    def metrics(self):
        if self.fault is None:
            return 200, ""
        gauges = {
            "ok": ("1 if the archive is current and has no gap.", int(self.fault == "")),
            "lag_seconds": ("Age of the oldest commit that was not seen in the archive.", self.lag()),
            "backup_timestamp_seconds": ("When the newest backup began.", self.backup_at or 0),
        }
        lines = "# HELP postgres_archive_{0} {1}\n# TYPE postgres_archive_{0} gauge\npostgres_archive_{0} {2}\n"
        return 200, "".join(lines.format(name, *gauge) for name, gauge in gauges.items())


def covers(last, segment):
    return timeline_of(last) >= timeline_of(segment) and number_of(last) >= number_of(segment)


def main():
    restore = parse_restore(os.environ["RESTORE_FROM"], os.environ["RESTORE_TO"])
    check = Check(restore)
    serve({
        "/started": lambda: (503 if check.fault is None else 200, ""),
        "/current": lambda: (200 if check.fault == "" else 503, check.fault or ""),
        "/due": lambda: (200, check.due),
        "/succeeded": lambda: check.note_outcome(False),
        "/failed": lambda: check.note_outcome(True),
        "/restore": lambda: restore_page(restore),
        "/metrics": check.metrics,
    })
    print("Waiting for the database and its first backup.", flush=True)
    while True:
        fault = check.next_fault()
        if fault != check.fault:
            print(fault or "The archive is current.", flush=True)
        check.fault = fault
        time.sleep(ROUND_SECONDS if fault == "" else ROUND_SECONDS / 2)


if __name__ == "__main__":
    main()
