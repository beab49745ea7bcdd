#!/usr/bin/python3
"""
Runs Patroni, passes its metrics on, and stops a primary whose disk takes no writes.

Patroni keeps its role without writing anything, so it does not notice a disk that hangs.
Nothing in this program but `Disk.probe` may wait for the disk.
"""
import base64
import contextlib
import ctypes
import json
import os
import signal
import socket
import sys
import time

import psutil

from web import PORT, ask, in_background, serve

NAME = os.environ["PATRONI_NAME"]
ADDRESS = os.environ["PATRONI_RESTAPI_LISTEN"].split(":")[0]
STALL_SECONDS = 30
WAL_SEGMENT_BYTES = 16 << 20
PR_SET_CHILD_SUBREAPER = 36
SYS_PIDFD_GETFD = 438
libc = ctypes.CDLL(None, use_errno=True)


class Disk:
    def __init__(self):
        self.written_at = time.monotonic()
        self.error = None
        self.is_stalled = False

    def probe(self):
        while True:
            try:
                with open(os.open("/data/.disk-probe", os.O_WRONLY | os.O_CREAT, 0o600), "wb", 0) as file:
                    file.write(os.urandom(512))
                    os.fdatasync(file)
                is_full = psutil.disk_usage("/data").free < WAL_SEGMENT_BYTES
                self.error = "it is full" if is_full else None
            except OSError as error:
                self.error = error.strerror
            if self.error is None:
                self.written_at = time.monotonic()
            time.sleep(2)

    def works(self):
        return time.monotonic() - self.written_at < 5


def say(text):
    # The engine's log may be on the disk that hangs.
    in_background(os.write, 2, f"{text}\n".encode()).join(1)


def patroni_state():
    """Returns {} if Patroni does not answer."""
    return json.loads(ask(ADDRESS, 8008, "/patroni")[1] or "{}")


def standby_page(disk):
    state = patroni_state()
    # While Patroni is paused, it holds no election.
    is_standby = state.get("quorum_standby") and state.get("state") == "running" and not state.get("pause")
    reaches_etcd = time.time() - state.get("dcs_last_seen", 0) < 10
    return 200 if disk.works() and is_standby and reaches_etcd else 503, ""


def metrics_page(disk):
    """Patroni may be silent just because of the disk."""
    status, patroni = ask(ADDRESS, 8008, "/metrics")
    return 200, (
        f"{patroni if status == 200 else ''}"
        f"# HELP postgres_disk_stalled 1 if the member's disk has taken no write for {STALL_SECONDS} s.\n"
        f"# TYPE postgres_disk_stalled gauge\npostgres_disk_stalled {int(disk.is_stalled)}\n"
    )


def others_can_take_over():
    """A new primary confirms commits only with a standby, so it takes both of the others."""
    return all(ask(name, PORT, "/standby")[0] == 200 for name in ("db1", "db2", "db3") if name != NAME)


def stalls(disk):
    """Yields each second for how long neither the probe nor PostgreSQL has completed a write."""
    stalled, flushed, written_at, then = 0, None, disk.written_at, time.monotonic()
    while True:
        time.sleep(1)
        # On a busy disk, the probe may wait for long while commits continue.
        wal = {} if disk.works() or disk.error else patroni_state().get("xlog", {})
        position = wal.get("location") or wal.get("received_location")
        has_flushed = None not in (position, flushed) and position != flushed
        # The time in which the whole container was paused does not count.
        passed = min(time.monotonic() - then, 4)
        stalled = 0 if has_flushed or disk.written_at != written_at else stalled + passed
        flushed, written_at, then = position or flushed, disk.written_at, time.monotonic()
        yield stalled


def leads():
    """True for a member that is being promoted too, and if Patroni does not answer."""
    return patroni_state().get("role", "primary") == "primary" or ask(ADDRESS, 8008, "/leader")[0] == 200


def watch(disk):
    for seconds in stalls(disk):
        is_stalled = seconds >= STALL_SECONDS
        if is_stalled and not disk.is_stalled:
            say(f"the disk of {NAME} has taken no write for {STALL_SECONDS} s: {disk.error or 'it hangs'}")
        disk.is_stalled = is_stalled
        # A standby stays, because an election needs its vote.
        if is_stalled and leads() and others_can_take_over() and not disk.works():
            try:
                return give_up()
            finally:
                signal_all(signal.SIGKILL)


def give_up():
    """Stops PostgreSQL before another member can be promoted. A standby has each confirmed commit."""
    # The second round finds the processes that were started during the first.
    for _ in range(2):
        processes = signal_all(signal.SIGSTOP)
    refusals = set()
    for process in processes:
        try:
            end_connections(process)
        except (OSError, psutil.Error) as error:
            if process.is_running():
                refusals.add(str(error))
    release_leader_key()
    say(f"{NAME} can't write, so it stops, and a standby takes over")
    if refusals:
        say(f"some clients may wait until the disk answers: {', '.join(refusals)}")


def signal_all(number):
    processes = psutil.Process().children(recursive=True)
    for process in processes:
        with contextlib.suppress(psutil.NoSuchProcess):
            process.send_signal(number)
    return processes


def end_connections(process):
    """A process that waits for the disk can't be killed, and its client would wait with it."""
    with open(os.pidfd_open(process.pid), "rb", 0) as handle:
        for connection in process.net_connections("tcp"):
            copy = libc.syscall(SYS_PIDFD_GETFD, handle.fileno(), connection.fd, 0)
            if copy < 0:
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
            with socket.socket(fileno=copy) as end, contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


def release_leader_key():
    """If this fails, the key expires within Patroni's ttl."""
    key, name = (base64.b64encode(text.encode()).decode() for text in ("/service/postgres/leader", NAME))
    delete = {
        "compare": [{"key": key, "target": "VALUE", "value": name}],
        "success": [{"request_delete_range": {"key": key}}],
    }
    any(ask(f"etcd{number}", 2379, "/v3/kv/txn", json.dumps(delete))[0] == 200 for number in (1, 2, 3))


def start(*command):
    return os.posix_spawnp(command[0], command, os.environ, setsigdef=[signal.SIGPIPE])


def main():
    # PostgreSQL leaves Patroni's tree of processes. With this, it stays in the supervisor's.
    libc.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    disk = Disk()
    serve({"/metrics": lambda: metrics_page(disk), "/standby": lambda: standby_page(disk)})
    start("member", "upkeep")
    patroni = start("patroni", *sys.argv[1:])
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, lambda received, _: os.kill(patroni, received))
    in_background(disk.probe)
    in_background(watch, disk)
    while True:
        pid, status = os.wait()
        if pid == patroni:
            code = os.waitstatus_to_exitcode(status)
            sys.exit(code if code >= 0 else 1)


if __name__ == "__main__":
    main()
