"""A small Raft node that speaks Maelstrom's protocol, with the reads and writes of the workload lin-kv.

Usage: python3 node.py ELECTION_MIN_MS ELECTION_MAX_MS HEARTBEAT_MS

The node reads one JSON message per line from standard input, and writes its own to standard output. It keeps its
term, vote and log in the file raft.log of its working folder, so it survives a restart. Reads go through the log.
"""

from __future__ import annotations

import json
import os
import random
import select
import sys
import time
from typing import Any, BinaryIO

Json = dict[str, Any]

NOT_LEADER = 11  # Maelstrom's error "temporarily unavailable": the request has no effect
NO_SUCH_KEY = 20
MAX_ENTRIES = 200  # in one message


class Node:
    def __init__(self, disk: BinaryIO, election_min: float, election_max: float, heartbeat: float) -> None:
        self.election_min, self.election_max, self.heartbeat = election_min, election_max, heartbeat
        self.name = ""
        self.peers: list[str] = []
        self.role = "follower"
        self.leader: str | None = None
        self.deadline = float("inf")  # of the election timeout, or of the leader's next heartbeat
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.commit = 0
        self.values: dict[str, Any] = {}
        self.outbox: list[Json] = []

        # The durable state. An entry has a term and a client's message. The log counts from 1.
        self.term = 0
        self.voted_for: str | None = None
        self.log: list[Json] = [{"term": 0, "request": None}]
        self.unsynced = False
        self.disk = disk
        self.disk.seek(0)
        records, _, torn = self.disk.read().rpartition(b"\n")
        self.disk.truncate(self.disk.tell() - len(torn))  # a crash can leave half a record
        for line in records.splitlines():
            self.load(json.loads(line))

    def load(self, record: Json) -> None:
        if "entries" in record:
            self.log[record["index"] :] = record["entries"]
        else:
            self.term, self.voted_for = record["term"], record["voted_for"]

    def store(self, **record: Any) -> None:
        """Changes the durable state. The change is on the disk before the next message leaves."""
        self.load(record)
        self.disk.write(json.dumps(record).encode() + b"\n")
        self.unsynced = True

    def send(self, dest: str, **body: Any) -> None:
        self.outbox.append({"src": self.name, "dest": dest, "body": body})

    def reply(self, request: Json, **body: Any) -> None:
        self.send(request["src"], in_reply_to=request["body"]["msg_id"], **body)

    def flush(self) -> None:
        if self.unsynced:
            self.disk.flush()
            os.fsync(self.disk.fileno())
            self.unsynced = False
        sys.stdout.write("".join(json.dumps(message) + "\n" for message in self.outbox))
        sys.stdout.flush()
        self.outbox.clear()

    def restart_timer(self) -> None:
        self.deadline = time.monotonic() + random.uniform(self.election_min, self.election_max)

    def is_majority(self, count: int) -> bool:
        return 2 * count > len(self.peers) + 1

    def handle(self, message: Json) -> None:
        source, body = message["src"], message["body"]
        kind = body["type"]
        if body.get("term", 0) > self.term:
            if self.role == "leader":
                self.restart_timer()
            self.store(term=body["term"], voted_for=None)
            self.role, self.leader = "follower", None
        if kind == "init":
            self.name = body["node_id"]
            self.peers = [name for name in body["node_ids"] if name != self.name]
            self.restart_timer()
            self.reply(message, type="init_ok")
        elif kind in ("read", "write"):
            self.on_client_request(message)
        elif kind == "forward_reply":
            self.reply(body["request"], **body["reply"])
        elif kind == "request_vote":
            self.on_request_vote(source, body)
        elif kind == "append_entries":
            self.on_append_entries(source, body)
        elif kind == "vote" and body["term"] == self.term and self.role == "candidate":
            self.count_vote(source)
        elif kind == "appended" and body["term"] == self.term and self.role == "leader":
            self.on_appended(source, body)

    def on_client_request(self, request: Json) -> None:
        if self.role == "leader":
            self.store(index=len(self.log), entries=[{"term": self.term, "request": request}])
        elif self.leader is not None and request["src"] not in self.peers:
            self.send(self.leader, **request["body"], original=request)
        else:
            self.answer(request, type="error", code=NOT_LEADER, text="not the leader")

    def answer(self, request: Json, **reply: Any) -> None:
        """Answers a client's request, through the follower that has forwarded it."""
        if "original" in request["body"]:
            self.send(request["src"], type="forward_reply", request=request["body"]["original"], reply=reply)
        else:
            self.reply(request, **reply)

    def last_entry(self) -> list[int]:
        return [self.log[-1]["term"], len(self.log) - 1]

    def campaign(self) -> None:
        self.store(term=self.term + 1, voted_for=self.name)
        self.role, self.leader, self.votes = "candidate", None, set()
        self.restart_timer()
        for peer in self.peers:
            self.send(peer, type="request_vote", term=self.term, last=self.last_entry())
        self.count_vote(self.name)

    def on_request_vote(self, candidate: str, body: Json) -> None:
        if body["term"] == self.term and self.voted_for in (None, candidate) and body["last"] >= self.last_entry():
            self.store(term=self.term, voted_for=candidate)
            self.restart_timer()
            self.send(candidate, type="vote", term=self.term)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if self.is_majority(len(self.votes)):
            print(f"{self.name} became leader of term {self.term}", file=sys.stderr, flush=True)
            self.role, self.deadline = "leader", 0
            self.next_index = dict.fromkeys(self.peers, len(self.log))
            self.match_index = dict.fromkeys(self.peers, 0)
            self.store(index=len(self.log), entries=[{"term": self.term, "request": None}])  # commits earlier terms

    def replicate(self) -> None:
        """Sends new entries or a heartbeat, and commits the entries that a majority has."""
        heartbeat_is_due = time.monotonic() >= self.deadline
        if heartbeat_is_due:
            self.deadline = time.monotonic() + self.heartbeat
        for peer in self.peers:
            index = self.next_index[peer]
            entries = self.log[index : index + MAX_ENTRIES]
            if entries or heartbeat_is_due:
                body = {"index": index, "before": self.log[index - 1]["term"], "entries": entries}
                self.send(peer, type="append_entries", term=self.term, commit=self.commit, **body)
                self.next_index[peer] += len(entries)
        copies = sorted([*self.match_index.values(), len(self.log) - 1])
        on_majority = copies[len(self.peers) // 2]
        if self.log[on_majority]["term"] == self.term:
            self.apply(on_majority)

    def on_append_entries(self, leader: str, body: Json) -> None:
        index, entries = body["index"], body["entries"]
        if body["term"] == self.term:
            self.role, self.leader = "follower", leader
            self.restart_timer()
        if body["term"] < self.term or index > len(self.log) or self.log[index - 1]["term"] != body["before"]:
            self.send(leader, type="appended", term=self.term, ok=False, index=self.commit)
            return
        if self.log[index : index + len(entries)] != entries:
            self.store(index=index, entries=entries)
        last = index + len(entries) - 1
        self.apply(min(body["commit"], last))
        self.send(leader, type="appended", term=self.term, ok=True, index=last)

    def on_appended(self, follower: str, body: Json) -> None:
        self.match_index[follower] = max(self.match_index[follower], body["index"] if body["ok"] else 0)
        if not body["ok"]:
            self.next_index[follower] = max(self.match_index[follower], body["index"]) + 1

    def apply(self, commit: int) -> None:
        while self.commit < commit:
            self.commit += 1
            entry = self.log[self.commit]
            if entry["request"] is None:
                continue
            body = entry["request"]["body"]
            key = json.dumps(body["key"])
            reply: Json
            if body["type"] == "write":
                self.values.setdefault(key, body["value"])  # the planted bug: a key keeps its first value
                reply = {"type": "write_ok"}
            elif key in self.values:
                reply = {"type": "read_ok", "value": self.values[key]}
            else:
                reply = {"type": "error", "code": NO_SUCH_KEY}
            if self.role == "leader" and entry["term"] == self.term:
                self.answer(entry["request"], **reply)

    def run(self) -> None:
        unfinished = b""
        while True:
            wait = min(max(0, self.deadline - time.monotonic()), 1)
            if select.select([sys.stdin], [], [], wait)[0]:
                data = os.read(sys.stdin.fileno(), 1 << 16)
                if not data:
                    return
                *lines, unfinished = (unfinished + data).split(b"\n")
                for line in lines:
                    self.handle(json.loads(line))
            if self.role != "leader" and time.monotonic() >= self.deadline:
                self.campaign()
            if self.role == "leader":
                self.replicate()
            self.flush()


if __name__ == "__main__":
    with open("raft.log", "a+b") as file:
        Node(file, *(float(milliseconds) / 1000 for milliseconds in sys.argv[1:4])).run()
