#!/usr/bin/env python3
"""Measures the delay from a client's put to its listener, and what listeners miss when a member is killed."""
import argparse
import contextlib

import plan
from cluster import TARGET, Cluster

PEERS = {peer.name: peer for peer in (plan.DYNAMO, plan.HAZELCAST)}
KEYS = 200
CALM_RATE = 50
BUSY_RATE = 1000


def print_row(cluster, case, result):
    delays = " / ".join(f"{result[name] / 1000:.1f}" for name in ("p50", "p99", "max"))
    print(f"| {cluster.peer.name} | {case} | {result['puts']} | {result['errors']} | {delays} | {result['skipped']} | {result['stale']} |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--peers", nargs="+", choices=list(PEERS), default=list(PEERS), help="only these")
    parser.add_argument("--warm", type=int, default=60, help="seconds of load before a cluster is measured")
    parser.add_argument("--seconds", type=float, default=6, help="length of a sample")
    parser.add_argument("--kills", type=int, default=3, help="the members are killed in turn, and started again")
    options = parser.parse_args()
    TARGET.mkdir(exist_ok=True)
    with contextlib.ExitStack() as stack:
        clusters = [stack.enter_context(Cluster(PEERS[name])) for name in options.peers]
        for cluster in clusters:
            cluster.start()
            cluster.listen(KEYS, BUSY_RATE, options.warm)
        print("| peer | case | puts | failed | delay: p50 / p99 / max, ms | values missed | last values missed |\n" + "|---" * 7 + "|")
        for cluster in clusters * 2:
            print_row(cluster, "healthy", cluster.listen(KEYS, CALM_RATE, options.seconds))
        for kill in range(options.kills):
            for cluster in clusters:
                cluster.restart_killed()
                victim = (kill + 1) % cluster.peer.nodes
                print_row(cluster, f"member {victim} is killed", cluster.listen(KEYS, BUSY_RATE, options.seconds, victim))


if __name__ == "__main__":
    main()
