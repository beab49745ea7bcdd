#!/usr/bin/python3
"""Reads an archive in pgBackRest's repository. As a command, it prints the times that one can restore."""
import collections
import ctypes
import datetime
import json
import math
import pathlib
import re
import subprocess
import sys
import tempfile
import time

SEGMENT_BYTES = 16 << 20
SEGMENTS_PER_FOLDER = 256
# pgBackRest 2.55 repeats no request after these answers. `info` prints them, and exits with 0.
ASKS_FOR_PATIENCE = re.compile(rb"HTTP request failed with (408|429)")
RETRY_SECONDS = (1, 2, 4, 8, 15)

Backup = collections.namedtuple("Backup", "is_full began_at ended_at first_segment")
# The WAL after a backup, as far as it is whole. `missing` names the next file, if later ones exist.
Reach = collections.namedtuple("Reach", "segments missing")


class Failure(Exception):
    pass


def run_once(command):
    try:
        return subprocess.run(command, capture_output=True, timeout=60)
    except subprocess.TimeoutExpired:
        raise Failure(f"{command[0]} got no answer for 60 s") from None


def run(*command, is_text=True):
    done = run_once(command)
    for seconds in RETRY_SECONDS:
        if not ASKS_FOR_PATIENCE.search(done.stderr + done.stdout):
            break
        time.sleep(seconds)
        done = run_once(command)
    if done.returncode != 0:
        raise Failure(summary((done.stderr or done.stdout).decode(errors="replace")))
    return done.stdout.decode(errors="replace") if is_text else done.stdout


def summary(error):
    if "\ufffd" in error or "CryptoError" in error:
        return "its files can't be decrypted with this repo1-cipher-pass"
    if "RFC-2818" in error:
        return "pgBackRest 2.55 takes no bucket with a dot in its name. Use another bucket"
    return error.strip().partition("\n")[0].rstrip(":")


def show_time(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).strftime("%F %T+00")


def timeline_of(segment):
    return int(segment[:8], 16)


def number_of(segment):
    return int(segment[8:16], 16) * SEGMENTS_PER_FOLDER + int(segment[16:], 16)


def unpack(file, packed):
    """pgBackRest unpacks a segment only for a database. The library comes with it."""
    if not file.endswith(".zst"):
        raise Failure(f"{file} has another compress-type; expected zst")
    segment = ctypes.create_string_buffer(SEGMENT_BYTES)
    room, size = ctypes.c_size_t(SEGMENT_BYTES), ctypes.c_size_t(len(packed))
    if ctypes.CDLL("libzstd.so.1").ZSTD_decompress(segment, room, packed, size) != SEGMENT_BYTES:
        raise Failure(f"{file} is damaged")
    return segment.raw


