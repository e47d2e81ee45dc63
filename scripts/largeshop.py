#!/usr/bin/env python3
"""Measures commands and the web API in a shop on its own with many made-up pieces. It needs Linux.

usage: largeshop.py FOLDER-OF-PROGRAMS [PIECES]

Each command starts the shop's node anew. CPU time and peak memory are those of both programs together.
"""
import csv
import ctypes
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request

PR_SET_CHILD_SUBREAPER = 36

COMMANDS = [
    "import pieces.csv --nature natural --currency USD --confirm-materials --yes",
    "list",
    "list",
    "list --limit 50",
    "find G-00777",
    "gaps",
    "gaps",
    "screen --stock --policy us",
    "declare --all --for US --out declared",
    "verify declared",
]


def stock_number(n):
    return f"G-{n:05}"


def piece(n):
    """Returns row n of a made-up stock list. A piece has four materials, and most of them have a stated origin."""
    invoice = n // 25
    return {
        "SKU": stock_number(n),
        "Name": ["Ring", "Pendant", "Bracelet", "Brooch"][n % 4],
        "Metal": ["18K white gold", "14K yellow gold"][n % 2],
        "Gross Wt (g)": f"{3 + n % 700 / 100:.2f}",
        "Gold Origin": ["Canada", "Peru", "", "Australia"][n // 4 % 4],
        "Dia Wt": f"{0.1 + n % 83 / 100:.2f}",
        "Dia Pcs": 4 + n % 19,
        "Stone 1": "ruby",
        "Stone 1 Wt": f"{0.2 + n % 61 / 100:.2f}",
        "Stone 1 Pcs": 1 + n % 3,
        "Stone 1 Origin": ["Mozambique", "", "Thailand"][n % 3],
        "Stone 2": "sapphire",
        "Stone 2 Wt": f"{0.15 + n % 47 / 100:.2f}",
        "Stone 2 Pcs": 1 + n % 4,
        "Stone 2 Origin": "Sri Lanka",
        "Supplier": f"Maker {invoice % 40:02}",
        "Invoice No": f"N-{invoice}",
        "Purchase Date": f"2026-{1 + invoice % 9:02}-{1 + invoice % 28:02}",
        "Price": 400 + n % 3000,
    }


def write_list(count):
    with open("pieces.csv", "w", newline="") as out:
        writer = csv.DictWriter(out, piece(1).keys(), lineterminator="\n")
        writer.writeheader()
        writer.writerows(piece(n) for n in range(1, count + 1))


def start(programs, args, stdout=subprocess.PIPE):
    env = {"HOME": os.getcwd(), "CUSTODY_HOME": os.getcwd(), "CUSTODY_PASSPHRASE_FILE": "passphrase", "PATH": programs}
    return subprocess.Popen([os.path.join(programs, "custody"), *args], env=env, stdout=stdout, text=True)


def children(pid):
    tasks = f"/proc/{pid}/task"
    return [int(child) for task in os.listdir(tasks) for child in open(f"{tasks}/{task}/children").read().split()]


def descendants(pid):
    return [each for child in children(pid) for each in [child, *descendants(child)]]


def run(programs, args):
    """Returns the resource use of custody, and of the node that it leaves running."""
    client = start(programs, args, subprocess.DEVNULL)
    _, status, usage = os.wait4(client.pid, 0)
    all_usage = [usage]
    for pid in children(os.getpid()):
        os.kill(pid, signal.SIGTERM)
        all_usage.append(os.wait4(pid, 0)[2])
    if status != 0:
        sys.exit(f"custody {' '.join(args)} failed")
    return all_usage


def measure_api(programs, count):
    """Prints the CPU time of server and node for each call, with what they do in the three seconds after the last."""
    token = start(programs, ["serve", "token", f"bench-{os.getpid()}", "--scopes", "read,write,prices"]).communicate()[0].strip()
    server = start(programs, ["serve", "--listen", "127.0.0.1:0"])
    url = server.stdout.readline().split()[2].rstrip(",")

    def seconds():
        stats = [open(f"/proc/{pid}/stat").read().split() for pid in descendants(os.getpid())]
        return sum(int(s[13]) + int(s[14]) for s in stats) / os.sysconf("SC_CLK_TCK")

    def call(path, body=None):
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json", "Idempotency-Key": str(body)}
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        opener.open(urllib.request.Request(url + path, body and json.dumps(body).encode(), headers)).read()

    for name, calls, one in [
        ("GET /items/{id}", 1000, lambda n: call(f"/items/{stock_number(n)}")),
        ("POST /sales", 100, lambda n: call("/sales", {"item": stock_number(n), "customer": "A Customer", "price": "500 USD"})),
    ]:
        before, calls = seconds(), min(calls, count)
        for i in range(calls):
            one(1 + i * count // calls)
        time.sleep(3)
        print(f"{(seconds() - before) / calls * 1000:6.1f} ms            {name}", flush=True)
    server.terminate()
    server.wait()
    for pid in children(os.getpid()):
        os.kill(pid, signal.SIGTERM)


def main():
    programs, count = os.path.abspath(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 20_000
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        with open(os.open("passphrase", os.O_WRONLY | os.O_CREAT, 0o600), "w") as out:
            out.write("made up for this run\n")
        write_list(count)
        run(programs, ["start", "--name", "Example Shop", "--country", "US", "--work-factor", "4"])
        for command in COMMANDS:
            usage = run(programs, command.split())
            seconds, mebibytes = sum(u.ru_utime + u.ru_stime for u in usage), sum(u.ru_maxrss for u in usage) >> 10
            print(f"{seconds:7.2f} s {mebibytes:5} MiB  {command}", flush=True)
        measure_api(programs, count)


if __name__ == "__main__":
    main()
