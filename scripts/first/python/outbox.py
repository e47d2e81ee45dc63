"""Keeps signed events and their receipts on disk, so that a crash loses nothing and repeats nothing."""

import hashlib
import os
import sys
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import quote, unquote_plus

from custody.v1 import event_pb2 as events

from errors import Refused


class Outbox:
    """A folder with up to two files for each step of the work.

    NAME.event is the signed event, which is on disk before any node sees it.
    NAME.receipt is the verified proof that the event is final.
    """

    def __init__(self, folder, nodes):
        self.folder, self.nodes, self.refusals = Path(folder).absolute(), nodes, 0
        self.folder.mkdir(mode=0o700, exist_ok=True)
        # An earlier run may have been killed before its last file's name was on disk.
        sync_folder(self.folder.parent)
        sync_folder(self.folder)
        self.stems = {unquote_plus(path.stem.partition("@")[0]): path.stem for path in self.folder.glob("*.event")}

    def record(self, name, sign):
        """Brings one step onto the ledger. It signs only if no earlier run has saved an event under this name."""
        if not self.path(name, ".event").exists():
            write_new(self.path(name, ".event"), sign().SerializeToString())
        return self.send(name)

    def send(self, name):
        """Sends the saved bytes until they are final or refused, and returns the event."""
        event = events.SignedEvent.FromString(self.path(name, ".event").read_bytes())
        if not self.path(name, ".receipt").exists():
            index, proof = self.nodes.append(event)
            print(f"{name}: entry {index} is final", flush=True)
            write_new(self.path(name, ".receipt"), proof.encode())
        return event

    def resume(self):
        """Sends the saved events that have no receipt yet."""
        for name in sorted(self.stems):
            with self.skip_refusal(name):
                self.send(name)

    @contextmanager
    def skip_refusal(self, subject):
        """Reports and counts a refusal, so that one stone does not hold up the others."""
        try:
            yield
        except Refused as refusal:
            print(f"{subject}: {refusal}", file=sys.stderr)
            self.refusals += 1

    def path(self, name, extension):
        """A stock number may contain a slash. The hash keeps names apart on file systems that ignore case."""
        stem = self.stems.get(name) or f"{quote(name, safe='')}@{hashlib.sha256(name.encode()).hexdigest()[:12]}"
        return self.folder / (stem + extension)


def write_new(path, data):
    """Never replaces a file. After a crash, the file is complete or absent."""
    draft = path.with_name(f".{os.urandom(8).hex()}.tmp")
    with open(draft, "xb") as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())
    os.link(draft, path)
    draft.unlink()
    sync_folder(path.parent)


def sync_folder(folder):
    if os.name == "nt":
        return  # Windows cannot sync a folder
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