def last_commit_in(name, segment):
    """Returns its time in seconds, or None."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, name).write_bytes(segment)
        # pg_waldump fails at a record that continues in the next segment, after it has printed the others.
        dump = subprocess.run(
            ["env", "TZ=UTC", "pg_waldump", "--rmgr=Transaction", name], cwd=folder, capture_output=True, errors="replace",
        )
    times = re.findall(r"desc: COMMIT (\S+ \S+) UTC", dump.stdout)
    return datetime.datetime.fromisoformat(f"{max(times)}+00:00").timestamp() if times else None


class Archive:
    """One stack's backups and WAL. It reads each part of the repository once."""

    def __init__(self, name, full_folders=()):
        self.name = name
        self.folders = dict(full_folders)
        self.commits = {}
        [info] = json.loads(self.pgbackrest("info", "--output=json"), strict=False)
        [status] = (repository["status"] for repository in info["repo"])
        if status["code"] == 99:
            raise Failure(summary(status["message"]))
        self.exists = bool(info["db"])
        self.system_id = str(info["db"][-1]["system-id"]) if self.exists else None
        self.path = f"archive/{name}/{info['archive'][-1]['id']}" if self.exists else None
        self.backups = [
            Backup(one["type"] == "full", one["timestamp"]["start"], one["timestamp"]["stop"], one["archive"]["start"])
            for one in info["backup"]
        ]

    def pgbackrest(self, *arguments, is_text=True):
        options = ("--io-timeout=5", "--log-level-console=off", "--log-level-stderr=error")
        return run("pgbackrest", f"--stanza={self.name}", *options, *arguments, is_text=is_text)

    def list(self, folder=""):
        """Maps the names in a folder to their files, which add a checksum to a segment's name."""
        if folder not in self.folders:
            files = json.loads(self.pgbackrest("repo-ls", "--output=json", f"{self.path}/{folder}".rstrip("/")))
            self.folders[folder] = {re.sub(r"-[0-9a-f]{40}(\.(gz|zst|lz4|bz2))?$", "", file): file for file in files}
        return self.folders[folder]

    def full_folders(self):
        """These get no more segments, so a later reading need not list them again."""
        return {
            folder: files for folder, files in self.folders.items()
            if sum(len(name) == 24 for name in files) == SEGMENTS_PER_FOLDER
        }

    def newest_segment(self):
        for folder in sorted(filter(re.compile("[0-9A-F]{16}").fullmatch, self.list()), reverse=True):
            if segments := [name for name in self.list(folder) if len(name) == 24]:
                return max(segments)
        return None

    def forks(self, timeline):
        """Lists each earlier timeline with the number of the segment in which the next one began."""
        history = self.pgbackrest("repo-get", f"{self.path}/{timeline:08X}.history")
        lines = re.findall(r"^(\d+)\t([0-9A-F]+)/([0-9A-F]+)", history, re.MULTILINE)
        return [(int(parent), (int(high, 16) << 32 | int(low, 16)) // SEGMENT_BYTES) for parent, high, low in lines]

    def reach(self, backup):
        """Follows the WAL from a backup through all failovers, as a recovery does."""
        newest = self.newest_segment()
        first = last = timeline_of(backup.first_segment)
        while f"{last + 1:08X}.history" in self.list():
            last += 1
        forks = self.forks(last) if last > first else []

        def segment(number):
            timeline = next((parent for parent, end in forks if number < end), last)
            return "%08X%08X%08X" % (timeline, *divmod(number, SEGMENTS_PER_FOLDER))

        number, found = number_of(backup.first_segment), []
        while (name := segment(number))[:16] in self.list() and name in self.list(name[:16]):
            found.append(name)
            number += 1
        if newest is not None and timeline_of(newest) > last:
            return Reach(found, f"{last + 1:08X}.history")
        # A former primary may have archived segments after its fork, which no recovery needs.
        has_later = newest is not None and newest == segment(number_of(newest)) and number_of(newest) > number
        return Reach(found, name if has_later or not found else None)

    def until(self, reach):
        """The last second that can be restored. A recovery needs a commit after its target."""
        # A file's time says nothing about its commits, because uploads can be hours behind.
        for name in reversed(reach.segments):
            if name not in self.commits:
                file = f"{self.path}/{name[:16]}/{self.list(name[:16])[name]}"
                self.commits[name] = last_commit_in(name, unpack(file, self.pgbackrest("repo-get", file, is_text=False)))
            if self.commits[name] is not None:
                return math.ceil(self.commits[name]) - 1
        return 0

    def describe(self):
        periods = []
        for backup in self.backups:
            begin, end = backup.ended_at + 1, self.until(self.reach(backup))
            if periods and begin <= periods[-1][1]:
                periods[-1][1] = max(periods[-1][1], end)
            elif begin <= end:
                periods.append([begin, end])
        if not periods:
            return f"The archive of {self.name} has no time to restore yet."
        lines = (f"  from {show_time(begin)} to {show_time(end)}" for begin, end in periods)
        return "\n".join([f"The archive of {self.name} can restore any time", *lines])


if __name__ == "__main__":
    try:
        archive = Archive(sys.argv[1])
        print(archive.describe()) if archive.exists else sys.exit(f"The repository has no archive of {archive.name}.")
    except Failure as failure:
        sys.exit(f"The repository can't be read: {failure}")
