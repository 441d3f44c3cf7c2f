#!/usr/bin/env python3
"""A bank that takes part in sagas and TCC over HTTP, with the barrier of docs/use/transactions.md.

It needs no SDK and no library. Usage: bank.py PORT DATABASE-FILE

    POST /withdraw, /withdraw/undo, /deposit, /deposit/undo    steps of a saga
    POST /freeze, /freeze/confirm, /freeze/cancel              TCC
    GET  /                                                     the account, which begins with 100
"""

import json
import sqlite3
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

TABLES = """
CREATE TABLE IF NOT EXISTS account (id INT PRIMARY KEY, balance INT NOT NULL, frozen INT NOT NULL);
INSERT INTO account VALUES (1, 100, 0) ON CONFLICT DO NOTHING;
CREATE TABLE IF NOT EXISTS barriers (
    transaction_id TEXT, branch TEXT, direction TEXT, outcome TEXT NOT NULL, reply TEXT NOT NULL,
    PRIMARY KEY (transaction_id, branch, direction));
"""

# How often each path adds the amount to the balance, and to the frozen money.
CHANGES = {
    "/withdraw": (-1, 0),
    "/withdraw/undo": (1, 0),
    "/deposit": (1, 0),
    "/deposit/undo": (-1, 0),
    "/freeze": (-1, 1),
    "/freeze/confirm": (0, -1),
    "/freeze/cancel": (1, -1),
}

LATE = "the call is late: this branch was undone before"


class Refused(Exception):
    """The work cannot be done."""


class Barrier:
    """Lets one call take effect once. Each method with a reply returns (HTTP status, body)."""

    def __init__(self, database, transaction, branch, kind, began):
        self.database = database
        self.key = (transaction, branch)
        self.kind = kind
        # Tells apart the runs of an id that is used again after its retention. None if the caller has not sent it.
        self.began = began

    def run(self, direction, work):
        # The block commits, or rolls back after an exception.
        try:
            with self.database:
                return self.undo(work) if direction == "backward" else self.do(direction, work)
        except Refused as refusal:
            # The cluster repeats all other calls until they succeed.
            if direction == "try" or (direction == "forward" and self.kind == "saga"):
                with self.database:
                    self.insert(direction, "refused", str(refusal))
                    return self.stored_reply(direction)
            return 409, str(refusal)

    def do(self, direction, work):
        if direction == "forward" and self.kind in ("tcc", "xa") and not self.is_done("try"):
            return 409, "this branch has no successful try, so there is nothing to confirm"
        if not self.insert(direction, "done"):
            return self.stored_reply(direction)
        if self.began:
            self.insert("began", "done", self.began)
        reply = work()
        self.database.execute(
            "UPDATE barriers SET reply = ? WHERE transaction_id = ? AND branch = ? AND direction = ?",
            (reply, *self.key, direction))
        return 200, reply

    def undo(self, work):
        is_confirmed = self.is_done("try") and self.is_done("forward")
        if is_confirmed or (self.began and self.row("began")[1] not in (None, self.began)):
            # An earlier run has done the work, so the work stays.
            return 200, ""
        if self.insert("backward", "done"):
            # These rows refuse the work if it comes later.
            self.insert("try", "refused", LATE)
            self.insert("forward", "refused", LATE)
            if self.is_done("try") or self.is_done("forward"):
                work()
        return 200, ""

    def stored_reply(self, direction):
        if self.is_done("backward"):
            return 409, LATE
        outcome, reply = self.row(direction)
        return 200 if outcome == "done" else 409, reply

    def insert(self, direction, outcome, reply=""):
        """Returns whether the row is new. Waits for a transaction that inserts the same row."""
        return self.database.execute(
            "INSERT INTO barriers VALUES (?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
            (*self.key, direction, outcome, reply)).rowcount == 1

    def is_done(self, direction):
        return self.row(direction)[0] == "done"

    def row(self, direction):
        return self.database.execute(
            "SELECT outcome, reply FROM barriers WHERE transaction_id = ? AND branch = ? AND direction = ?",
            (*self.key, direction)).fetchone() or (None, None)


def change(database, path, amount, may_refuse):
    balance, frozen = (amount * factor for factor in CHANGES[path])
    database.execute("UPDATE account SET balance = balance + ?, frozen = frozen + ?", (balance, frozen))
    if may_refuse and balance < 0 and account(database)["balance"] < 0:
        raise Refused("the balance is too low")
    return json.dumps(account(database))


def account(database):
    balance, frozen = database.execute("SELECT balance, frozen FROM account").fetchone()
    return {"balance": balance, "frozen": frozen}


def connect():
    return closing(sqlite3.connect(sys.argv[2]))


class Handler(BaseHTTPRequestHandler):
    # Keeps connections open. Some clients reuse one that HTTP/1.0 closes, and their next call fails.
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        with connect() as database:
            self.respond(200, json.dumps(account(database)))

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        transaction, branch, kind, direction = call = [
            self.headers.get("Althing-" + name) for name in ("Transaction", "Branch", "Kind", "Direction")]
        if self.path not in CHANGES or None in call or direction not in ("try", "forward", "backward"):
            self.respond(400, "this is not a call of a transaction")
            return
        amount = json.loads(body)["amount"]
        with connect() as database:
            barrier = Barrier(database, transaction, branch, kind, self.headers.get("Althing-Began"))
            self.respond(*barrier.run(direction, lambda: change(database, self.path, amount, direction != "backward")))

    def respond(self, status, text):
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    with connect() as new:
        new.executescript(TABLES)
    server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
    print(f"http://127.0.0.1:{server.server_port}", flush=True)
    server.serve_forever()
